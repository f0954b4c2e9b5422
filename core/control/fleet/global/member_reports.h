// MemberReports holds the latest known status of the members of all global clusters. Each region
// reports on its own members, and passes on the reports of the others. Reports are not durable.
//
// All methods run on the event loop's thread.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/cluster/messages/json_struct.h"
#include "core/cluster/topology/global_status.h"
#include "core/cluster/topology/replication_json.h"
#include "core/cluster/topology/replicator.h"

namespace sixfold::control {

struct MemberReport {
  int64_t measured_us = 0;  // The Unix time on the member's host.
  std::string state;        // See docs/how-to/global-databases.md.
  std::string problem;
  bool has_ready_instance = false;
  std::optional<topology::ReplicatorStatus> replication;
  std::vector<topology::GlobalInstanceStatus> instances;
  bool binary_log = false;  // True if its parameters turn the binary log on.
};
JSON_STRUCT(MemberReport) {
  JSON_REQUIRED(measured_us, state, problem, has_ready_instance, replication, instances,
                binary_log);
}

class MemberReports {
 public:
  /// A member counts as unreachable if no report has arrived for this long.
  static constexpr uint64_t kFreshMs = 5'000;

  explicit MemberReports(const Clock& clock) : clock_(clock) {}

  /// Stores a report of this host. Returns true if its state differs from the previous one.
  bool Put(const std::string& key, MemberReport report);
  /// Returns the last report on a member, or null if it is unreachable.
  const MemberReport* Fresh(const std::string& key) const;
  /// Returns the last report on a member, however old it is, or null.
  const MemberReport* Last(const std::string& key) const;
  /// Returns the state of a member, which is "unreachable" without a fresh report.
  std::string StateOf(const std::string& key) const;

  using ByKey = std::map<std::string, MemberReport>;
  ByKey AllFresh() const;
  /// Stores the reports that are newer than the known ones.
  void Merge(const ByKey& reports);

 private:
  struct Entry {
    MemberReport report;
    uint64_t received_ms = 0;
  };

  const Clock& clock_;
  std::map<std::string, Entry> entries_;  // By the member's key.
};

}  // namespace sixfold::control
