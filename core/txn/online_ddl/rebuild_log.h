// RebuildLog: the keys of the rows that others change while their table is rebuilt
// (rebuild_table.h). A key stays in it until the last transaction that changed its row has ended.
#pragma once

#include <set>
#include <string>

#include "core/base/mutex.h"
#include "core/txn/table/change_log.h"

namespace sixfold::txn {

struct TransactionCore;

class RebuildLog final : public ChangeLog {
 public:
  /// Clustered keys, with their prefixes.
  using Keys = std::set<std::string>;

  explicit RebuildLog(uint64_t bytes_max) : bytes_max_(bytes_max) {}

  bool MindsUpdate(const catalog::TableDef&, std::span<const types::Value>,
                   std::span<const types::Value>) const override {
    return true;
  }
  void BeforeChange(const TransactionParts& changer, std::string_view clustered_key) override;

  bool overflowed() const { return overflowed_.load(std::memory_order_relaxed); }
  /// Takes out the keys whose changes every snapshot from now on shows.
  Keys TakeSettled();
  /// Adds those that are in it; they stay there.
  void AddOpen(Keys* keys) const;

 private:
  using Changers = std::map<std::string, std::weak_ptr<const TransactionCore>>;

  const uint64_t bytes_max_;
  std::atomic<bool> overflowed_{false};

  mutable Mutex mutex_;
  /// The core of a transaction lives until its commit is known to the manager, or for ever where
  /// that is undecided.
  Changers changers_ ABSL_GUARDED_BY(mutex_);
  uint64_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace sixfold::txn
