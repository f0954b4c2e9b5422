// Runs one statement of the console's query editor in a session of its own.
#pragma once

#include "core/cluster/messages/query_job.h"
#include "core/rds/protocol/json.h"

namespace sixfold::rds {

/// Returns the members of the response to POST /v1/query (docs/openapi.yaml). After a failure, they
/// are "error", which contains no data, and "detail". Ends the session as soon as the statement
/// exceeds its time, or the result its size.
Json ExecuteEditorQuery(const messages::QueryJob& job);

}  // namespace sixfold::rds
