// The commands of the control socket of the proxy, other than StatusCommand and ReloadCommand.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/messages/command.h"

namespace sixfold::messages {

/// Stops accepting clients before a pause. It is refused while the proxy is serving a client.
struct HoldCommand {
  static constexpr char kCommand[] = "hold";
};

/// Undoes HoldCommand.
struct ReleaseCommand {
  static constexpr char kCommand[] = "release";
};

struct ProxyEndpointStatus {
  std::string name;
  std::string address;
  std::vector<std::string> targets;
  uint64_t accepted = 0;
  uint64_t handed_over = 0;
  uint64_t relayed = 0;
  uint64_t returned = 0;
  uint64_t relays = 0;
  uint64_t waiting = 0;
  uint64_t denied = 0;
  uint64_t failed = 0;
};
JSON_STRUCT(ProxyEndpointStatus) {
  JSON_OPTIONAL(name, address, targets, accepted, handed_over, relayed, returned, relays, waiting,
                denied, failed);
}

/// Answers StatusCommand.
struct ProxyStatus {
  uint64_t pid = 0;
  uint64_t epoch = 0;
  std::vector<ProxyEndpointStatus> endpoints;
};
JSON_STRUCT(ProxyStatus) { JSON_LENIENT(pid, epoch, endpoints); }

}  // namespace sixfold::messages
