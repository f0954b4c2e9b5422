// EventHistory keeps the events of a deployment's clusters, as this host has seen them. It is a
// KeyStore in <data_dir>/events of the deployment, so events outlive a deleted cluster. The key is
// the time in 20 decimal digits, and the value is JSON.
//
// Invariants
// 1. Recording never fails and never waits for the disk. Events are written in batches, so a crash
//    of sixfoldd loses those of the last quarter of a second.
// 2. Events are kept for 14 days, and within the limits below. The oldest are dropped first.
// 3. For each cluster, category and scope, the last dropped event is retained under a key of its
// own,
//    so that a reader can tell whether it has missed events.
// 4. If the store cannot be opened or written, the events are kept in memory.
//
// All methods run on the event loop's thread.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/services/event_categories.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/store/state/key_store.h"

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

/// An event is something that happened to a cluster, an instance or a snapshot, described for the
/// operator. The source types and the categories have the names that Amazon RDS uses.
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

class EventHistory {
 public:
  static constexpr size_t kMaxEventsPerCluster = 1'000;
  static constexpr size_t kMaxEvents = 20'000;
  static constexpr int64_t kRetentionUs = int64_t{14} * 86'400 * 1'000'000;

  /// Reads the events in `directory`. `loop` and `clock` must outlive the object.
  EventHistory(EventLoop& loop, const Clock& clock, const std::string& directory);
  ~EventHistory();

  /// Records an event. `message` is a full sentence, such as "DB cluster stopped."
  void Record(const std::string& cluster, EventSource source, const std::string& source_id,
              EventCategory category, const std::string& message,
              EventScope scope = EventScope::kAllHosts);
  void RecordCluster(const std::string& cluster, EventCategory category, const std::string& message,
                     EventScope scope = EventScope::kAllHosts) {
    Record(cluster, EventSource::kCluster, cluster, category, message, scope);
  }
  void RecordInstance(const std::string& cluster, const std::string& instance,
                      EventCategory category, const std::string& message) {
    Record(cluster, EventSource::kInstance, instance, category, message);
  }

  /// Returns the events since `from_us`, oldest first: those of one cluster, or all.
  std::vector<Event> List(const std::optional<std::string>& cluster, int64_t from_us) const;
  /// Returns events since `from_us` that List() no longer returns, without their messages. For each
  /// cluster, category and scope, the result includes the latest such event.
  std::vector<Event> ListDiscarded(const std::optional<std::string>& cluster,
                                   int64_t from_us) const;

 private:
  Status Load(const std::string& directory);
  void Append(Event event);
  void Drop(const std::deque<Event>::iterator& event);
  void RememberDiscarded(Event event);
  void Flush();

  EventLoop& loop_;
  const Clock& clock_;
  std::unique_ptr<KeyStore> store_;         // Null if it could not be opened.
  std::deque<Event> events_;                // Oldest first.
  std::map<std::string, size_t> counts_;    // The number of events of each cluster.
  std::map<std::string, Event> discarded_;  // By their keys in the store.
  KeyStore::Changes unwritten_;
  bool flush_scheduled_ = false;
  EventLoop::Watch flush_;
};

}  // namespace sixfold::control
