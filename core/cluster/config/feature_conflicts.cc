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
    {Feature::kSeveralHosts, Feature::kPause, "clusters on several hosts do not pause",
     "Use a small `serverless.min_acu` instead"},
};

}  // namespace

std::span<const FeatureConflict> FeatureConflicts() { return kFeatureConflicts; }

FeatureSet FeaturesOf(const ClusterConfig& cluster) {
  FeatureSet features;
  if (cluster.full_copies == 3) features.insert(Feature::kLogOnlyCopies);
  if (!cluster.backup.enabled()) features.insert(Feature::kNoBackup);
  if (cluster.is_multi_host()) features.insert(Feature::kSeveralHosts);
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
