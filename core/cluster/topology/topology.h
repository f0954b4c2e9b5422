// Defines the topology record, which names the cluster's writer and gives the state of each
// instance. sixfoldd writes it as one JSON object to <data_dir>/run/topology (see
// docs/internals/formats/topology.md). Because the disk may hang, a running sixfoldd first
// publishes each record in a LiveFile, the live record. The proxy and the instances prefer that
// one, and can watch both with inotify.
//
// Invariants:
// 1. A record has at most one writer. A single field names it, and a record whose instance roles
//    contradict that field is rejected.
// 2. Records are ordered by (epoch, revision). A lower record never replaces a higher one, either
//    in the file or in the memory of a process. The exception is a live record of the same epoch,
//    because a new sixfoldd continues from the file, which may lack the last revisions.
// 3. A writer is named only together with the epoch in which it opened the volume. Before a new
//    writer is promoted, a record without a writer is published with the same epoch and the next
//    revision.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"

namespace sixfold::topology {

using sixfold::ToString;  // The overload for Status.

enum class MemberState : uint8_t {
  kDown = 0,      // It has no process, or the process does not respond yet.
  kUp = 1,        // It is ready for clients.
  kDraining = 2,  // It is draining connections and accepts no new clients.
};
std::string_view ToString(MemberState state);

/// Describes one instance in the topology record.
struct Member {
  std::string id;
  std::string az;
  /// The failover priority; the lowest number is promoted first.
  uint32_t tier = 0;
  MemberState state = MemberState::kDown;
  bool local = true;          // True if it is on this host, so that handoff is possible.
  std::string mysql_address;  // "unix:/path" or "host:port", for relays.
  uint64_t pid = 0;           // The process ID of a local instance.
  uint64_t start_time = 0;
  /// True if it is one of the writers of a multi-master cluster. Topology::writer then names the
  /// coordinator, which holds the epoch.
  bool accepts_writes = false;

  bool operator==(const Member&) const = default;
};

/// Holds one version of the topology record.
struct Topology {
  std::string cluster;
  Epoch epoch;  // The epoch of the most recently named writer. Each new writer has a higher one.
  uint64_t revision = 0;  // The number of changes within the epoch.
  std::string writer;     // The writer's ID, or empty while there is none.
  std::vector<Member> members;

  /// Returns the member with this ID, or null.
  const Member* Find(std::string_view id) const;
  /// Returns true if `member` is the named writer or another writer of a multi-master cluster.
  bool IsWriter(const Member& member) const { return member.accepts_writes || member.id == writer; }
  /// Returns true if this record is strictly newer than `older` (invariant 2).
  bool Supersedes(const Topology& older) const {
    return epoch != older.epoch ? epoch > older.epoch : revision > older.revision;
  }
  bool operator==(const Topology&) const = default;
};

/// Returns the record as one line of JSON.
std::string EncodeTopology(const Topology& topology);
/// Parses a record. Returns FailedPrecondition for another format version, and InvalidArgument if
/// the record is malformed or inconsistent.
StatusOr<Topology> ParseTopology(std::string_view text);

/// Replaces the file atomically, without syncing it. Returns FailedPrecondition if the file holds a
/// record that is at least as new.
Status WriteTopology(const std::string& path, const Topology& topology);

/// Returns the live record, or else the one in the file. Returns NotFound if there is neither.
StatusOr<Topology> ReadTopology(const std::string& path);

/// Watches the topology file from an event loop. `changed` is called with the first record and with
/// each newer one. An unreadable or invalid file is ignored, and the last record stays current.
class TopologyWatcher {
 public:
  TopologyWatcher(EventLoop& loop, std::string path, std::function<void(const Topology&)> changed);
  /// Starts watching. It may call `changed` before it returns.
  Status Start();
  const Topology& current() const { return current_; }

 private:
  void Check();

  EventLoop& loop_;
  std::string path_;
  std::function<void(const Topology&)> changed_;
  UniqueFd inotify_;
  int live_watch_ = -1;
  EventLoop::Watch readable_;
  EventLoop::Watch periodic_;  // Polls the file in case an inotify event is missed.
  Topology current_;
};

}  // namespace sixfold::topology
