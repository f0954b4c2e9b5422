// A CommitChain ties commits to the earlier commits whose changes they have read before those were
// durable. The log already makes a later commit durable only together with all earlier commits that
// have an LSN. The chain covers the remaining case, in which an earlier commit is refused.
//
// Rules for a VolumeWriter
// 1. Commits are considered in the order in which they were submitted.
// 2. When the writer refuses a member of a chain, it breaks the chain before it considers the next
//    commit.
// 3. The writer refuses a commit that depends on a broken chain, unless it already has an LSN.
//
// A broken chain stays broken. The caller continues with a new one. Thread-safe.
#pragma once

#include <atomic>

namespace sixfold::storage {

class CommitChain {
 public:
  void Break() { broken_.store(true); }
  bool broken() const { return broken_.load(); }

 private:
  std::atomic<bool> broken_{false};
};

}  // namespace sixfold::storage
