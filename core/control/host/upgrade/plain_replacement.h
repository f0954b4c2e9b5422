// PlainReplacement replaces a process that can be stopped at any time. Remote instances use the
// read servers of the other AZs meanwhile. The backup and the replicator continue from the
// positions that they have stored.
#pragma once

#include <sys/socket.h>

#include "core/cluster/topology/unix_socket.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/host/upgrade/replacement.h"

namespace sixfold::control {

class PlainReplacement final : public Replacement {
 public:
  using Replacement::Replacement;

 private:
  bool HasStarted(uint64_t, uint64_t now_ms) override {
    if (process_.kind ==
        ProcessKind::kReadServer) {  // It listens only once it can read the volume.
      const std::string socket = context_.config.ReadServerSocket(process_.subject);
      return topology::ConnectUnix(socket, SOCK_STREAM).ok();
    }
    if (process_.kind == ProcessKind::kReplicator)
      return context_.supervisor.replicator().status().has_value();
    // The backup has no control socket, so it counts as started once it has run for a moment.
    constexpr uint64_t kProbationMs = 500;
    started_ms_ = started_ms_.value_or(now_ms);
    return now_ms - *started_ms_ >= kProbationMs;
  }

  std::optional<uint64_t> started_ms_;
};

}  // namespace sixfold::control
