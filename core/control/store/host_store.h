// HostStore opens the store of a deployment on this host, together with its keys and its copy.
#pragma once

#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/base/random.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/deployment_keys.h"
#include "core/control/store/lmdb_store.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/store.h"
#include "core/control/store/store_replica.h"

namespace sixfold::control {

class HostStore {
 public:
  /// `first` is the deployment's first cluster. The other arguments must outlive the result. The
  /// caller starts the replica.
  static StatusOr<std::unique_ptr<HostStore>> Open(EventLoop& loop, const Clock& clock,
                                                   const ClusterConfig& first, ControlState& state);

  StoreReplica& replica() { return replica_; }
  DeploymentKeys& keys() { return keys_; }

 private:
  HostStore(EventLoop& loop, const Clock& clock, const ClusterConfig& first, ControlState& state,
            const std::string& keys);

  SystemRandom random_;
  DeploymentKeys keys_;
  LmdbStore lmdb_;
  const std::unique_ptr<Store> etcd_;  // Null on a single host.
  StoreReplica replica_;
};

}  // namespace sixfold::control
