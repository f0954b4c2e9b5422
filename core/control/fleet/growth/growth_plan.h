// Turns a deployment on one host into one on three hosts whose parts have yet to move.
//
// Each spec and the configuration file get their final form at once. StoredSpec::growth keeps the
// AZs and the instances on the first host until GrowthTask moves them. `sixfoldctl init` writes
// GrowthFile() and then the new configuration file. The next sixfoldd that finds both converts the
// specs in the local store, from which it then fills etcd as it would after a loss.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"
#include "core/control/store/spec/host_file.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/stored_spec.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {

/// Holds the choices of the operator.
struct GrowthRequest {
  SpecValue hosts;  // The entries of the list `hosts`: one for each AZ, and this host first.
  std::vector<std::string> mounts;  // Those of each of the other two hosts.
  std::string backup;               // A new backup location, or an empty string.
};

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(GrowthRequest, hosts, mounts, backup)

/// Returns the file that tells a starting sixfoldd of a growth that its store does not show yet. It
/// holds the GrowthRequest on the first host, and the first cluster's Growth on a host that joins.
inline std::string GrowthFile(const ClusterConfig& first) {
  return first.data_dir + "/growth.json";
}

/// Returns the new spec of each cluster by its ID, or the reason why the deployment cannot grow.
/// `specs` must be those of a single host.
StatusOr<std::map<std::string, StoredSpec>> PlanGrowth(const SpecCatalog& specs,
                                                       const GrowthRequest& request,
                                                       std::vector<std::string>* warnings);

/// Stores the result of PlanGrowth() if `file` is the first one with hosts and GrowthFile() exists.
/// Call it before the store is opened. It blocks on the disk, and can be repeated after a crash.
Status BeginRequestedGrowth(EventLoop& loop, const Clock& clock, const HostFile& file,
                            ControlState& state);

}  // namespace sixfold::control
