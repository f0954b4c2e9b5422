#include "core/control/monitoring/publishing/publishing_status.h"

#include <algorithm>

#include "core/base/disk/text_file.h"

namespace sixfold::control {

std::vector<ChannelSpec> ConfiguredChannels(const ClusterConfig& config) {
  std::vector<ChannelSpec> channels;
  const CloudWatchConfig& cloudwatch = config.cloudwatch;
  for (const std::string& type : cloudwatch.logs)
    channels.push_back({ChannelKind::kLog, type, "logs/" + type,
                        fmt::format("/aws/rds/cluster/{}/{}", config.id, type), "bytes"});
  if (cloudwatch.os_metrics)
    channels.push_back({ChannelKind::kOsMetrics, "", "os-metrics", "RDSOSMetrics", "samples"});
  if (cloudwatch.metrics)
    channels.push_back(
        {ChannelKind::kMetrics, "", "metrics", cloudwatch.metrics_namespace, "minutes"});
  for (const EventSubscriptionConfig& subscription : config.event_subscriptions)
    if (subscription.enabled && config.side_effects)
      channels.push_back({ChannelKind::kEvents, subscription.name, "events/" + subscription.name,
                          subscription.url.empty() ? subscription.function : "webhook", "events"});
  return channels;
}

std::string PublishingDirectory(const ClusterConfig& config) {
  return config.ControlDir() + "/publishing";
}

std::string PublishingStatusFile(const ClusterConfig& config) {
  return PublishingDirectory(config) + "/status.json";
}

std::vector<ChannelStatus> ReadChannelStatuses(const ClusterConfig& config) {
  const std::vector<ChannelSpec> channels = ConfiguredChannels(config);
  if (channels.empty()) return {};
  const std::string path = PublishingStatusFile(config);
  const auto stored = ParseStruct<std::vector<ChannelStatus>>(ReadTextFile(path).value_or(""), path)
                          .value_or(std::vector<ChannelStatus>());
  std::vector<ChannelStatus> statuses;
  for (const ChannelSpec& channel : channels) {
    const auto found = std::ranges::find(stored, channel.name, &ChannelStatus::name);
    statuses.push_back(found == stored.end() ? ChannelStatus{channel.name} : *found);
  }
  return statuses;
}

}  // namespace sixfold::control
