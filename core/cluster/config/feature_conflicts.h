// Lists the features that exclude each other. The validation of a configuration and the errors of
// the commands use this table, and a test compares it with docs/reference/limitations.md.
#pragma once

#include <set>

#include "core/cluster/config/cluster_config.h"

namespace sixfold {

enum class Feature {
  kAuthPlugin,
  kBacktrack,
  kBinaryLog,
  kBlueGreen,
  kDataApi,
  kExternalSource,
  kGlobalMember,
  kIamAuthentication,
  kLogExports,
  kLogOnlyCopies,
  kMigration,
  kMultipleWriters,
  kNoBackup,
  kPause,
  kPerformanceInsights,
  kPostgresql,
  kRelayedEndpoints,
  kServerless,
  kSnapshotExport,
  kTableRestore,
  kTableSizes,
  kWriteForwarding,
};

using FeatureSet = std::set<Feature>;

/// Returns the features that a configuration uses, even if they take effect only after a restart.
FeatureSet FeaturesOf(const ClusterConfig& cluster);

/// Returns FailedPrecondition, with the reason and the remedy, if `wanted` excludes a feature in
/// use.
Status CheckCompatible(const FeatureSet& in_use, Feature wanted);

/// Returns an error as CheckCompatible() does if the engine lacks the feature.
Status CheckEngineHas(const EngineTraits& engine, Feature wanted);

/// Returns an error as CheckCompatible() does if a configuration has features that exclude each
/// other, or one that its engine lacks.
Status CheckConfiguredFeatures(const ClusterConfig& cluster);

}  // namespace sixfold
