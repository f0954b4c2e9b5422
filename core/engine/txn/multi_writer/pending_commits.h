// PendingCommits tracks the commits that a peer has sent, until their outcome is known.
//
//   in flight --reply--> ended
//       |
//   connection ends
//       v
//   in doubt --a coordinator has decided all earlier commits--> decided --marker read--> ended
//
// Invariant: a marker slot is not reused while an earlier commit may still write it, or while its
// marker has yet to be read (see storage/client/commit_marker.h).
//
// Threads: the LockClient's mutex guards it.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/engine/txn/multi_writer/messages.h"
#include "storage/client/commit_marker.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

using ReplyCallback = std::function<void(const Reply& reply)>;

/// Holds a callback that must run once no mutex is held, and its argument.
struct Completion {
  ReplyCallback callback;
  Reply reply;
};
using Completions = std::vector<Completion>;

class PendingCommits {
 public:
  /// A commit that is in doubt for `timeout_ms` ends with ReplyCode::kUnknown.
  PendingCommits(storage::VolumeReader& reader, std::string instance, uint64_t timeout_ms)
      : reader_(reader), instance_(std::move(instance)), timeout_ms_(timeout_ms) {}

  /// Adds a commit that is about to be sent, and returns its marker slot.
  uint32_t Add(storage::CommitMarker marker, ReplyCallback done);
  /// Ends the commit that `reply` answers. Returns false if there is none.
  bool End(const Reply& reply, Completions* completions);
  /// Puts the commits in flight in doubt, and returns their number.
  size_t ConnectionEnded(uint64_t now_ms);
  /// Records that all commits sent so far are decided, and that the durable ones are at or below
  /// `lsn`.
  void DecidedAt(Lsn lsn);
  /// Ends the commits in doubt whose markers are readable or whose time is up. Does not wait for
  /// storage to apply the log.
  void LookUp(uint64_t now_ms, Completions* completions);
  bool has_doubts() const { return !in_doubt_.empty(); }

 private:
  struct Commit {
    storage::CommitMarker marker;
    uint32_t slot = 0;
    ReplyCallback done;
    uint64_t deadline_ms = 0;
    std::optional<Lsn> decided_at{};
  };

  /// Returns the outcome of a decided commit, or an error if its marker cannot be read yet.
  StatusOr<ReplyCode> ReadOutcome(const Commit& commit);
  void Complete(Commit commit, const Reply& reply, Completions* completions);

  storage::VolumeReader& reader_;
  const std::string instance_;
  const uint64_t timeout_ms_;
  std::map<uint64_t, Commit> in_flight_;  // By call.
  std::vector<Commit> in_doubt_;
  uint32_t slot_count_ = 0;
  std::vector<uint32_t> free_slots_;
  std::vector<uint32_t> undecided_slots_;  // Their commits were reported as unknown.
};

}  // namespace sixfold::txn
