// One DB instance as sixfoldd sees it: does its process run, what does it say of itself, does it
// hang. On this host (LocalInstance) that is looked at; of another host's (RemoteInstance) its
// sixfoldd tells.
#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>
#include <vector>

#include "core/config/cluster_config.h"
#include "core/control/supervisor/call.h"
#include "core/topology/instance_status.h"
#include "core/topology/topology.h"

namespace sixfold::control {

struct ProcessorTime {
  uint64_t used_ms = 0;     // by the process so far
  uint64_t processors = 0;  // of its host
};

class Instance {
 public:
  explicit Instance(InstanceConfig config) : instance_(std::move(config)) {}
  virtual ~Instance() = default;

  /// Looks again.
  virtual void Poll(uint64_t now_ms) = 0;
  virtual bool running() const = 0;
  /// Nothing is known of it: its host's sixfoldd is silent.
  virtual bool unknown() const = 0;
  virtual uint64_t pid() const = 0;
  virtual uint64_t start_time() const = 0;
  virtual uint64_t restarts() const = 0;
  /// What is known was true at this moment or later (monotonic).
  virtual uint64_t seen_ms() const = 0;
  /// As of seen_ms(); nothing: it is not known.
  virtual std::optional<ProcessorTime> processor_time() const { return std::nullopt; }
  /// One request to its control socket.
  virtual Call Ask(std::string_view request, uint64_t timeout_ms, Call::Done done) = 0;
  /// Asks it to get ready to end: answered when nobody would lose anything, or after `patience_ms`.
  Call Drain(uint64_t patience_ms, Call::Done done) {
    constexpr uint64_t kAnswerMs = 1'000;
    return Ask(fmt::format(R"({{"cmd":"drain","patience_ms":{}}})", patience_ms),
               patience_ms + kAnswerMs, std::move(done));
  }
  /// Ends the process, the hard way or politely; it is started again. An instance of another host
  /// is left to its own sixfoldd.
  virtual void Kill() = 0;
  virtual void Terminate() = 0;

  const InstanceConfig& config() const { return instance_; }
  /// The AZ whose copies its next process will read.
  void SetAz(const std::string& az) { instance_.az = az; }
  void SetTier(uint32_t tier) { instance_.tier = tier; }
  const std::string& id() const { return instance_.id; }
  /// The page of the running process; nothing while it has not published one.
  const std::optional<topology::InstanceStatus>& page() const { return page_; }
  bool ready() const { return page_ && page_->state == topology::InstanceState::kReady && !hung_; }
  bool writer() const { return page_ && page_->role == topology::InstanceRole::kWriter; }
  bool fenced() const { return page_ && page_->state == topology::InstanceState::kFenced; }
  bool hung() const { return hung_; }
  /// Returns for how long this writer has reported that it lacks a write quorum; 0 if it has one.
  uint64_t without_quorum_ms() const { return without_quorum_ms_; }
  /// Returns true if the global variable `super_read_only` is on, so that no account can write.
  bool super_read_only() const { return super_read_only_; }
  /// Parameters, "class" and "az", that the YAML has changed and its next start will bring.
  const std::vector<std::string>& pending_reboot() const { return pending_reboot_; }
  topology::MemberState member_state() const {
    if (ready()) return topology::MemberState::kUp;
    if (page_ && page_->state == topology::InstanceState::kDraining && !hung_)
      return topology::MemberState::kDraining;
    return topology::MemberState::kDown;
  }

 protected:
  InstanceConfig instance_;
  std::optional<topology::InstanceStatus> page_;
  bool hung_ = false;
  uint64_t without_quorum_ms_ = 0;
  bool super_read_only_ = false;
  std::vector<std::string> pending_reboot_;
};

}  // namespace sixfold::control
