// ClusterRecord describes one run-time cluster: a cluster that was created, restored or cloned by a
// command instead of being defined in the configuration file. An operation sets the record's state.
// Each host brings its own processes and files into that state, and then reports it in the record.
//
// clang-format off
//   creating --> starting --> available <--> stopped
//      |            |             |             |
//      |            |             '-> closed <--'     closed returns if the final snapshot fails
//      v            v                   |
//   deleting <--------------------------'             from any state, if no snapshot is taken
// clang-format on
//
// The record is removed when every host has reported `deleting`. It holds no passwords or keys.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/control/lifecycle/node_shares.h"

namespace sixfold::control {

enum class ClusterState {
  kCreating,   // The hosts create the directories and the copies. No process runs.
  kStarting,   // The processes run, but a failure or a cancellation still removes the cluster.
  kAvailable,  // The processes run.
  kStopped,    // No process runs.
  kClosed,     // The processes run without the proxy, so that a final snapshot misses no commit.
  kDeleting,   // The hosts remove the processes, the continuous backup and the files.
};
std::string_view ToString(ClusterState state);

struct ClusterRecord {
  std::string id;
  std::string volume;  // The volume's UUID. It distinguishes clusters that had the same ID.
  std::string source;  // The cluster whose configuration it inherited.
  std::string origin;  // The name of a VolumeOrigin.
  std::string origin_parameters = "{}";  // A JSON object. It is cleared when the creation ends.
  int64_t created_us = 0;
  bool deletion_protection = false;
  std::string clone_group;  // For a clone, the volume of its first ancestor that is not a clone.
  NodeShares node_shares;   // The storage nodes that a restored cluster has inherited.

  std::string definition;              // The part of the configuration that all hosts share.
  std::vector<std::string> addresses;  // The "host:port" of each endpoint at its creation.
  uint16_t first_port = 0;             // The start of its range of ports; 0 on a single host.

  ClusterState state = ClusterState::kCreating;
  std::string operation;  // The operation that set the state.
  bool has_run = false;   // True if processes may have run, and so may have written a backup.
  /// The hosts that have reached `state`, each with an empty string, or have failed to, each with
  /// the reason. A single host has an empty name.
  std::map<std::string, std::string> reports;
  /// The hosts that have created their directories. Only these may start processes.
  std::set<std::string> prepared_hosts;
  std::string origin_warning;  // The warning of a host's volume step, if there was one.

  /// Changes the state and forgets the reports about the previous one.
  void Enter(ClusterState next, const std::string& by_operation);
  bool operator==(const ClusterRecord&) const = default;
};

/// Maps cluster IDs to records.
using ClusterRecords = std::map<std::string, ClusterRecord>;

std::string EncodeClusterRecords(const ClusterRecords& records);
/// Parses the result of EncodeClusterRecords(). Returns DataLoss if it is malformed.
StatusOr<ClusterRecords> ParseClusterRecords(std::string_view text);

}  // namespace sixfold::control
