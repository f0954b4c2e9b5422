// Reads LMDB's free list, and keeps frozen pages (frozen_layers.h) out of it.
//
// The free list is a table with one record for each transaction whose freed pages are not in use
// again yet:
//
//   key    u64 transaction id
//   value  u64 count, then that many u64 page numbers in descending order
//
// LMDB goes by the count and ignores the rest of the value.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::storage {

class LmdbReadTxn;

/// One record of the free list. It points into the map.
struct FreeListRecord {
  uint64_t txn;
  std::string_view value;

  /// Returns the number of pages.
  size_t size() const { return value.size() / sizeof(uint64_t) - 1; }
  uint64_t page(size_t index) const;
};

/// Visits the records of the free list as `read` sees it, and stops at the first error. Returns
/// DataLoss if a record is malformed.
Status VisitFreeList(LmdbReadTxn& read, const std::function<Status(const FreeListRecord&)>& visit);

/// Lowers the count of each record in place, so that it omits the frozen pages. The caller must
/// hold the write lock, and `read` must see the newest state. The next commit makes the change
/// durable.
Status RemoveFrozenPagesFromFreeList(LmdbReadTxn& read);

/// Returns the size of the pages that are neither in use nor reusable, if the named tables occupy
/// `table_bytes`. They are frozen pages that have been replaced, and they remain in a file that was
/// copied page by page from a layered environment.
StatusOr<uint64_t> CountUnreachableBytes(LmdbReadTxn& read, uint64_t table_bytes);

}  // namespace sixfold::storage
