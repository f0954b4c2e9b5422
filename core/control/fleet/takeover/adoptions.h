// Adoptions starts the intact copies of a run-time cluster after the store has been lost, from the
// spec on their mounts (store/spec/mount_specs.h).
//
// Invariants
// 1. It needs a write quorum of one volume's copies, none of which is in use.
// 2. The cluster enters the store as `stopped`. No step of a creation runs, so nothing formats a
//    copy, and a failure removes nothing.
// 3. The backup and the side effects stay off until the operator confirms that the original cluster
//    is gone. The disks may be duplicates of those of a running cluster.
//
// All methods run on the event loop's thread.
#pragma once

#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/fleet/takeover/copy_search.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/store_entry.h"

namespace sixfold::control {

struct AdoptRequest {
  std::string id;               // The cluster's last ID, or its storage ID.
  bool confirm = false;         // The original is gone. This also applies to an adopted cluster.
  bool without_quorum = false;  // Start fewer than four copies, so that `declare-lost` can be used.
};

class Adoptions {
 public:
  /// The arguments must outlive the object. `peers` are those of the deployment.
  Adoptions(ClusterLifecycle& lifecycle, PeerHosts& peers);

  /// `done` receives the operation that starts the cluster.
  void Adopt(const AdoptRequest& request, const ClusterLifecycle::Started& done);
  void AnswerPeer(const Call::Done& answer);

 private:
  void SearchAllHosts(const CopiesFound& done);
  Status AddCluster(const AdoptRequest& request, std::vector<FoundMount> mounts,
                    StoreTransaction& transaction) const;
  void Confirm(const std::string& id, const StatusCallback& done);

  ClusterLifecycle& lifecycle_;
  RuntimeClusters& clusters_;
  PeerHosts& peers_;
  BlockingCalls searches_{clusters_.loop()};
};

}  // namespace sixfold::control
