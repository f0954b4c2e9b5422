// An event is something that happened to a cluster, an instance or a snapshot, described for the
// operator. The source types and the categories have the names that Amazon RDS uses.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/json_struct.h"
#include "core/cluster/config/services/event_categories.h"

namespace sixfold::control {

enum class EventSource { kCluster, kInstance, kSnapshot, kParameterGroup, kClusterParameterGroup };
inline constexpr std::array<std::string_view, 5> kEventSourceNames = {
    "db-cluster", "db-instance", "db-cluster-snapshot", "db-parameter-group",
    "db-cluster-parameter-group"};

enum class EventCategory {
  kAvailability,
  kBacktrack,
  kBackup,
  kConfigurationChange,
  kCreation,
  kDeletion,
  kFailover,
  kFailure,
  kMaintenance,
  kNotification,
  kRestoration,
  kScaling,
  kServerless,
};

/// Says which hosts of a cluster record an event. Each host observes a failover for itself, but
/// only the host that runs an operation knows its outcome.
enum class EventScope { kAllHosts, kThisHost };

struct Event {
  int64_t time_us = 0;  // Unix time. It is unique within a history, and so identifies the event.
  std::string cluster;  // Empty if the source belongs to no cluster.
  std::string source_type;  // One of kEventSourceNames.
  std::string source_id;
  std::string category;  // One of kEventCategoryNames.
  std::string message;
  bool host_only = false;  // True if its scope is EventScope::kThisHost.
};
JSON_STRUCT(Event) {
  JSON_REQUIRED(time_us, cluster, source_type, source_id, category, message);
  JSON_OPTIONAL(host_only);
}

}  // namespace sixfold::control
