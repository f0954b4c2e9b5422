// An instance of this host: its process, its status page, and whether it hangs.
//
// A hang is seen in two ways: sessions want a worker and no worker made progress for hang_after_ms
// (the page), or the control socket did not answer a fresh connection for that long (the probe; a
// stopped process has nobody busy). A process that computes meanwhile does not hang: a long
// statement is no reason for a failover. A moment in which sixfoldd itself did not run counts for
// nobody.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/control/supervisor/instance.h"
#include "core/control/supervisor/supervised.h"

namespace sixfold::control {

class LocalInstance final : public Instance {
 public:
  LocalInstance(EventLoop& loop, const Clock& clock, ControlState& state,
                const ClusterConfig& config, const InstanceConfig& instance,
                std::function<ProcessSpec()> make_spec, std::function<void()> ended);

  /// Reads the page and judges. `now_ms` - the last poll's above a limit: sixfoldd slept, hangs
  /// start over.
  void Poll(uint64_t now_ms) override;
  bool running() const override { return process_.running(); }
  bool unknown() const override { return false; }
  uint64_t pid() const override { return process_.identity().pid; }
  uint64_t start_time() const override { return process_.identity().start_time; }
  uint64_t restarts() const override { return process_.restarts(); }
  uint64_t seen_ms() const override { return polled_ms_; }
  std::optional<ProcessorTime> processor_time() const override;
  Call Ask(std::string_view request, uint64_t timeout_ms, Call::Done done) override;
  void Kill() override { process_.Kill(); }
  void Terminate() override { process_.Terminate(); }

  /// The process `pid` knows what the YAML says of its parameters (InstanceParameters).
  void NoteConfigured(uint64_t pid, std::string configuration, std::vector<std::string> pending);
  bool IsConfigured(const std::string& configuration) const {
    return configuration_ == configuration;
  }

  Supervised& process() { return process_; }
  const Supervised& process() const { return process_; }

 private:
  void JudgeProgress(uint64_t now_ms, uint64_t asleep_ms);
  void Probe(uint64_t now_ms);
  void NoteQuorum(bool without_quorum);
  /// A thread of it wants the processor right now: it starves, as on an overloaded host, or
  /// computes.
  bool Runnable() const;
  uint64_t CpuMillis() const;  // user and system time of the process so far
  bool UsedProcessor(uint64_t since_cpu_ms, uint64_t elapsed_ms) const;

  EventLoop& loop_;
  const ClusterConfig& config_;
  Supervised process_;
  std::string configuration_;  // as the process was told last; empty: not yet
  topology::InstanceStatusReader reader_;
  uint64_t polled_ms_ = 0;
  uint64_t progress_ = 0;
  std::optional<uint64_t> progressed_cpu_ms_;  // processor time used when progress stopped
  uint64_t progressed_ms_ = 0;                 // when progress last changed or nobody was busy
  bool probe_failed_ = false;
  uint64_t probed_ms_ = 0;
  uint64_t quorum_seen_ms_ = 0;  // when it last had a write quorum, or was a reader
  uint64_t quorum_lsn_ = 0;      // its durable LSN at the last probe
  topology::PendingCall probe_;
};

}  // namespace sixfold::control
