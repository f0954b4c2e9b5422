// An LMDB cursor over the entries of a table whose keys start with a prefix. The table `meta` of a
// protection group holds several such sequences (base_group.h).
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"
#include "storage/lmdb/lmdb_env.h"

namespace sixfold::storage {

/// Moves over the entries under a prefix. Keys are passed and returned without the prefix. In a
/// write transaction, the cursor must be destroyed before the transaction ends. Not thread-safe.
class PrefixCursor {
 public:
  PrefixCursor(MDB_txn* txn, unsigned table, std::string_view prefix)
      : txn_(txn), table_(table), prefix_(prefix) {}
  ~PrefixCursor();
  PrefixCursor(const PrefixCursor&) = delete;
  PrefixCursor& operator=(const PrefixCursor&) = delete;

  /// Moves to the first entry whose key is at or after `target`.
  Status SeekForward(std::string_view target);
  /// Moves to the last entry whose key is before `target`, or to the last entry if it is empty.
  Status SeekBackward(std::string_view target);
  /// Moves to the next or the previous entry. Requires valid().
  Status Step(bool forward);
  /// Deletes the current entry and moves to the first one. Requires valid().
  Status DeleteAndRewind();
  /// Deletes the current entry and moves to the next one. Requires valid().
  Status DeleteAndAdvance();

  bool valid() const { return valid_; }
  std::string_view key() const {
    return {key_.data() + prefix_.size(), key_.size() - prefix_.size()};
  }
  std::string_view key_with_prefix() const { return key_; }
  std::string_view value() const { return value_; }

 private:
  /// Moves the LMDB cursor, and returns false if it is on no entry of the table.
  StatusOr<bool> Move(int operation, std::string_view key = {});

  MDB_txn* const txn_;
  const unsigned table_;
  const std::string prefix_;
  MDB_cursor* cursor_ = nullptr;
  bool valid_ = false;
  std::string_view key_;
  std::string_view value_;
  std::string target_;
};

}  // namespace sixfold::storage
