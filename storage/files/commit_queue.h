// CommitQueue turns a sequence of row changes into commits, and remembers each change until it can
// be read from the volume.
//
// Invariants
// 1. Changes collect in one open commit, and commits are submitted in order on one CommitChain. The
//    volume therefore always holds the changes up to some call of Submit().
// 2. The newest value of a key is in this queue, or else in the volume at the applied LSN.
//
// It is not thread-safe, except for waiters().
#pragma once

#include <absl/container/flat_hash_map.h>

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "storage/client/commit_chain.h"
#include "storage/client/volume.h"
#include "storage/files/commit_waiters.h"

namespace sixfold::storage::files {

class CommitQueue {
 public:
  /// `reader` and `writer` must outlive the queue, which must be the only user of the writer.
  /// `on_failure` is called on any thread if a commit is not durable.
  CommitQueue(VolumeReader& reader, VolumeWriter& writer, const CommitLimits& limits,
              Done on_failure);
  ~CommitQueue() { waiters_->Close(); }

  /// Adds a change to the open commit. An empty value deletes the row.
  void Put(std::string key, std::string value);
  /// Returns the newest value of a key if the volume may lack it, and otherwise null.
  const std::string* Find(const std::string& key) const;

  /// Submits the open commit, unless it is empty.
  void Submit();
  bool is_full() const { return open_bytes_ >= max_open_bytes_; }
  /// Forgets the changes that can be read from the volume now.
  void EvictApplied();

  CommitWaiters& waiters() const { return *waiters_; }

 private:
  struct Change {
    std::string value;
    uint64_t commit = 0;  // The number of the last commit that has changed the key.
  };

  CommitRequest OpenRequest() const;

  VolumeReader& reader_;
  VolumeWriter& writer_;
  const size_t max_open_bytes_;
  const std::shared_ptr<CommitChain> chain_ = std::make_shared<CommitChain>();
  const std::shared_ptr<CommitWaiters> waiters_;  // The callbacks of the commits share it.
  absl::flat_hash_map<std::string, Change> changes_;
  uint64_t open_number_ = 1;
  std::vector<std::string> open_keys_;
  size_t open_bytes_ = 0;
  std::deque<std::vector<std::string>> submitted_keys_;  // Of the commits that are not evicted.
};

}  // namespace sixfold::storage::files
