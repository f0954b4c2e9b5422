// ClusterRecord describes the state of one cluster. An operation sets the record's state.
// Each host brings its own processes and files into that state, and then reports it.
//
// clang-format off
//   creating --> starting --> available <--> stopped
//      |            |             |             |
//      |            |             '-> closed <--'     closed returns if the final snapshot fails
//      v            v                   |
//   deleting <--------------------------'             from any state, if no snapshot is taken
// clang-format on
//
// The record is removed when every host has reported `deleting`. The definition of the cluster is
// in its spec (store/spec/stored_spec.h).
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/cluster/messages/json_object.h"
#include "core/control/fleet/lifecycle/node_shares.h"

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

/// The origin of a deployment's first cluster. Its record has no volume, which that cluster chooses
/// at its first start.
inline constexpr char kFileOrigin[] = "file";

struct ClusterRecord {
  std::string id;  // It is taken from the spec.
  std::string storage_id = id;
  std::string volume;  // The volume's UUID. It distinguishes clusters that had the same ID.
  std::string source;  // The cluster whose configuration it inherited.
  std::string origin;  // The name of a VolumeOrigin.
  JsonObject origin_parameters = {};  // They are cleared when the creation ends.
  int64_t created_us = 0;
  bool deletion_protection = false;
  std::string clone_group;  // For a clone, the volume of its first ancestor that is not a clone.
  NodeShares node_shares;   // The storage nodes that a restored cluster has inherited.

  ClusterState state = ClusterState::kCreating;
  std::string operation;  // The operation that set the state.
  bool has_run = false;   // True if processes may have run, and so may have written a backup.

  // The remaining members are collected from the HostProgress of each host.

  /// The hosts that have reached `state`, each with an empty string, or have failed to, each with
  /// the reason. A single host has an empty name.
  std::map<std::string, std::string> reports;
  /// The hosts that have created their directories. Only these may start processes.
  std::set<std::string> prepared_hosts;
  std::string origin_warning;  // The warning of a host's volume step, if there was one.

  /// Changes the state. The hosts must then report again.
  void Enter(ClusterState next, const std::string& by_operation);
  /// Returns true if each of the hosts has removed the cluster.
  bool IsRemovedFrom(const std::vector<std::string>& hosts) const;

  bool operator==(const ClusterRecord&) const = default;
};

/// Maps cluster IDs to records.
using ClusterRecords = std::map<std::string, ClusterRecord>;

/// Holds what one host has done for one cluster. Each host has its own key in the store, so that an
/// outdated host never raises the generation of a record.
struct HostProgress {
  bool prepared = false;
  std::string origin_warning;
  /// The step that the host has completed, or that has failed if `problem` is set.
  std::string step;
  std::string problem;
  std::string removal_warning;  // What the removal of the cluster has left behind.
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(HostProgress, prepared, origin_warning, step,
                                                problem, removal_warning)

/// Identifies the state of a record together with the operation that has requested it.
std::string StepOf(const ClusterRecord& record);
/// Returns the failures that hosts have reported in the record, or an empty string.
std::string ReportedProblems(const ClusterRecord& record);

std::string EncodeClusterRecord(const ClusterRecord& record);
/// Parses the result of EncodeClusterRecord(). Returns DataLoss if it is malformed.
StatusOr<ClusterRecord> ParseClusterRecord(const std::string& id, std::string_view text);

}  // namespace sixfold::control
