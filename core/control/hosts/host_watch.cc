#include "core/control/hosts/host_watch.h"

#include "core/base/log.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kReportIntervalMs = 100;

}  // namespace

HostWatch::HostWatch(const Clock& clock, const ClusterConfig& config, HostLinks& links)
    : clock_(clock), config_(config), links_(links) {
  const uint64_t now_ms = clock.MonotonicMillis();
  for (const HostConfig& host : config.hosts)
    if (host.name != config.this_host) hosts_[host.name].received_ms = now_ms;
}

void HostWatch::Poll() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (auto& [name, host] : hosts_)
    if (!host.call.active() && now_ms - host.sent_ms >= kReportIntervalMs) SendRequest(name, host);
}

void HostWatch::SendRequest(const std::string& name, Host& host) {
  const uint64_t sent_ms = host.sent_ms = clock_.MonotonicMillis();
  host.call =
      links_.SendRequest(name, "sixfoldd", R"({"cmd":"report"})", config_.settings.host_timeout_ms,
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
  return clock_.MonotonicMillis() - hosts_.at(name).received_ms > config_.settings.host_timeout_ms;
}

const HostReport* HostWatch::report(const std::string& name) const {
  const Host& host = hosts_.at(name);
  return host.last && !unreachable(name) ? &*host.last : nullptr;
}

}  // namespace sixfold::control
