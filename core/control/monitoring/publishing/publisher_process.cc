#include "core/control/monitoring/publishing/publisher_process.h"

#include <algorithm>
#include <filesystem>

#include "core/base/log.h"
#include "core/control/host/peers/topology_store.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {
namespace {

// In a paused cluster, the process has this long to notice an event.
constexpr int64_t kPublisherLingerUs = 5'000'000;

}  // namespace

PublisherProcess::PublisherProcess(const Dependencies& dependencies, std::string history_socket)
    : with_(dependencies),
      history_socket_(std::move(history_socket)),
      settings_{with_.config.aws, with_.config.cloudwatch, with_.config.event_subscriptions,
                with_.config.side_effects},
      configured_(!ConfiguredChannels(with_.config).empty()),
      since_us_(with_.clock.WallMicros()),
      child_(with_.processes.Add(ProcessKind::kPublisher, "",
                                 {std::bind_front(&PublisherProcess::CompleteSpec, this)})) {}

void PublisherProcess::Poll(bool paused) {
  NoticeChangedSettings();
  if (child_.stopping()) return;
  const bool wanted = configured_ && (!paused || HasWorkWhilePaused());
  settings_pending_ = false;
  child_.SetWanted(wanted);
  // A call that the stop cancels leaves a backlog, so the next poll looks for one again.
  has_run_ = wanted || child_.stopping();
  if (!configured_) RemoveCursors();
}

void PublisherProcess::NoticeChangedSettings() {
  const ClusterConfig& config = with_.config;
  if (settings_.aws == config.aws && settings_.cloudwatch == config.cloudwatch &&
      settings_.subscriptions == config.event_subscriptions &&
      settings_.side_effects == config.side_effects)
    return;
  settings_ = {config.aws, config.cloudwatch, config.event_subscriptions, config.side_effects};
  configured_ = !ConfiguredChannels(config).empty();
  // A channel that an earlier change has added keeps its start until a process has seen it.
  if (!std::exchange(settings_pending_, true)) since_us_ = with_.clock.WallMicros();
  child_.SetWanted(false);
}

bool PublisherProcess::HasWorkWhilePaused() const {
  const int64_t recent_us = with_.clock.WallMicros() - kPublisherLingerUs;
  if (since_us_ >= recent_us || !with_.events.List(with_.config.id, recent_us).empty()) return true;
  return has_run_ &&
         std::ranges::any_of(ReadChannelStatuses(with_.config),
                             [](const ChannelStatus& status) { return status.backlog != 0; });
}

void PublisherProcess::CompleteSpec(const Supervised&, ProcessSpec* spec) {
  spec->AddArguments({"--history-socket", history_socket_, "--since", std::to_string(since_us_)});
  cursors_removed_ = false;
}

/// Makes channels that are enabled again later start from that time.
void PublisherProcess::RemoveCursors() {
  if (std::exchange(cursors_removed_, true)) return;
  const std::string directory = PublishingDirectory(with_.config);
  std::error_code error;
  std::filesystem::remove_all(directory, error);
  if (error) log::Warning("cannot remove {}: {}", directory, error.message());
}

PublishingReport PublisherProcess::Describe() const {
  PublishingReport report{with_.store.is_leader(), with_.store.has_leader(), child_.pid(), {}};
  std::vector<ChannelStatus> statuses = ReadChannelStatuses(with_.config);
  auto status = statuses.begin();
  for (ChannelSpec& spec : ConfiguredChannels(with_.config)) {
    if (!child_.running() && !child_.failure().empty()) {
      status->state = "failing";
      status->last_error = child_.failure();
      status->last_error_us = with_.clock.WallMicros();
    } else if (!has_run_ && status->state != "starting") {
      status->state = "paused";
    }
    report.channels.emplace_back(std::move(spec), std::move(*status++));
  }
  return report;
}

std::string PublishingMetrics(const std::string& cluster, const PublishingReport& report) {
  MetricsText text(cluster);
  const auto add = [&](std::string_view name, std::string_view help,
                       double (*value)(const ChannelStatus&)) {
    text.Begin(name, help);
    for (const auto& [spec, status] : report.channels)
      text.Add({{"channel", spec.name}}, value(status));
  };
  add("sixfold_publishing_failing", "1 if the last attempt to publish failed, otherwise 0.",
      [](const ChannelStatus& status) { return status.state == "failing" ? 1.0 : 0.0; });
  add("sixfold_publishing_backlog", "Bytes, samples, minutes or events that wait to be published.",
      [](const ChannelStatus& status) { return static_cast<double>(status.backlog); });
  add("sixfold_publishing_records_total", "Records that the destination has accepted.",
      [](const ChannelStatus& status) { return static_cast<double>(status.published); });
  add("sixfold_publishing_gaps_total", "Times that data could no longer be published.",
      [](const ChannelStatus& status) { return static_cast<double>(status.gaps); });
  add("sixfold_publishing_last_success_timestamp_seconds",
      "Last time that the destination accepted a record, as Unix time, or 0.",
      [](const ChannelStatus& status) {
        return static_cast<double>(status.last_success_us) / 1e6;
      });
  return text.text();
}

}  // namespace sixfold::control
