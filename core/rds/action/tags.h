// Converts between the tags of RDS, which are lists of keys and values, and those of the native
// API, which are JSON objects.
#pragma once

#include "core/cluster/config/cluster_config.h"
#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

/// Returns the parameter `Tags`. Throws InvalidParameterValue if a tag breaks the rules of RDS or
/// if there are too many.
TextMap ParseTags(const Parameters& parameters);

/// Throws InvalidParameterValue if a resource may not have this many tags.
void CheckTagCount(size_t count);

/// Returns the member `TagList` of a result. `tags` is a JSON object or null.
Json TagList(const Json& tags);

}  // namespace sixfold::rds
