// ReadServerReplacement replaces the read server of one storage node. Remote instances use the read
// servers of the other AZs meanwhile.
#pragma once

#include <sys/socket.h>

#include "core/cluster/topology/unix_socket.h"
#include "core/control/supervisor/supervisor.h"
#include "core/control/upgrade/replacement.h"

namespace sixfold::control {

class ReadServerReplacement final : public Replacement {
 public:
  using Replacement::Replacement;

 private:
  StatusOr<uint64_t> StopOldProcess() override {
    child()->ExpectExit();
    child()->Terminate();
    return 0;
  }
  /// A read server listens only once it can read the volume.
  bool HasStarted(uint64_t, uint64_t) override {
    const std::string node = process_.name.substr(ReadServerProcesses::ProcessName("").size());
    return topology::ConnectUnix(context_.config.ReadServerSocket(node), SOCK_STREAM).ok();
  }
};

}  // namespace sixfold::control
