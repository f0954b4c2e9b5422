#include "core/cluster/config/feature_conflicts.h"

namespace sixfold {
namespace {

constexpr FeatureConflict kFeatureConflicts[] = {
    {Feature::kGlobalMember, Feature::kBacktrack,
     "a member of a global database cannot be backtracked", "Restore it to a point in time"},
    {Feature::kLogOnlyCopies, Feature::kNoBackup,
     "log-only copies need a backup, because the loss of an AZ and one disk can leave a single "
     "full copy",
     "Set `backup.url`"},
    {Feature::kGlobalMember, Feature::kPause,
     "a member of a global database does not pause, because the other regions depend on it",
     "Use a small `serverless.min_acu` instead"},
    {Feature::kExternalSource, Feature::kPause,
     "a cluster that replicates from an external source does not pause, because it would fall "
     "behind",
     "Run `STOP REPLICA`"},
    {Feature::kBinaryLog, Feature::kBacktrack,
     "a cluster cannot be backtracked while the binary log is on, because its replicas cannot "
     "follow",
     "Set the parameter `binlog_format` to OFF and restart the writer, or restore to a new "
     "cluster"},
    {Feature::kBlueGreen, Feature::kExternalSource,
     "a cluster that replicates from an external source cannot be in a blue/green deployment, "
     "because a cluster has only one source",
     "Run `STOP REPLICA` and `RESET REPLICA ALL`"},
    {Feature::kBlueGreen, Feature::kGlobalMember,
     "a member of a global database cannot be in a blue/green deployment, because the other "
     "regions would not follow a switchover",
     "Remove it from the global database first"},
    {Feature::kBlueGreen, Feature::kMultipleWriters,
     "a cluster with several writers cannot be in a blue/green deployment, because a switchover "
     "pauses only one of them",
     "Set `engine_mode` to `provisioned` first"},
};

}  // namespace

std::span<const FeatureConflict> FeatureConflicts() { return kFeatureConflicts; }

FeatureSet FeaturesOf(const ClusterConfig& cluster) {
  FeatureSet features;
  if (cluster.full_copies == 3) features.insert(Feature::kLogOnlyCopies);
  if (!cluster.backup.enabled()) features.insert(Feature::kNoBackup);
  if (cluster.engine_mode == EngineMode::kMultimaster) features.insert(Feature::kMultipleWriters);
  return features;
}

Status CheckCompatible(const FeatureSet& in_use, Feature wanted) {
  for (const FeatureConflict& conflict : kFeatureConflicts) {
    if ((conflict.one == wanted && in_use.contains(conflict.other)) ||
        (conflict.other == wanted && in_use.contains(conflict.one)))
      return FailedPrecondition("{}. {}", conflict.reason, conflict.remedy);
  }
  return OkStatus();
}

}  // namespace sixfold
