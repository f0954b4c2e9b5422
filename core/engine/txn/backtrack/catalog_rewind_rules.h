// CatalogRewindRules tells a backtrack (storage/backtrack/rewinder.h) what the keys of the SQL
// keyspace mean.
//
// A backtrack rewinds the catalog like any other rows, and the instances restart afterward. The
// next writer thus finds the state that it would have found after a crash at the target time:
//
// - AUTO_INCREMENT values and implicit row ids return to their values at the target, together with
//   the rows that used them. So do statistics, accounts, persisted variables and the times at which
//   events last ran.
// - XA transactions that were prepared at the target are prepared again, and hold their locks.
// - Index builds and table rebuilds that were unfinished at the target are abandoned.
//
// There are two exceptions. The sequence of definition ids never goes back. Tables that were
// created after the target keep their rows until the window has passed, so their ids must not be
// issued again. Ids of out-of-row values contain the epoch, and need no such care. The number of
// the last removed file of the binary log also remains, so that no GTID is issued again.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/backtrack/rewinder.h"

namespace sixfold::txn {

class CatalogRewindRules final : public storage::RewindRules {
 public:
  CatalogRewindRules();

  StatusOr<std::vector<std::string>> Load(storage::ReadView& destination) override;
  bool IsPreserved(std::string_view key) const override {
    return key == id_sequence_key_ || key == removed_binlog_key_;
  }
  /// Returns the prefix of the key's table or index if its id is above the id sequence at the
  /// destination. A lower id that was not in use yet had no rows, and is rewound row by row.
  std::string_view PrefixCreatedLater(std::string_view key) const override;

 private:
  const std::string id_sequence_key_;
  const std::string removed_binlog_key_;
  uint64_t highest_id_ = UINT64_MAX;  // The value of the id sequence at the destination.
};

}  // namespace sixfold::txn
