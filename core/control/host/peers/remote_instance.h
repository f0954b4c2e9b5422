// RemoteInstance represents an instance on another host, based on the reports of that host's
// sixfoldd. It copies each report to a status page (core/cluster/topology/instance_status.h) on
// this host, with pid 0, where the local proxy and instances read it.
// While that sixfoldd is unreachable, the instance counts as not running, and only the probes of
// its own port still show its role.
#pragma once

#include <string>

#include "core/control/host/peers/host_watch.h"
#include "core/control/host/supervisor/instance.h"

namespace sixfold::control {

class RemoteInstance final : public Instance {
 public:
  RemoteInstance(const Clock& clock, const ClusterConfig& config, const InstanceConfig& instance,
                 HostWatch& watch, const topology::InstanceProber& prober,
                 HostLinks::Channel& links)
      : Instance(instance),
        clock_(clock),
        host_(config.HostOf(instance)),
        page_path_(config.StatusPage(instance.id)),
        watch_(watch),
        prober_(prober),
        links_(links) {}

  void Poll(uint64_t now_ms) override;
  bool running() const override { return running_; }
  bool unknown() const override { return watch_.report(host_) == nullptr; }
  uint64_t pid() const override { return process_.pid; }
  uint64_t start_time() const override { return process_.start_time; }
  uint64_t restarts() const override { return process_.restarts; }
  uint64_t seen_ms() const override { return watch_.seen_ms(host_); }
  std::optional<CpuTime> cpu_time() const override { return cpu_time_; }
  Call SendRequest(std::string_view request, uint64_t timeout_ms, Call::Done done) override;
  void Kill() override {}
  void Terminate() override {}

 private:
  /// Copies the latest report to the status page on this host.
  void Mirror();

  const Clock& clock_;
  const std::string host_;
  const std::string page_path_;
  HostWatch& watch_;
  const topology::InstanceProber& prober_;
  HostLinks::Channel& links_;
  /// The status page for this host's proxy and instances.
  std::unique_ptr<topology::InstanceStatusWriter> mirror_;
  uint64_t mirrored_ms_ = 0;
  bool running_ = true;  // Assumed until the first report or timeout.
  ProcessReport process_;
  std::optional<CpuTime> cpu_time_;
};

}  // namespace sixfold::control
