// Hands out the room of a ValueFile. Versions come by ascending LSN and are trimmed by it, so
// values are appended to an extent of 1 MiB, and extents are given back whole.
//
//   free --Allocate--> filled --Retire--> retired --no reader is as old--> free
//
// Invariants:
//  1. No entry of the tree with an LSN above an extent's `newest` points into it.
//  2. An extent is written again only when every read transaction that could see an entry pointing
//     into it has ended: the rule by which LMDB uses its own pages again.
// All bookkeeping is in private memory. The writer's thread only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"

namespace sixfold::storage {

class LmdbEnv;
class ValueFile;

class ValueHeap {
 public:
  static constexpr size_t kExtentBytes = size_t{1} << 20;
  static constexpr size_t kValueBytesMax = kExtentBytes;

  /// Starts with an empty file. `tree` has the entries that point into it; both outlive this.
  ValueHeap(ValueFile& file, const LmdbEnv& tree) : file_(file), tree_(tree) {}

  /// Where in the file a value of the version `lsn` may be written, of at most kValueBytesMax.
  /// ResourceExhausted where the file cannot grow.
  StatusOr<uint64_t> Allocate(size_t bytes, Lsn lsn);
  /// The tree's last transaction left it no version at or below `lsn`.
  void Retire(Lsn lsn);
  /// Of the values in extents that are not retired.
  size_t bytes() const { return bytes_; }

 private:
  struct Filled {
    uint64_t extent;
    Lsn newest;
    size_t value_bytes = 0;
  };
  struct Retired {
    uint64_t extent;
    size_t txn_id;  // the first transaction whose readers cannot see it
  };

  StatusOr<uint64_t> TakeFree();
  void FreeUnseen();

  ValueFile& file_;
  const LmdbEnv& tree_;
  // Extents, by their offsets:
  std::vector<Filled> filled_;   // the last one is appended to
  std::deque<Retired> retired_;  // oldest first
  std::vector<uint64_t> free_;
  size_t bytes_ = 0;
};

}  // namespace sixfold::storage
