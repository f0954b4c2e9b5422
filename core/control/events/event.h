// An event is something that happened to a cluster, an instance or a snapshot, described for the
// operator. The source types and the categories have the names that Amazon RDS uses.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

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
  kServerless,
};
inline constexpr std::array<std::string_view, 12> kEventCategoryNames = {
    "availability", "backtrack",    "backup",      "configuration change",
    "creation",     "deletion",     "failover",    "failure",
    "maintenance",  "notification", "restoration", "serverless"};

struct Event {
  int64_t time_us = 0;  // Unix time. It is unique within a history, and so identifies the event.
  std::string cluster;  // Empty if the source belongs to no cluster.
  std::string source_type;  // One of kEventSourceNames.
  std::string source_id;
  std::string category;  // One of kEventCategoryNames.
  std::string message;
};

}  // namespace sixfold::control
