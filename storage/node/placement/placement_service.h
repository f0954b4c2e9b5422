// Lets a storage daemon take part in a volume that is spread over several nodes per AZ
// (docs/internals/formats/placement.md). This class creates and drives these parts:
//
//   PlacementWatch        knows the newest placement
//   RangeImporter         copies the ranges that the node lacks
//   RangeReleaser         gives up the ranges that have moved away
//   NodeReporter          describes the node to the first nodes
//   LogFollower           receives the log (additional nodes only)
//   LogRelay              passes the log on (first nodes only)
//   PlacementCoordinator  retains log and runs the policy (first nodes only)
//
// They are idle in a volume without additional nodes. Must be used only on the home thread.
#pragma once

#include "storage/node/placement/log_follower.h"
#include "storage/node/placement/log_relay.h"
#include "storage/node/placement/node_reporter.h"
#include "storage/node/placement/placement_coordinator.h"
#include "storage/node/placement/range_importer.h"

namespace sixfold::storage {

class PlacementService {
 public:
  /// The references must outlive this object.
  PlacementService(const NodeSeams& seams, const NodeOptions& options, CopySet& copies,
                   ServingState& serving, SessionSet& sessions, PeerLinks& links);

  /// Follows the log and the placement, and exchanges reports. Call it at every tick, before
  /// logs are recycled. Needs ServingState::Start().
  void Tick();
  /// Starts the work that needs the checkpoint thread. Call it at every tick, except while a
  /// scrub is in a session.
  void TickJobs();
  /// Returns true while checkpoints are held for an import, so that no scrub may start.
  bool importing() const { return importer_.in_session(); }
  /// Returns true if the volume has additional storage nodes.
  bool spread() const { return follower_.has_value() || watch_.spread(); }
  /// Returns the lowest LSN from which another node needs the log, or kMaxLsn.
  Lsn LogPin() const;

  /// Handles a message of the storage protocol. Returns an error if its type is unknown.
  Status OnMessage(NodeSession& session, MessageType type, std::string_view body);
  /// Handles the control request `nodes`.
  Status SetRoster(const std::string& request);
  /// Returns the JSON value of the member `placement` of the daemon's status.
  std::string StatusJson() const;

  /// Returns the name of this node. Any thread.
  const std::string& node() const { return options_.az; }
  const Placement& placement() const { return watch_.placement(); }
  RangeSources& sources() { return sources_; }
  LogRelay& relay() { return relay_; }

 private:
  void ExchangeReports();
  void PreferCompleteCopy();
  void CheckpointTo(Lsn lsn);

  const Clock& clock_;
  const NodeOptions& options_;
  const CopySet& copies_;
  ServingState& serving_;
  PeerLinks& links_;
  PlacementWatch watch_;
  RangeSources sources_;
  RangeImporter importer_;
  RangeReleaser releaser_;
  NodeReporter reporter_;
  std::optional<LogFollower> follower_;
  LogRelay relay_;
  PlacementCoordinator coordinator_;
  std::optional<NodeRoster> roster_;
  uint64_t next_report_ms_ = 0;
  uint64_t next_checkpoint_ms_ = 0;  // The earliest time of the next checkpoint for another node.
};

}  // namespace sixfold::storage
