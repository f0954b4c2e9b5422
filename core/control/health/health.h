// The health of a cluster, as `sixfoldctl status`, the API, the metrics and the events report it
// (docs/health.md).
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sixfold::control {

/// The kinds of reasons for which a cluster is degraded, in the order in which they are shown.
enum class ReasonKind { kWriter, kQuorum, kApply, kStorage, kCopy, kInstance, kEndpoint, kControl };
inline constexpr std::string_view kReasonKindNames[] = {
    "writer", "quorum", "apply", "storage", "copy", "instance", "endpoint", "control"};

struct HealthReason {
  ReasonKind kind;
  std::string subject;     // for example "copy 3 in az-b"; unique within the kind
  std::string text;        // a full statement; it may contain durations, which change
  std::string state = {};  // of the subject; each change of it is an event
};

struct Health {
  /// A commit would succeed now. If this is false, there is at least one reason.
  bool writable = false;
  std::vector<HealthReason> reasons;
  /// The texts of the reasons that say that a process or an endpoint is not up.
  std::vector<std::string> missing;
  /// Advice from the storage daemons. It does not make the cluster degraded.
  std::vector<std::string> warnings;

  bool degraded() const { return !reasons.empty(); }
  void Add(HealthReason reason);
  /// Adds a reason that is listed in `missing` as well.
  void AddMissing(HealthReason reason);
  /// Returns the object `Health` of docs/openapi.yaml.
  std::string ToJson() const;
};

}  // namespace sixfold::control
