// Names the clusters and instances of a blue/green deployment in the RDS API, as Amazon RDS does:
// production has the original identifiers, and the other side has a suffix. The IDs of the native
// API do not change, because renaming a cluster restarts it.
#pragma once

#include <string>

#include "core/control/store/spec/spec_catalog.h"

namespace sixfold::control {

/// Returns the patch that gives the instances of a clone of `blue` their identifiers plus `suffix`.
SpecValue SuffixedInstanceIdentifiers(const ClusterConfig& blue, const std::string& suffix);

/// Gives a cluster and its instances the identifiers of their counterparts in `from` plus `suffix`.
void TakeRdsIdentifiers(const ClusterConfig& from, const std::string& suffix, ClusterSpec& spec);

/// Returns the first of "-old1", "-old2" and so on that gives `production` an unused identifier.
std::string UnusedOldSuffix(const SpecCatalog& specs, const ClusterConfig& production);

}  // namespace sixfold::control
