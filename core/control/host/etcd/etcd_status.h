// The state of etcd as one host has measured it (docs/concepts/health.md).
#pragma once

#include <algorithm>
#include <set>
#include <vector>

#include "core/cluster/messages/json_struct.h"
#include "core/control/cluster/health/health.h"

namespace sixfold::control {

struct EtcdMemberStatus {
  std::string endpoint;
  /// Explains why the member has not served a read with a quorum lately. It is empty if it has.
  std::string problem;
  std::optional<uint64_t> bytes;  // The size of its database, if it has answered lately.

  bool up() const { return problem.empty(); }
};
JSON_STRUCT(EtcdMemberStatus) {
  JSON_REQUIRED(endpoint, problem);
  JSON_OPTIONAL(bytes);
  json.Computed("up", value.up());
}

struct EtcdStatus {
  bool managed = false;  // True if sixfoldd runs the members.
  std::vector<EtcdMemberStatus> members;
  std::set<std::string> alarms;  // etcd refuses writes during any of kEtcdAlarms.

  bool has_quorum() const { return std::ranges::any_of(members, &EtcdMemberStatus::up); }
  /// Adds a reason for each problem.
  void Report(Health* health) const;
};
JSON_STRUCT(EtcdStatus) {
  JSON_REQUIRED(managed, members, alarms);
  json.Computed("quorum", value.has_quorum());
}

inline constexpr char kEtcdNoSpace[] = "NOSPACE";
inline constexpr const char* kEtcdAlarms[] = {kEtcdNoSpace, "CORRUPT"};

}  // namespace sixfold::control
