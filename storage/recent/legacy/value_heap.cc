#include "storage/recent/legacy/value_heap.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/recent/env/mapped_file.h"

namespace sixfold::storage {

StatusOr<uint64_t> ValueHeap::Allocate(size_t bytes, Lsn lsn) {
  CHECK_LE(bytes, kValueBytesMax);
  CHECK_GT(lsn, Lsn());
  if (filled_.empty() || filled_.back().value_bytes + bytes > kValueBytesMax) {
    ASSIGN_OR_RETURN(const uint64_t extent, AllocateExtent());
    filled_.push_back({extent, lsn});
  }
  Filled& last = filled_.back();
  const uint64_t offset = last.extent + last.value_bytes;
  last.newest = std::max(last.newest, lsn);  // Records may be applied again.
  last.value_bytes += bytes;
  DCHECK(last.value_bytes <= kExtentBytes);
  bytes_ += bytes;
  return offset;
}

StatusOr<uint64_t> ValueHeap::AllocateExtent() {
  if (free_.empty() && !retired_.empty()) ReclaimRetired();
  if (free_.empty()) {
    const uint64_t extent = file_.size() / kExtentBytes * kExtentBytes;
    RETURN_IF_ERROR(file_.Grow(extent + kExtentBytes - file_.size()));
    return extent;
  }
  SIM_MARK("an extent of values is reused");
  const uint64_t extent = free_.back();
  free_.pop_back();
  return extent;
}

/// Frees the retired extents that no reader can see. Like LMDB, it keeps a margin of one
/// transaction, because a reader may have begun but not yet filled its reader slot.
void ValueHeap::ReclaimRetired() {
  size_t oldest = tree_.last_txn_id();
  for (const LmdbReader& reader : tree_.Readers()) oldest = std::min(oldest, reader.txn_id);
  for (; !retired_.empty() && retired_.front().txn_id < oldest; retired_.pop_front())
    free_.push_back(retired_.front().extent);
}

void ValueHeap::Retire(Lsn lsn) {
  std::erase_if(filled_, [&](const Filled& filled) {
    if (filled.newest > lsn) return false;
    CHECK_GE(bytes_, filled.value_bytes);
    bytes_ -= filled.value_bytes;
    retired_.push_back({filled.extent, tree_.last_txn_id()});
    return true;
  });
}

}  // namespace sixfold::storage
