// An instance of another host, as that host's sixfoldd reports it. What it reports is put into a
// status page on this host (process 0), where the proxy and the instances look for it. While that
// host is silent the instance counts as ended: nothing can be asked of it. (A writer that readers
// still hear of is given time: Election. Should one write on, its successor's epoch ends that.)
#pragma once

#include <string>

#include "core/control/hosts/host_watch.h"
#include "core/control/supervisor/instance.h"

namespace sixfold::control {

class RemoteInstance final : public Instance {
 public:
  RemoteInstance(const Clock& clock, const ClusterConfig& config, const InstanceConfig& instance,
                 HostWatch& watch, HostLinks& links)
      : Instance(instance),
        clock_(clock),
        host_(config.HostOf(instance)),
        page_path_(config.StatusPage(instance.id)),
        watch_(watch),
        links_(links) {}

  void Poll(uint64_t now_ms) override;
  bool running() const override { return running_; }
  bool unknown() const override { return watch_.report(host_) == nullptr; }
  uint64_t pid() const override { return process_.pid; }
  uint64_t start_time() const override { return process_.start_time; }
  uint64_t restarts() const override { return process_.restarts; }
  uint64_t seen_ms() const override { return watch_.seen_ms(host_); }
  std::optional<ProcessorTime> processor_time() const override { return processor_time_; }
  Call Ask(std::string_view request, uint64_t timeout_ms, Call::Done done) override;
  void Kill() override {}
  void Terminate() override {}

 private:
  void Mirror();

  const Clock& clock_;
  const std::string host_;
  const std::string page_path_;
  HostWatch& watch_;
  HostLinks& links_;
  std::unique_ptr<topology::InstanceStatusWriter> mirror_;  // for this host's proxy and instances
  uint64_t mirrored_ms_ = 0;
  bool running_ = true;  // until something else is known
  ProcessReport process_;
  std::optional<ProcessorTime> processor_time_;
};

}  // namespace sixfold::control
