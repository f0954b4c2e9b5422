// Derives the spec of a new cluster from that of its source.
#pragma once

#include <functional>

#include "core/control/fleet/lifecycle/address_assignment.h"
#include "core/control/fleet/lifecycle/cluster_record.h"
#include "core/control/store/spec/cluster_patch.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

/// A new cluster without instances begins with this one, which is removed once it has opened the
/// volume. The volume then has its master account, which every snapshot and clone must contain.
inline constexpr char kBootstrapInstance[] = "sixfold_bootstrap";

/// Describes how a new cluster differs from its source.
struct ClusterOverrides {
  /// If false, only the AZs, the mounts, the backup, the settings and the master account are
  /// inherited. The cluster then has no instances, and one endpoint each for its writer and
  /// readers.
  bool inherit_all = true;
  bool has_data = false;                        // True for a restore or a clone.
  ClusterPatch patch = ClusterPatch::object();  // It has been checked, and has no password.
};

using AssignEndpoints = std::function<StatusOr<AssignedAddresses>(const AddressRequest& request)>;

/// Returns the spec of the cluster that `record` describes. HostFile::Define() validates it.
StatusOr<StoredSpec> DefineCluster(const ClusterRecord& record, const DefinedCluster& source,
                                   const ClusterOverrides& overrides,
                                   const AssignEndpoints& assign);

}  // namespace sixfold::control
