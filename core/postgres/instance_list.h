// Describes the instances of the cluster for the SQL function aurora_replica_status(), from their
// status pages.
#pragma once

#include <string>

#include "core/instance/volume_role.h"

namespace sixfold::postgres {

/// Returns a JSON object with the ID of this instance in `self`, and one row of the function for
/// each running instance in `instances`. The columns that Sixfold does not measure are absent.
std::string DescribeInstances(const instance::VolumeRole& self, const Clock& clock);

}  // namespace sixfold::postgres
