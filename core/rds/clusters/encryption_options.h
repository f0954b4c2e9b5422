// Maps the parameters StorageEncrypted and KmsKeyId to the `encryption` section of a cluster.
//
// Without KmsKeyId, a new cluster inherits the master key of its source. If the source has none, it
// gets the default key that sixfoldd generates. A key in a file or in Vault has no KmsKeyId.
#pragma once

#include "core/rds/clusters/db_cluster.h"
#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

/// Adds the key that the request names to the configuration of a cluster created from `source`.
/// Throws InvalidParameterCombination if StorageEncrypted cannot be honored.
void ParseEncryptionOptions(const Parameters& parameters, const DbCluster& source, Json* config);

/// Gives a new member of an encrypted global cluster the default key, unless it has another one.
/// Throws InvalidParameterCombination if StorageEncrypted is false.
void EncryptGlobalMember(const Parameters& parameters, const DbCluster& source, Json* config);

/// Returns the section `encryption` for the default key. Throws InvalidParameterCombination if the
/// deployment of `source` has none.
Json DefaultEncryption(const DbCluster& source);

/// Throws InvalidParameterCombination unless PerformanceInsightsKMSKeyId is absent or names the key
/// that encrypts the load history, which is that of the cluster.
void CheckInsightsKey(const Parameters& parameters, const DbCluster& cluster);

/// Throws InvalidParameterCombination if a request for an instance contradicts its cluster.
void CheckInstanceEncryption(const Parameters& parameters, const DbCluster& cluster);

}  // namespace sixfold::rds
