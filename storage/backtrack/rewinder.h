// Rewinder computes the commits that return the volume to its state at an earlier LSN, the
// destination. It visits the keys that have changed since then in ascending order, and writes the
// value that each had at the destination, or deletes it. The log is never rewound, so a later
// backtrack can return to any state in the window, including those that this one has undone.
//
// A prefix is *unused* if its rows belong to nothing at the destination, because it was dropped
// before then, created later, or not finished yet. Its rows are not rewound. The prefix becomes a
// deferred drop instead, at a cost that does not depend on its size.
//
// Invariants, once all commits are durable:
// 1. Every key has the value that it had at the destination, except for system keys, keys that the
//    RewindRules preserve, and keys under unused prefixes.
// 2. A prefix has a deferred drop only if it is unused. It has one if it had one at the
//    destination, or if it is unused and its rows have changed since.
//
// The caller ensures that nothing else commits meanwhile, and that the window floor stays at or
// below the destination. The state is the marker alone, so a new Rewinder can continue after any
// commit. Not thread-safe.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "storage/backtrack/backtrack_record.h"
#include "storage/backtrack/system_commit.h"

namespace sixfold::storage {

/// Supplies the knowledge about the meaning of keys that a backtrack needs.
class RewindRules {
 public:
  virtual ~RewindRules() = default;
  /// Reads what the other functions need from a view at the destination, and returns the prefixes
  /// that were unfinished there.
  virtual StatusOr<std::vector<std::string>> Load(ReadView& destination) = 0;
  /// Returns true if `key` must keep its current value.
  virtual bool IsPreserved(std::string_view key) const = 0;
  /// Returns the shortest prefix of `key` that was certainly created after the destination, or an
  /// empty string. `key` may itself be a prefix that was dropped.
  virtual std::string_view PrefixCreatedLater(std::string_view key) const = 0;
};

/// The limits of one commit of a backtrack.
struct RewindLimits {
  size_t keys = 16'384;      // The number of changed keys that are examined.
  size_t bytes = 768 << 10;  // The size of the keys and values. The last row may exceed it.
};

class Rewinder {
 public:
  /// Continues the backtrack that `marker` describes. `reader` must have a history.
  Rewinder(VolumeReader& reader, RewindRules& rules, RewindLimits limits, BacktrackRecord marker);

  /// Returns the next commit, which also stores the progress in the marker. `now` is an applied LSN
  /// that includes the marker given to the constructor. The previous commit must be durable, but
  /// need not be applied. After an error, the Rewinder must not be used again.
  StatusOr<SystemCommit> NextCommit(Lsn now);
  /// Returns true if the commits returned so far complete the work.
  bool finished() const { return finished_; }
  const BacktrackRecord& marker() const { return marker_; }

 private:
  /// The commit that is being built, and the views from which it is computed.
  struct Chunk {
    ReadView& destination;
    ReadView& current;
    SystemCommit commit;
    size_t examined = 0;
    std::set<std::string> deferred;  // The prefixes that are known to have deferred drops.
  };

  Status LoadUnusedPrefixes(ReadView& destination);
  /// Returns the unused prefix that covers `key`, or an empty string.
  std::string_view UnusedPrefixOf(std::string_view key) const;
  bool IsFull(const Chunk& chunk) const;
  /// Rewinds keys from the marker's next key until the chunk is full or a prefix is skipped.
  Status RewindKeys(Chunk& chunk);
  Status RewindRow(Chunk& chunk, std::string_view key);
  Status RewindDeferredDrop(Chunk& chunk, std::string_view key);
  Status DeferDrop(Chunk& chunk, std::string_view prefix);

  VolumeReader& reader_;
  RewindRules& rules_;
  const RewindLimits limits_;
  BacktrackRecord marker_;
  bool loaded_ = false;
  bool finished_ = false;
  /// The prefixes that were dropped or unfinished at the destination, sorted. None is a prefix of
  /// another.
  std::vector<std::string> unused_;
};

}  // namespace sixfold::storage
