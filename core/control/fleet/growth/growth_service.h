// GrowthService answers the requests with which `sixfoldctl init` grows a deployment from one host
// to three, and starts the operation that moves its clusters. All methods run on the event loop's
// thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/control/fleet/growth/growth_plan.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/store/operations/operation_record.h"
#include "core/control/store/operations/operations.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

struct GrowthProposal {
  std::string configuration;  // The contents of the new configuration file.
  std::vector<std::string> warnings;
};

class GrowthService {
 public:
  /// The arguments must outlive the object. `operations` and `peers` are those of the deployment.
  GrowthService(RuntimeClusters& clusters, Operations& operations, PeerHosts& peers);

  /// Checks that every cluster can grow, and changes nothing. `host_settings` has the sections
  /// `tls` and `etcd` for the new file.
  StatusOr<GrowthProposal> Propose(const GrowthRequest& request,
                                   const SpecValue& host_settings) const;

  /// Returns the operation. If this sixfoldd was started before the new file was written, it
  /// restarts and returns nothing. Returns FailedPrecondition if no growth has been prepared.
  StatusOr<std::optional<OperationRecord>> Start();

 private:
  Status CheckClustersAreIdle() const;

  RuntimeClusters& clusters_;
  Operations& operations_;
};

}  // namespace sixfold::control
