#include "core/control/publishing/publisher_process.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "core/base/log.h"
#include "core/control/events/event_history.h"
#include "core/control/hosts/cluster_store.h"
#include "core/control/monitor/metrics_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kMinPublisherRestartDelayMs = 100;
constexpr uint64_t kMaxPublisherRestartDelayMs = 10'000;
// In a paused cluster, the process has this long to notice an event.
constexpr int64_t kPublisherLingerUs = 5'000'000;

}  // namespace

Status PublisherProcess::EndPredecessor(ControlState& state,
                                        std::map<std::string, ProcessIdentity>* recorded) {
  const auto earlier = recorded->extract(kName);
  if (!earlier) return OkStatus();
  KillAndWait(earlier.mapped());
  return state.ForgetProcess(kName);
}

PublisherProcess::PublisherProcess(const Dependencies& dependencies, const std::string& program_dir,
                                   std::string history_socket)
    : with_(dependencies),
      program_(program_dir + "/" + kName),
      history_socket_(std::move(history_socket)),
      settings_{with_.config.aws, with_.config.cloudwatch, with_.config.event_subscriptions,
                with_.config.side_effects},
      configured_(!ConfiguredChannels(with_.config).empty()),
      since_us_(with_.clock.WallMicros()) {}

void PublisherProcess::Poll(bool paused) {
  NoticeChangedSettings();
  if (retiring_ && child_->running()) return;
  // This precedes the reset, because a call that the stop has cancelled leaves a backlog.
  const bool wanted = configured_ && (!paused || HasWorkWhilePaused());
  if (std::exchange(retiring_, false)) child_.reset();
  settings_pending_ = false;
  if (!configured_) return RemoveCursors();
  if (wanted && child_ == nullptr) StartChild();
  if (!wanted) RetireChild();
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
  RetireChild();
}

bool PublisherProcess::HasWorkWhilePaused() const {
  const int64_t recent_us = with_.clock.WallMicros() - kPublisherLingerUs;
  if (since_us_ >= recent_us || !with_.events.List(with_.config.id, recent_us).empty()) return true;
  return child_ != nullptr &&
         std::ranges::any_of(ReadChannelStatuses(with_.config),
                             [](const ChannelStatus& status) { return status.backlog != 0; });
}

void PublisherProcess::StartChild() {
  if (::access(program_.c_str(), X_OK) != 0) {
    const std::string failure = fmt::format("cannot run {}: {}", program_, std::strerror(errno));
    if (std::exchange(failure_, failure) != failure) log::Warning("{}", failure);
    return;
  }
  const ClusterConfig& config = with_.config;
  ProcessSpec spec{
      .name = kName,
      .arguments = {program_, "--config", config.AppliedConfigFile(), "--cluster", config.id,
                    "--history-socket", history_socket_, "--since", std::to_string(since_us_)},
      .log_file = config.LogFile("publisher", "")};
  if (config.is_multi_host())
    spec.arguments.insert(spec.arguments.end(), {"--host", config.this_host});
  const auto on_exit = [this, log_file = spec.log_file](const ProcessEnd& end) {
    if (!retiring_)
      failure_ = fmt::format("{} exited ({}); see {}", kName, end.ToString(), log_file);
  };
  child_settings_ = config.settings;
  child_settings_.restart_delay_ms_min = kMinPublisherRestartDelayMs;
  child_settings_.restart_delay_ms_max = kMaxPublisherRestartDelayMs;
  cursors_removed_ = false;
  child_ = std::make_unique<Supervised>(
      with_.loop, with_.clock, with_.state, child_settings_, kName, [spec] { return spec; },
      Supervised::Events{[this](bool) { failure_.clear(); }, on_exit});
  child_->Start(std::nullopt);
}

void PublisherProcess::RetireChild() {
  if (child_ != nullptr && !std::exchange(retiring_, true)) child_->Stop([] {});
}

/// Makes channels that are enabled again later start from that time.
void PublisherProcess::RemoveCursors() {
  if (std::exchange(cursors_removed_, true)) return;
  const std::string directory = PublishingDirectory(with_.config);
  std::error_code error;
  std::filesystem::remove_all(directory, error);
  if (error) log::Warning("cannot remove {}: {}", directory, error.message());
}

void PublisherProcess::Stop(std::function<void()> done) {
  if (child_ == nullptr) return done();
  retiring_ = true;
  child_->Stop(std::move(done));
}

void PublisherProcess::Kill() {
  if (child_ != nullptr) child_->Kill();
}

PublishingReport PublisherProcess::Describe() const {
  PublishingReport report{with_.store.is_leader(),
                          with_.store.has_leader(),
                          child_ == nullptr ? 0 : child_->identity().pid,
                          {}};
  std::vector<ChannelStatus> statuses = ReadChannelStatuses(with_.config);
  auto status = statuses.begin();
  for (ChannelSpec& spec : ConfiguredChannels(with_.config)) {
    if (!failure_.empty()) {
      status->state = "failing";
      status->last_error = failure_;
      status->last_error_us = with_.clock.WallMicros();
    } else if (child_ == nullptr && status->state != "starting") {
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
