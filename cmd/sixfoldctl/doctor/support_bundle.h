// Collects the support bundle, a JSON document that a user can attach to a bug report.
//
// The bundle has no secrets and no rows. These rules ensure that:
// 1. It makes only requests that the role `viewer` may make, and none about sessions, statements or
//    the results of operations.
// 2. It contains no log and no configuration file. An error in a log can quote a row.
// 3. It omits text that users have written: tags, annotations, the values of parameters other than
//    numbers and switches, and the messages of events that can quote such text.
// 4. It masks long hexadecimal numbers, because a report of corruption names the key of a row.
#pragma once

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/selected_cluster.h"

namespace sixfold::control {

/// Returns an object with `checks` and one member for each source. The member of a source that is
/// unavailable is
/// {"error": message}.
Json CollectSupportBundle(const SelectedCluster& selected, const Json& checks);

}  // namespace sixfold::control
