// Implements the rules of RDS for the identifiers of clusters, instances, endpoints and snapshots.
// An identifier is stored in lowercase, and letter case is ignored when one is looked up.
#pragma once

#include <string>
#include <string_view>

#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

/// Returns the required parameter `name` in lowercase. Throws InvalidParameterValue unless it is a
/// letter followed by letters, digits and single hyphens, has at most 63 characters, and does not
/// end with a hyphen.
std::string NewIdentifier(const Parameters& parameters, std::string_view name);

}  // namespace sixfold::rds
