#include "core/cluster/config/feature_conflicts.h"

#include <string_view>

namespace sixfold {
namespace {

struct FeatureConflict {
  Feature one;
  Feature other;
  std::string_view reason;
  std::string_view remedy;
};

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
    {Feature::kPostgresql, Feature::kBacktrack, "a PostgreSQL cluster cannot be backtracked",
     "Set `backtrack_window_s` to 0, and restore to a point in time instead"},
    {Feature::kPostgresql, Feature::kServerless,
     "a PostgreSQL cluster cannot be serverless, and does not pause",
     "Remove `serverless`, and use a provisioned instance class"},
    {Feature::kPostgresql, Feature::kGlobalMember,
     "a PostgreSQL cluster cannot be a member of a global database",
     "Keep its backup in another region, or use logical replication"},
    {Feature::kPostgresql, Feature::kBlueGreen,
     "a PostgreSQL cluster cannot be in a blue/green deployment", "Test the change on a clone"},
    {Feature::kPostgresql, Feature::kMultipleWriters,
     "a PostgreSQL cluster cannot have several writers", "Remove `engine_mode`"},
    {Feature::kPostgresql, Feature::kWriteForwarding,
     "a PostgreSQL cluster has no write forwarding",
     "Turn it off, and connect to the cluster endpoint"},
    {Feature::kPostgresql, Feature::kRelayedEndpoints,
     "an endpoint of a PostgreSQL cluster cannot have `handoff: false`, because its clients could "
     "not use TLS",
     "Remove that key"},
    {Feature::kPostgresql, Feature::kAuthPlugin,
     "a PostgreSQL cluster has no authentication plugins", "Remove `master_auth_plugin`"},
    {Feature::kPostgresql, Feature::kIamAuthentication,
     "a PostgreSQL cluster has no IAM authentication", "Turn it off, and use passwords"},
    {Feature::kPostgresql, Feature::kDataApi,
     "a PostgreSQL cluster has no Data API and no query editor",
     "Connect with `sixfoldctl sql` or a driver"},
    {Feature::kPostgresql, Feature::kLogExports,
     "a PostgreSQL cluster cannot export its logs to CloudWatch",
     "Remove `cloudwatch.logs`, and read the logs with `sixfoldctl log`"},
    {Feature::kPostgresql, Feature::kPerformanceInsights,
     "a PostgreSQL cluster has no Performance Insights",
     "Query `pg_stat_activity`, or use the extension `pg_stat_statements`"},
    {Feature::kPostgresql, Feature::kTableSizes,
     "Sixfold cannot list the tables of a PostgreSQL cluster", "Query `pg_total_relation_size()`"},
    {Feature::kPostgresql, Feature::kMigration,
     "`sixfoldctl migration` does not work with a PostgreSQL cluster",
     "Use `pg_dump` or logical replication"},
    {Feature::kPostgresql, Feature::kTableRestore,
     "a single table of a PostgreSQL cluster cannot be restored",
     "Restore to a new cluster, and copy the table with `pg_dump`"},
    {Feature::kPostgresql, Feature::kSnapshotExport,
     "a snapshot of a PostgreSQL cluster cannot be exported",
     "Restore it, and use `pg_dump` or `COPY`"},
};

FeatureSet FeaturesOfEngine(const EngineTraits& engine) {
  return &engine == &kPostgresqlEngine ? FeatureSet{Feature::kPostgresql} : FeatureSet();
}

/// Returns the features that a configuration enables, although they may never be used.
FeatureSet EnabledFeatures(const ClusterConfig& cluster) {
  FeatureSet features;
  const auto add_if = [&](bool enabled, Feature feature) {
    if (enabled) features.insert(feature);
  };
  add_if(cluster.settings.backtrack_window_s != 0, Feature::kBacktrack);
  add_if(cluster.serverless.has_value(), Feature::kServerless);
  add_if(cluster.local_write_forwarding || cluster.global_write_forwarding,
         Feature::kWriteForwarding);
  add_if(!cluster.master_auth_plugin.empty(), Feature::kAuthPlugin);
  add_if(cluster.iam_authentication, Feature::kIamAuthentication);
  add_if(cluster.data_api, Feature::kDataApi);
  add_if(!cluster.cloudwatch.logs.empty(), Feature::kLogExports);
  for (const EndpointConfig& endpoint : cluster.endpoints)
    add_if(!endpoint.handoff, Feature::kRelayedEndpoints);
  return features;
}

}  // namespace

FeatureSet FeaturesOf(const ClusterConfig& cluster) {
  FeatureSet features = FeaturesOfEngine(*cluster.engine);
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

Status CheckEngineHas(const EngineTraits& engine, Feature wanted) {
  return CheckCompatible(FeaturesOfEngine(engine), wanted);
}

Status CheckConfiguredFeatures(const ClusterConfig& cluster) {
  const FeatureSet in_use = FeaturesOf(cluster);
  for (const Feature feature : in_use) RETURN_IF_ERROR(CheckCompatible(in_use, feature));
  for (const Feature feature : EnabledFeatures(cluster))
    RETURN_IF_ERROR(CheckEngineHas(*cluster.engine, feature));
  return OkStatus();
}

}  // namespace sixfold
