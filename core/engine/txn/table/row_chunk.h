// RowChunk collects the next rows of a cursor, so that they can be decoded together.
#pragma once

#include <algorithm>
#include <array>
#include <span>

#include "core/base/arena.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/table/chunk_filter.h"

namespace sixfold::txn {

/// Holds up to kChunkRows stored rows. They are valid until the next Fill(), or until the cursor's
/// view is renewed or released.
class RowChunk {
 public:
  /// Replaces the rows with at most `limit` rows from `cursor`, moves the cursor past them, and
  /// returns them. There is at least one, because the cursor must be valid and `limit` positive.
  std::span<const storage::RowView> Fill(MergedCursor& cursor, bool backward, uint32_t limit) {
    const std::span<storage::RowView> room(rows_.data(), std::min(limit, kChunkRows));
    if (keys_.bytes_allocated() != 0) keys_.Reset();
    for (count_ = 0; count_ < room.size() && cursor.Valid();) {
      const size_t taken = backward ? 0 : cursor.TakeRows(room.subspan(count_));
      count_ += taken;
      if (taken > 0) continue;
      room[count_++] = {keys_.Copy(cursor.key()), cursor.value()};
      backward ? cursor.Prev() : cursor.Next();
    }
    return rows();
  }
  std::span<const storage::RowView> rows() const { return {rows_.data(), count_}; }

 private:
  std::array<storage::RowView, kChunkRows> rows_;
  size_t count_ = 0;
  Arena keys_;  // Holds the keys that might not outlive a step of the cursor.
};

}  // namespace sixfold::txn
