// The change index of a protection group lists the stored keys that each checkpoint has changed
// within the backtrack window. It lets a backtrack find the changed keys without reading the
// others. Neighbouring keys are combined into ranges, so a bulk load adds almost nothing to it.
//
//   table `meta`:  `keys`, checkpoint LSN, u32 run, first stored key -> block
//
// A block is a row value (row_value.h) whose LSN is that of its newest change. Its data is a list
// of ascending stored keys, each encoded relative to the previous one:
//
//   varint  2 * the bytes shared with the previous key, plus 1 if this key ends a range
//   string  the remaining bytes
//
// A key that ends a range stands for all keys from the previous key up to itself.
//
// Invariants:
// 1. If the newest change of a key is above the group's window floor, the key is in a block whose
//    LSN and checkpoint LSN are at least the LSN of that change.
// 2. The blocks of one run, which is one checkpoint LSN and run number, do not overlap.
// 3. A block may include keys that have not changed, or that lie beyond the end of the group.
#pragma once

#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/ids.h"
#include "storage/copy/group/group_env.h"
#include "storage/lmdb/prefix_cursor.h"

namespace sixfold::storage {

inline constexpr std::string_view kChangeIndexPrefix = "keys";
/// The size of the checkpoint LSN and the run number.
inline constexpr size_t kChangeRunBytes = 12;

/// Adds keys to the change index in a write transaction, which must outlive this object.
class ChangeIndexWriter {
 public:
  ChangeIndexWriter(MDB_txn* txn, const GroupTables& tables, Lsn checkpoint)
      : txn_(txn), table_(tables.meta), checkpoint_(checkpoint) {}

  /// Records that a stored key changed at `lsn`. Keys must not descend from call to call.
  /// `adjacent` is true if the group has no row between the previous key and this one.
  Status Add(std::string_view stored, Lsn lsn, bool adjacent);
  /// Stores the keys that are still buffered. Must be called after the last Add().
  Status Flush();

 private:
  void Encode(std::string_view stored, bool ends_range);
  void CloseRange();
  /// Returns the run that the first block can continue, or else a new one.
  StatusOr<std::string> ChooseRun() const;

  MDB_txn* const txn_;
  const unsigned table_;
  const Lsn checkpoint_;
  std::string run_;  // Empty until the first block is stored.
  // These describe the block that is being built.
  std::string block_;
  std::string first_;
  std::string encoded_;  // The last key in `block_`.
  std::string last_;     // The last key that was added. It ends a range unless it is `encoded_`.
  size_t keys_ = 0;
  Lsn newest_;
};

/// Decodes the ranges of one block, in ascending order.
class ChangeBlock {
 public:
  /// Verifies the block under `cursor`, whose bytes must stay valid. Returns DataLoss if it is
  /// corrupt. The other functions require a successful call.
  Status Load(const PrefixCursor& cursor);
  Lsn newest() const { return newest_; }
  /// Moves to the first or next range. Returns false at the end of the block.
  StatusOr<bool> NextRange();
  // These return the inclusive bounds of the current range.
  const std::string& first() const { return first_; }
  const std::string& last() const { return last_; }

 private:
  Status ReadKey();

  ByteReader rest_{std::string_view()};
  Lsn newest_;
  std::string first_;
  std::string last_;
};

}  // namespace sixfold::storage
