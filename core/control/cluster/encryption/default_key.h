// The default key is the master key of the run-time clusters that ask for encryption without naming
// a key, like the AWS managed key of RDS. It is a key file that is generated at its first use.
//
// The file <data_dir>/control/default-key-used records that use. Clusters and backups may need the
// key from then on, so it is never generated again: putting the original file back would destroy
// the second key.
#pragma once

#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Returns the path of the default key: keys/default.key in the directory of `config_file`. Returns
/// an empty string for a multi-host cluster, because each host would generate another key.
std::string DefaultKeyFile(const std::string& config_file, const ClusterConfig& first);

/// Generates the key file that the new `cluster` names, unless it exists. Returns InvalidArgument,
/// and generates nothing, if a directory of the cluster cannot be encrypted, or if the key has been
/// used and is missing. It blocks on the disks.
Status PrepareDefaultKey(const ClusterConfig& first, const ClusterConfig& cluster);

}  // namespace sixfold::control
