#include "core/control/host/peers/host_watch.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/cluster/messages/peer_commands.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kReportIntervalMs = 100;
constexpr uint64_t kReportIntervalPerHostMs = 25;
constexpr uint64_t kMaxReportIntervalMs = 1'000;

bool ReportsWriter(const HostReport* report) {
  return report != nullptr && std::ranges::any_of(report->instances, [](const auto& entry) {
           return entry.second.page && entry.second.page->role == topology::InstanceRole::kWriter;
         });
}

}  // namespace

HostWatch::HostWatch(const Clock& clock, const ClusterConfig& config, HostLinks::Channel& links)
    : clock_(clock), config_(config), links_(links) {
  SyncHosts();
}

void HostWatch::SyncHosts() {
  std::erase_if(hosts_, [this](const auto& entry) { return !config_.FindHost(entry.first); });
  for (const HostConfig& host : config_.hosts)
    if (host.name != config_.this_host && !hosts_.contains(host.name))
      hosts_[host.name].received_ms = clock_.MonotonicMillis();
}

uint64_t HostWatch::IntervalMs(const std::string& name, bool watches_instances) const {
  const HostReport* const last = report(name);
  const auto runs_there = [&](const auto& instance) { return config_.HostOf(instance) == name; };
  if (ReportsWriter(last) ||
      (watches_instances && std::ranges::any_of(config_.instances, runs_there)))
    return kReportIntervalMs;
  return std::max(kReportIntervalMs,
                  std::min({kReportIntervalPerHostMs * hosts_.size(), kMaxReportIntervalMs,
                            config_.settings.host_timeout_ms / 4}));
}

void HostWatch::Poll(bool is_leader) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  const bool writer_is_late = std::ranges::any_of(hosts_, [&](const auto& entry) {
    return now_ms - entry.second.received_ms > 2 * kReportIntervalMs &&
           ReportsWriter(report(entry.first));
  });
  for (auto& [name, host] : hosts_)
    if (!host.call.active() &&
        now_ms - host.sent_ms >= IntervalMs(name, is_leader || writer_is_late))
      SendRequest(name, host);
}

void HostWatch::SendRequest(const std::string& name, Host& host) {
  const uint64_t sent_ms = host.sent_ms = clock_.MonotonicMillis();
  host.call = links_.SendRequest(
      name, "sixfoldd", EncodeCommand(messages::ReportCommand{}), config_.settings.host_timeout_ms,
      [this, &name, &host, sent_ms](StatusOr<std::string> reply) {
        if (!reply.ok()) return;
        auto report = ParseHostReport(*reply);
        if (!report.ok())
          return log::Warning("ignoring an invalid reply from host {}: {}", name,
                              MessageOf(report.status()));
        host.last = std::move(*report);
        host.seen_ms = sent_ms;
        host.received_ms = clock_.MonotonicMillis();
      });
}

bool HostWatch::unreachable(const std::string& name) const {
  const auto host = hosts_.find(name);
  return host == hosts_.end() ||
         clock_.MonotonicMillis() - host->second.received_ms > config_.settings.host_timeout_ms;
}

const HostReport* HostWatch::report(const std::string& name) const {
  if (unreachable(name)) return nullptr;
  const Host& host = hosts_.at(name);
  return host.last ? &*host.last : nullptr;
}

uint64_t HostWatch::seen_ms(const std::string& name) const {
  const auto host = hosts_.find(name);
  return host == hosts_.end() ? 0 : host->second.seen_ms;
}

}  // namespace sixfold::control
