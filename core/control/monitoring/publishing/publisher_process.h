// PublisherProcess runs `sixfold-publisher` on this host while the cluster has anything to publish.
//
// 1. The process reads its settings when it starts, and is replaced when they change.
// 2. It is never adopted. It exits with sixfoldd, from which it reads events and metrics, so an
//    upgrade of sixfoldd also replaces it.
// 3. In a paused cluster, it runs only while it has a backlog or an event is recent.
// 4. Nothing here is an error for the cluster. A process that exits is restarted with a backoff.
//
// All methods run on the event loop's thread.
#pragma once

#include <string>
#include <vector>

#include "core/control/host/supervisor/process_table.h"
#include "core/control/monitoring/publishing/publishing_status.h"

namespace sixfold::control {

class TopologyStore;
class EventHistory;

struct ChannelReport : ChannelStatus {
  std::string destination;
  std::string backlog_unit;
};
JSON_STRUCT(ChannelReport) {
  JSON_BASE(ChannelStatus);
  JSON_REQUIRED(destination, backlog_unit);
}

struct PublishingReport {
  bool leader = false;      // True if this host publishes the data that all hosts have.
  bool has_leader = false;  // True if this host or another one is known to do that.
  uint64_t pid = 0;         // 0 if the process is not running.
  std::vector<ChannelReport> channels;
};

class PublisherProcess {
 public:
  struct Dependencies {
    const Clock& clock;
    const ClusterConfig& config;
    ProcessTable& processes;
    const TopologyStore& store;
    const EventHistory& events;
  };

  /// Starts nothing. The dependencies must outlive the object.
  explicit PublisherProcess(const Dependencies& dependencies);

  /// Starts, replaces or stops the process as necessary. Call it periodically.
  void Poll(bool paused);
  /// Starts to replace the process if its settings have changed. A new channel publishes from this
  /// moment on, so call it before a change is confirmed to the user.
  void NoticeChangedSettings();

  PublishingReport Describe() const;

 private:
  /// Holds the parts of the configuration that the process reads.
  struct Settings {
    AwsConfig aws;
    CloudWatchConfig cloudwatch;
    std::vector<EventSubscriptionConfig> subscriptions;
    bool side_effects = true;
  };

  bool HasWorkWhilePaused() const;
  void CompleteSpec(const Supervised& child, ProcessSpec* spec);
  void RemoveCursors();

  const Dependencies with_;

  Settings settings_;
  bool configured_;   // True if `settings_` enable any channel.
  int64_t since_us_;  // The time from which a new channel publishes.
  Supervised& child_;
  bool has_run_ = false;           // True if there has been a process since the last Poll().
  bool settings_pending_ = false;  // True if changed settings wait for `child_` to exit.
  bool cursors_removed_ = false;
};

}  // namespace sixfold::control
