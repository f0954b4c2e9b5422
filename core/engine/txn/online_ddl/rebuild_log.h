// RebuildLog records the keys of the rows that other transactions change during a table rebuild
// (see rebuild_table.h). A key stays in the log until the last transaction that changed its row has
// ended.
//
// Threads: all members are thread-safe.
#pragma once

#include <set>
#include <string>

#include "core/base/mutex.h"
#include "core/engine/txn/table/change_log.h"

namespace sixfold::txn {

struct TransactionCore;

class RebuildLog final : public ChangeLog {
 public:
  /// A set of clustered keys, including their index prefixes.
  using Keys = std::set<std::string>;

  explicit RebuildLog(uint64_t bytes_max) : bytes_max_(bytes_max) {}

  bool ShouldLogUpdate(const catalog::TableDef&, std::span<const types::Value>,
                       std::span<const types::Value>) const override {
    return true;
  }
  void BeforeChange(const TransactionParts& changer, std::string_view clustered_key) override;

  bool overflowed() const { return overflowed_.load(std::memory_order_relaxed); }
  /// Removes and returns the keys whose transactions have ended. Every later snapshot includes
  /// their changes.
  Keys TakeFinishedKeys();
  /// Adds the keys that are still in the log to `*keys`, without removing them.
  void AddPendingKeys(Keys* keys) const;

 private:
  using Changers = std::map<std::string, std::weak_ptr<const TransactionCore>>;

  const uint64_t bytes_max_;
  std::atomic<bool> overflowed_{false};

  mutable Mutex mutex_;
  /// The last transaction that changed each row. Its TransactionCore exists until the manager has
  /// completed the commit, or for as long as the outcome is unknown.
  Changers changers_ ABSL_GUARDED_BY(mutex_);
  uint64_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace sixfold::txn
