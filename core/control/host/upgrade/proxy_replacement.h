// ProxyReplacement replaces the proxy. The new process starts first and accepts clients on the same
// sockets, so no connection is refused or delayed. Once it answers, the old process is told to
// retire: it stops accepting, and exits when the connections that it relays have ended. If the new
// process fails, the old one continues to serve.
#pragma once

#include "core/control/host/supervisor/call.h"
#include "core/control/host/upgrade/replacement.h"

namespace sixfold::control {

class ProxyReplacement final : public Replacement {
 public:
  ProxyReplacement(const ReplacementContext& context, UpgradedProcess process)
      : Replacement(context, std::move(process)) {}

 private:
  StatusOr<uint64_t> StopOldProcess() override;
  bool HasStarted(uint64_t pid, uint64_t now_ms) override;

  uint64_t answering_pid_ = 0;  // The process that last answered on the control socket.
  Call probe_;
};

}  // namespace sixfold::control
