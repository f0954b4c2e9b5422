// ReadServerProcess combines the parts of sixfold-read-server: a reader on the memory maps of one
// storage node, the ReadService, the SQL engine for pushed-down scans, and the listeners.
//
// It listens only once the node's storage daemon serves a copy. Until then, instances are refused
// at once and use another AZ.
#pragma once

#include <memory>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "storage/client/volume_reader.h"
#include "storage/remote/server/read_listener.h"

namespace sixfold::storage::remote {

class ReadServerProcess {
 public:
  /// `cluster` must outlive the object.
  ReadServerProcess(const ClusterConfig& cluster, StorageNodeConfig node)
      : cluster_(cluster), node_(std::move(node)) {}

  /// Serves until the process receives SIGTERM or SIGINT. Returns an error if it cannot listen.
  Status Run();

 private:
  /// Opens the volume and starts to listen, or schedules another attempt.
  void TryToStart();
  Status Listen();
  ReadServiceOptions ServiceOptions();
  StatusOr<std::string> Evaluate(const EvaluateRequest& request);

  const ClusterConfig& cluster_;
  const StorageNodeConfig node_;
  SystemClock clock_;
  EventLoop loop_;
  EventLoop::Watch timer_;
  Status result_;
  bool has_waited_ = false;
  std::unique_ptr<TlsIdentity> tls_;
  std::unique_ptr<MappedVolumeReader> reader_;
  std::unique_ptr<ReadService> service_;
  std::vector<std::unique_ptr<ReadListener>> listeners_;
};

}  // namespace sixfold::storage::remote
