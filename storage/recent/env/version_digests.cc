#include "storage/recent/env/version_digests.h"

#include <algorithm>

#include "core/base/checksum.h"

namespace sixfold::storage {

uint64_t VersionDigest(std::string_view key, Lsn lsn, bool tombstone, std::string_view value) {
  return Checksum64(value, Checksum64(key, lsn.value()) + (tombstone ? 1 : 0));
}

void VersionDigests::Add(std::span<const DigestChange> changes) {
  MutexLock lock(mutex_);
  for (const DigestChange& change : changes) {
    if (commits_.empty() || commits_.back().lsn < change.lsn) {
      commits_.push_back(change);
      continue;
    }
    const auto commit = std::ranges::lower_bound(commits_, change.lsn, {}, &DigestChange::lsn);
    if (commit->lsn == change.lsn) {
      commit->amount += change.amount;
    } else {
      commits_.insert(commit, change);
    }
  }
}

uint64_t VersionDigests::Sum(Lsn from, Lsn to) const {
  MutexLock lock(mutex_);
  uint64_t sum = 0;
  for (auto commit = std::ranges::upper_bound(commits_, from, {}, &DigestChange::lsn);
       commit != commits_.end() && commit->lsn <= to; ++commit) {
    sum += commit->amount;
  }
  return sum;
}

void VersionDigests::ForgetUpTo(Lsn lsn) {
  MutexLock lock(mutex_);
  commits_.erase(commits_.begin(), std::ranges::upper_bound(commits_, lsn, {}, &DigestChange::lsn));
}

}  // namespace sixfold::storage
