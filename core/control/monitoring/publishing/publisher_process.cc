#include "core/control/monitoring/publishing/publisher_process.h"

#include <algorithm>

#include "core/base/disk/disk_guard.h"
#include "core/base/log.h"
#include "core/control/host/peers/topology_store.h"
#include "core/control/monitoring/events/event_history.h"

namespace sixfold::control {
namespace {

// In a paused cluster, the process has this long to notice an event.
constexpr int64_t kPublisherLingerUs = 5'000'000;

}  // namespace

PublisherProcess::PublisherProcess(const Dependencies& dependencies)
    : with_(dependencies),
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
  spec->AddArguments({"--since", std::to_string(since_us_)});
  cursors_removed_ = false;
}

/// Makes channels that are enabled again later start from that time.
void PublisherProcess::RemoveCursors() {
  if (std::exchange(cursors_removed_, true)) return;
  if (const auto removed = RemovePath(PublishingDirectory(with_.config)); !removed.ok())
    log::Warning("{}", MessageOf(removed.status()));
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
    report.channels.push_back({*status++, spec.destination, spec.unit});
  }
  return report;
}

}  // namespace sixfold::control
