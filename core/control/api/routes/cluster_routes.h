// Declares what the routes that create run-time clusters share.
#pragma once

#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

namespace sixfold::control {

struct Exchange;

/// Returns the service of a file-defined cluster. In a run-time cluster's API, sends an error and
/// returns null.
ClusterLifecycle* LifecycleOrError(const Exchange& call);
/// Reads the body's members "id", "source", "deletion_protection", "inherit" and "config".
NewClusterRequest NewClusterOf(const Exchange& call);
/// Returns a callback that sends the record of a new operation, or an error.
ClusterLifecycle::Started OperationReply(const Exchange& call);

}  // namespace sixfold::control
