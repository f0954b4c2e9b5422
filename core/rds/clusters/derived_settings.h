// Maintains the settings of a cluster that follow from the stored parameters of the cluster and of
// all its instances together.
//
// 1. The shortest `MonitoringInterval` is the interval of the OS metrics. They are published if the
//    cluster has an endpoint for CloudWatch Logs.
// 2. If the cluster has security groups, or an instance was declared not to be publicly accessible,
//    each endpoint without an allow-list gets one with the private networks. That list is removed
//    when the last such option is.
#pragma once

#include "core/rds/clusters/locked_cluster.h"

namespace sixfold::rds {

/// Completes the configuration of a cluster that is created from `source`.
void AddDerivedSettings(const DbCluster& source, Json* config);

/// Updates the settings after an action has changed the cluster, which was `before` until then.
void UpdateDerivedSettings(const DbCluster& before, LockedCluster& cluster);

/// Returns the `PubliclyAccessible` of an instance. It is false only if the instance was declared
/// so, and each endpoint of the cluster has an allow-list.
bool IsPubliclyAccessible(const DbCluster& cluster, const Json& instance);

}  // namespace sixfold::rds
