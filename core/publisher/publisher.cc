#include "core/publisher/publisher.h"

#include <algorithm>
#include <filesystem>

#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/publisher/event_channel.h"
#include "core/publisher/log_channel.h"
#include "core/publisher/metrics_channel.h"
#include "core/publisher/os_metrics_channel.h"

namespace sixfold::publisher {
namespace {

using control::ChannelKind;
using control::ChannelSpec;

constexpr uint64_t kEventPollMs = 500;
constexpr uint64_t kStopGraceMs = 2'000;

std::string CursorFileName(const ChannelSpec& spec) {
  std::string name = spec.name;
  std::ranges::replace(name, '/', '.');
  return name + ".cursor";
}

void RemoveOtherCursors(const std::string& directory, const std::vector<ChannelSpec>& specs) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::filesystem::path& path = entry->path();
    if (path.extension() == ".cursor" &&
        !std::ranges::contains(specs, path.filename().string(), CursorFileName))
      std::filesystem::remove(path, error);
  }
}

}  // namespace

Publisher::Publisher(const ClusterConfig& config, const Clock& clock)
    : aws_(config.aws), context_{config, clock, aws_, {.cancelled = [this, &clock] {
                                   return clock.MonotonicMillis() >= deadline_ms_;
                                 }}} {}

std::unique_ptr<Channel> Publisher::MakeChannel(const ChannelSpec& spec) const {
  if (spec.kind == ChannelKind::kLog)
    return std::make_unique<LogChannel>(context_, spec.subject, spec.destination);
  if (spec.kind == ChannelKind::kOsMetrics)
    return std::make_unique<OsMetricsChannel>(context_, spec.destination);
  if (spec.kind == ChannelKind::kMetrics) return std::make_unique<MetricsChannel>(context_);
  return std::make_unique<EventChannel>(
      context_,
      ConfiguredSubscriber(*std::ranges::find(context_.config.event_subscriptions, spec.subject,
                                              &EventSubscriptionConfig::name)));
}

Status Publisher::Start(int64_t since_us) {
  const ClusterConfig& config = context_.config;
  const std::string directory = control::PublishingDirectory(config);
  RETURN_IF_ERROR(CreatePrivateDirectories(directory));
  const std::vector<ChannelSpec> specs = control::ConfiguredChannels(config);
  const std::vector<control::ChannelStatus> previous = control::ReadChannelStatuses(config);
  RemoveOtherCursors(directory, specs);
  for (size_t i = 0; i < specs.size(); ++i)
    threads_.push_back(std::make_unique<ChannelThread>(
        context_, MakeChannel(specs[i]),
        Cursor(directory + "/" + CursorFileName(specs[i]), since_us), previous[i],
        specs[i].kind == ChannelKind::kEvents ? kEventPollMs : config.cloudwatch.interval_ms));
  return OkStatus();
}

void Publisher::WriteStatus() {
  std::vector<control::ChannelStatus> statuses;
  for (const auto& thread : threads_) statuses.push_back(thread->status());
  if (statuses == written_) return;
  // A failed write is repeated by the next call. The channels log it, because they cannot save
  // their cursors either.
  if (ReplaceFile(control::PublishingStatusFile(context_.config), EncodeStruct(statuses)).ok())
    written_ = std::move(statuses);
}

void Publisher::Stop() {
  deadline_ms_ = context_.clock.MonotonicMillis() + kStopGraceMs;
  for (const auto& thread : threads_) thread->BeginStop();
  for (const auto& thread : threads_) thread->Join();
  WriteStatus();
}

}  // namespace sixfold::publisher
