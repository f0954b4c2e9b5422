// InstanceReplacement replaces the process of one instance. The old process hands its sessions to
// the proxy, which passes them to the new one. The writer keeps its role: the election is told
// beforehand, and promotes the new process instead of a reader.
//
// An instance is stopped only while the cluster has a writer and this host's instances are ready. A
// faulty program therefore takes down at most one of them.
#pragma once

#include <memory>

#include "core/control/host/supervisor/call.h"
#include "core/control/host/upgrade/replacement.h"

namespace sixfold::control {

class Instance;

class InstanceReplacement final : public Replacement {
 public:
  InstanceReplacement(const ReplacementContext& context, UpgradedProcess process)
      : Replacement(context, std::move(process)) {}

 private:
  std::string Prerequisite(uint64_t now_ms) override;
  StatusOr<uint64_t> StopOldProcess() override;
  bool HasStarted(uint64_t pid, uint64_t now_ms) override;
  bool HasCaughtUp(uint64_t now_ms) override;

  Instance& instance() const;
  /// Asks the election to keep the instance as the writer. Returns true once it has agreed.
  bool ReserveWriterRole(uint64_t now_ms);
  void OnOldProcessReply(const StatusOr<std::string>& reply);

  /// The election's answer. It outlives the step if the request is still open.
  std::shared_ptr<std::optional<Status>> reservation_;
  uint64_t next_reservation_ms_ = 0;
  Call request_;
};

}  // namespace sixfold::control
