// Describes the progress of publishing. sixfold-publisher writes it to a file in the data
// directory, and sixfoldd reads it from there.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/json_struct.h"

namespace sixfold::control {

enum class ChannelKind { kLog, kOsMetrics, kMetrics, kEvents };

/// Identifies a channel: one type of data and its destination.
struct ChannelSpec {
  ChannelKind kind;
  std::string subject;      // The type of log, or the name of the subscription.
  std::string name;         // For example "logs/audit", "metrics" or "events/pager".
  std::string destination;  // A log group, a namespace, a function or "webhook"; never a URL.
  std::string unit;         // The unit of the backlog, such as "bytes".
};

/// Returns the channels that the configuration enables.
std::vector<ChannelSpec> ConfiguredChannels(const ClusterConfig& config);

/// Times are Unix times in microseconds, and 0 means never.
struct ChannelStatus {
  std::string name;
  std::string state = "starting";  // One of starting, idle, ok, failing and paused.
  uint64_t backlog = 0;            // The amount that has not been sent, in the channel's unit.
  uint64_t published = 0;          // The number of records that the destination has accepted.
  int64_t last_success_us = 0;     // The time at which it last accepted any.
  std::string last_error = {};     // It remains after the channel has recovered.
  int64_t last_error_us = 0;
  uint64_t gaps = 0;  // How often data could no longer be published.
  std::string last_gap = {};

  bool operator==(const ChannelStatus&) const = default;
};
JSON_STRUCT(ChannelStatus) {
  JSON_REQUIRED(name, state, backlog, published, last_success_us, last_error, last_error_us, gaps,
                last_gap);
}

/// Returns the directory that holds the cursors of the channels.
std::string PublishingDirectory(const ClusterConfig& config);
std::string PublishingStatusFile(const ClusterConfig& config);

/// Returns a status for each configured channel, in the order of ConfiguredChannels(). A channel
/// has the state "starting" if the status file lacks it or cannot be read.
std::vector<ChannelStatus> ReadChannelStatuses(const ClusterConfig& config);

}  // namespace sixfold::control
