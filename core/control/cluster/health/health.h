// The health of a cluster, as `sixfoldctl status`, the API, the metrics and the events report it
// (docs/concepts/health.md).
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/messages/json_struct.h"

namespace sixfold::control {

/// The kinds of reasons for which a cluster is degraded, in the order in which they are shown.
enum class ReasonKind {
  kWriter,
  kQuorum,
  kApply,
  kStorage,
  kCopy,
  kInstance,
  kEndpoint,
  kControl,
  kReplication,
  kCertificate
};
inline constexpr std::string_view kReasonKindNames[] = {
    "writer",   "quorum",   "apply",   "storage",     "copy",
    "instance", "endpoint", "control", "replication", "certificate"};

/// Describes one problem that makes the cluster degraded.
struct HealthReason {
  ReasonKind kind;
  std::string subject;  // For example "copy 3 in az-b". Unique within the kind.
  /// A full statement of the problem. It may contain durations, so it can differ from one check to
  /// the next.
  std::string text;
  std::string state = {};           // The state of the subject. Each change is logged as an event.
  bool is_daemon_reachable = true;  // Refers to the storage daemon of a copy.
};
void to_json(auto& json, const HealthReason& reason) { json = reason.text; }

/// Holds the result of one health check.
struct Health {
  /// True if a commit would succeed now. If this is false, there is at least one reason, or the
  /// cluster is a secondary.
  bool writable = false;
  std::vector<HealthReason> reasons;
  /// The texts of the reasons that say that a process or an endpoint is not up.
  std::vector<std::string> missing;
  /// Advice from the storage daemons and problems of the backup. They do not make the cluster
  /// degraded.
  std::vector<std::string> warnings;
  bool paused = false;     // True if the cluster is pausing, paused or resuming.
  bool secondary = false;  // True if the cluster is a secondary of a global cluster.
  /// True if the cluster is the standby of a blue/green deployment. `writable` then refers to the
  /// commits of replication, because those of clients are refused.
  bool standby = false;

  bool degraded() const { return !reasons.empty(); }
  /// Adds a reason, keeping the list ordered by kind.
  void Add(const HealthReason& reason) {
    reasons.insert(std::ranges::upper_bound(reasons, reason.kind, {}, &HealthReason::kind), reason);
  }
  /// Adds a reason that is listed in `missing` as well.
  void AddMissing(const HealthReason& reason) {
    missing.push_back(reason.text);
    Add(reason);
  }
};
JSON_STRUCT(Health) {
  json.Computed("ok", !value.degraded());
  json.Computed("state", value.degraded() ? "degraded" : "ok");
  JSON_REQUIRED(writable, reasons, missing, warnings, paused, secondary, standby);
}

/// Returns the warning about a cluster whose ClusterConfig::side_effects is false.
inline std::string PausedSideEffectsText(const std::string& cluster) {
  return "scheduled events, durable Lambda calls and event subscriptions are paused; to resume "
         "them, run `sixfoldctl cluster modify " +
         cluster + " --side-effects`";
}

}  // namespace sixfold::control
