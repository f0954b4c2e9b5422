#include "core/control/cluster/health/health_events.h"

#include <algorithm>

#include "core/base/log.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kEventDelayMs = 2'000;
constexpr uint64_t kQuietStartMs = 10'000;

bool PreventsWrites(ReasonKind kind) {
  return kind == ReasonKind::kWriter || kind == ReasonKind::kQuorum;
}

}  // namespace

void HealthEvents::Record(const Health& health, uint64_t now_ms) {
  recorded_ms_ = now_ms;
  starting_ = starting_ && !health.missing.empty() && now_ms < started_ms_ + kQuietStartMs;
  if (starting_) return;
  LogResolvedReasons(health);
  LogNewReasons(health, now_ms);
  LogState(health);
}

void HealthEvents::Report(bool is_problem, const std::string& text) {
  log::Write(is_problem ? log::Level::kWarning : log::Level::kInfo, text);
  events_.RecordCluster(cluster_,
                        is_problem ? EventCategory::kFailure : EventCategory::kNotification, text);
}

void HealthEvents::LogNewReasons(const Health& health, uint64_t now_ms) {
  for (const HealthReason& reason : health.reasons) {
    TrackedReason& tracked =
        tracked_.try_emplace({reason.kind, reason.subject}, TrackedReason{now_ms, false, {}})
            .first->second;
    const bool due = reason.kind == ReasonKind::kCopy || now_ms >= tracked.since_ms + kEventDelayMs;
    if (!due || (tracked.logged && tracked.state == reason.state)) continue;
    tracked.logged = true;
    tracked.state = reason.state;
    Report(/*is_problem=*/true, reason.text);
  }
}

void HealthEvents::LogResolvedReasons(const Health& health) {
  for (auto tracked = tracked_.begin(); tracked != tracked_.end();) {
    const ReasonKey& key = tracked->first;
    const auto same = [&key](const HealthReason& reason) {
      return reason.kind == key.first && reason.subject == key.second;
    };
    if (std::ranges::any_of(health.reasons, same)) {
      ++tracked;
      continue;
    }
    if (tracked->second.logged) Report(/*is_problem=*/false, key.second + " is healthy again");
    tracked = tracked_.erase(tracked);
  }
}

void HealthEvents::LogState(const Health& health) {
  bool degraded = false, writes_prevented = false;
  for (const auto& [key, tracked] : tracked_) {
    degraded |= tracked.logged;
    writes_prevented |= tracked.logged && PreventsWrites(key.first);
  }
  if (!degraded && health.degraded()) return;
  const std::string_view state = writes_prevented ? "degraded and not writable"
                                 : degraded       ? "degraded"
                                                  : "ok";
  if (state == logged_state_) return;
  logged_state_ = state;
  Report(degraded, fmt::format("cluster {} is {}", cluster_, state));
}

InstanceEvents::InstanceEvents(EventHistory& events, std::string cluster,
                               const InstanceList& instances, std::string hidden,
                               std::string last_writer)
    : events_(events),
      cluster_(std::move(cluster)),
      instances_(instances),
      hidden_(std::move(hidden)) {
  if (last_writer != hidden_) last_writer_ = std::move(last_writer);
  for (const auto& instance : instances_)
    if (instance->id() != hidden_) seen_[instance->id()] = {};
}

void InstanceEvents::Poll(const std::string& writer) {
  CheckWriter(writer);
  for (const auto& instance : instances_)
    if (instance->id() != hidden_) CheckInstance(*instance);
  std::erase_if(seen_, [this](const auto& entry) {
    const std::string& id = entry.first;
    if (instances_.Find(id) != nullptr) return false;
    events_.RecordInstance(cluster_, id, EventCategory::kDeletion, "DB instance deleted.");
    if (last_writer_ == id) last_writer_.clear();
    return true;
  });
}

void InstanceEvents::ForgetProcesses() {
  for (auto& [id, seen] : seen_) seen.pid = 0;
  last_writer_.clear();
}

void InstanceEvents::CheckInstance(const Instance& instance) {
  Seen& seen = seen_.try_emplace(instance.id(), Seen{.is_new = true}).first->second;
  if (!instance.ready()) return;
  if (seen.is_new)
    events_.RecordInstance(cluster_, instance.id(), EventCategory::kCreation,
                           "DB instance created.");
  else if (seen.pid != 0 && seen.pid != instance.pid())
    events_.RecordInstance(cluster_, instance.id(), EventCategory::kAvailability,
                           "DB instance restarted.");
  seen = {.pid = instance.pid()};
}

void InstanceEvents::CheckWriter(const std::string& writer) {
  if (writer.empty() || writer == hidden_ || writer == last_writer_) return;
  const std::string previous = std::exchange(last_writer_, writer);
  if (previous.empty()) return;
  const std::string message =
      fmt::format("Completed failover to DB instance: {}. The writer was {}.", writer, previous);
  events_.RecordCluster(cluster_, EventCategory::kFailover, message);
  events_.RecordInstance(cluster_, writer, EventCategory::kFailover, message);
}

}  // namespace sixfold::control
