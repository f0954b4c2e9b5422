// Allocates the space of the file `values`, which holds large row values outside the LMDB tree.
// LMDB is faster when many entries share a page, and slow to find runs of free pages. Row versions
// arrive and are removed in LSN order, so values are appended to extents of 1 MiB, and each extent
// is freed as a whole.
//
//   free --Allocate()--> filled --Retire()--> retired --older readers have ended--> free
//
// Invariants:
// 1. No entry of the tree with an LSN above an extent's `newest` points into that extent.
// 2. An extent is reused only after every read transaction that could see an entry pointing into it
//    has ended. LMDB reuses its own pages by the same rule.
//
// All bookkeeping is in private memory. Only the thread of its LmdbRecentWriter may use it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"

namespace sixfold::storage {

class LmdbEnv;
class MappedFile;

/// An extent allocator for one value file.
class ValueHeap {
 public:
  static constexpr size_t kExtentBytes = size_t{1} << 20;
  static constexpr size_t kValueBytesMax = kExtentBytes;

  /// The file must be empty. `tree` holds the entries that point into it. Both must outlive the
  /// heap.
  ValueHeap(MappedFile& file, const LmdbEnv& tree) : file_(file), tree_(tree) {}

  /// Allocates `bytes`, at most kValueBytesMax, for the value of a version at `lsn`. Returns the
  /// offset in the file, or ResourceExhausted if the file cannot grow.
  StatusOr<uint64_t> Allocate(size_t bytes, Lsn lsn);
  /// Retires the extents that hold only values at or below `lsn`. The tree's last committed
  /// transaction must have no such versions left.
  void Retire(Lsn lsn);
  /// Returns the total size of the values in extents that are not retired.
  size_t bytes() const { return bytes_; }

 private:
  struct Filled {
    uint64_t extent;
    /// The highest LSN of the values in the extent.
    Lsn newest;
    size_t value_bytes = 0;
  };
  struct Retired {
    uint64_t extent;
    size_t txn_id;  // The first transaction whose readers cannot see the extent.
  };

  StatusOr<uint64_t> AllocateExtent();
  void ReclaimRetired();

  MappedFile& file_;
  const LmdbEnv& tree_;
  // Extents are identified by their offsets in the file.
  std::vector<Filled> filled_;   // Values are appended to the last one.
  std::deque<Retired> retired_;  // Oldest first.
  std::vector<uint64_t> free_;
  size_t bytes_ = 0;
};

}  // namespace sixfold::storage
