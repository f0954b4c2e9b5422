// Every change of an existing cluster passes through these functions, whether it comes from a
// command, an API, a file or auto scaling, and whether the cluster runs or not. They apply the
// rules that depend only on the specs. SpecEditor adds the checks that need the running processes.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"
#include "core/control/store/spec/host_file.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/spec_merge.h"
#include "core/control/store/spec/stored_spec.h"
#include "core/control/store/store_entry.h"

namespace sixfold::control {

/// Edits a spec, or returns an error to refuse the change. `cluster` is the meaning of the spec
/// before the edit. The function may run several times.
using SpecEdit = std::function<Status(ClusterSpec& spec, const ClusterConfig& cluster)>;

struct EditPermissions {
  /// Allows the removal of the last cluster endpoint or of all instances. A file may also win
  /// conflicts, and remove mounts and the backup.
  bool force = false;
  bool may_remove_writer = false;
  bool overwrite = false;  // A file replaces the spec instead of being merged into it.
};

struct SpecChange {
  SpecEdit edit = nullptr;
  std::optional<ClusterSpec> file = {};  // The spec in a file that is applied.
  /// Set if that file is sixfoldd's own. Its host settings then take effect too.
  std::optional<HostFile> own_file = {};
  std::optional<std::vector<InstanceConfig>> scaled_readers = {};
  EditPermissions permissions = {};
  bool dry_run = false;
  bool swaps_addresses = false;  // Their present cluster gives them up in the same transaction.

  bool needs_store() const { return edit || file || scaled_readers; }
};

struct SpecProposal {
  SpecCatalog::Cluster before;
  DefinedCluster after;
  std::vector<std::string> warnings = {};
  /// A refusal that `force` would lift. It is reported after those that it would not lift.
  Status needs_force = {};
};

/// Returns FailedPrecondition, which says that `action` must wait, if the cluster is growing.
Status CheckNotGrowing(const DefinedCluster& cluster, std::string_view action);

/// Returns the spec as a user would write it: without the readers of auto scaling.
ClusterSpec WithoutScaledReaders(ClusterSpec spec);

/// Returns a configuration file for this host that describes the cluster as it is now.
std::string ExportCluster(const SpecCatalog& specs, const DefinedCluster& cluster);

/// Returns the configuration file of a host whose first cluster has this spec.
SpecValue ExportHostFile(const HostFile& file, const ClusterSpec& spec);

/// Returns the keys in which a file differs from a spec, except those that sixfoldd maintains.
std::vector<SpecDifference> CompareWithFile(const ClusterSpec& spec, const ClusterSpec& file);

/// Returns the validated result of a change to the spec that this host last read.
StatusOr<SpecProposal> ProposeChange(const SpecCatalog& specs, const std::string& id,
                                     const SpecChange& change);

/// Adds a proposal to a transaction. Returns Aborted if its spec has changed in the meantime.
Status StoreProposal(const SpecCatalog& specs, const SpecProposal& proposal, const Clock& clock,
                     StoreTransaction& transaction);

/// Gives all other clusters the hosts of `first`, the deployment's first cluster, and records which
/// hosts have left.
Status ShareHosts(const SpecCatalog& specs, const ClusterConfig& first, const Clock& clock,
                  StoreTransaction& transaction);

}  // namespace sixfold::control
