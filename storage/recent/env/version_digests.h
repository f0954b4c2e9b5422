// Records what the recent layer (the AZ's newest row versions, in shared memory) must contain, in
// the daemon's private memory: for each commit, the sum of the hashes of its row versions. A
// checkpoint compares the sum with what it reads from shared memory
// (storage/copy/checkpoint/verified_checkpoint_batch.h), which also reveals missing versions.
//
// The hash covers a version's meaning and not its encoding, and a sum does not depend on order. The
// check therefore does not depend on the layer's data structure. Thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"

namespace sixfold::storage {

/// Returns the hash of one row version.
uint64_t VersionDigest(std::string_view key, Lsn lsn, bool tombstone, std::string_view value);

/// An amount that is added, modulo 2^64, to the digest of the commit at `lsn`.
struct DigestChange {
  Lsn lsn;
  uint64_t amount = 0;
};

/// Adds `amount` to the change of the commit at `lsn`, which is appended unless it is the last one.
inline void AddDigestChange(std::vector<DigestChange>* changes, Lsn lsn, uint64_t amount) {
  if (changes->empty() || changes->back().lsn != lsn) changes->push_back({lsn});
  changes->back().amount += amount;
}

/// The digests of the commits in the recent layer.
class VersionDigests {
 public:
  /// Adds each amount to the digest of its commit.
  void Add(std::span<const DigestChange> changes);
  /// Returns the sum of the digests of the commits with from < LSN <= to.
  uint64_t Sum(Lsn from, Lsn to) const;
  /// Forgets the commits at or below `lsn`.
  void ForgetUpTo(Lsn lsn);

 private:
  mutable Mutex mutex_;
  std::deque<DigestChange> commits_ ABSL_GUARDED_BY(mutex_);  // By ascending LSN.
};

}  // namespace sixfold::storage
