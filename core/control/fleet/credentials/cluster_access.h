// ClusterAccessPublisher keeps the file run/access.json of one cluster up to date
// (core/cluster/topology/access_files.h). All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/base/runtime/event_loop.h"
#include "core/cluster/topology/access_files.h"

namespace sixfold::control {

class EndpointSockets;

class ClusterAccessPublisher {
 public:
  /// The references must outlive the object. `keys_file` is the path of the published access keys.
  ClusterAccessPublisher(EventLoop& loop, const ClusterConfig& config,
                         const EndpointSockets& sockets, std::string keys_file)
      : loop_(loop), config_(config), sockets_(sockets), keys_file_(std::move(keys_file)) {}

  /// Writes the file if the configuration has changed it. If that fails, removes the file, which
  /// disables IAM authentication and the Data API, and tries again every second.
  Status Publish();

 private:
  EventLoop& loop_;
  const ClusterConfig& config_;
  const EndpointSockets& sockets_;
  const std::string keys_file_;
  std::optional<topology::ClusterAccess> published_;
  EventLoop::Watch retry_;
};

}  // namespace sixfold::control
