// Implements SELECT ... INTO OUTFILE, INTO OUTFILE S3 and INTO DUMPFILE.
#pragma once

#include <memory>

#include "core/engine/exec/plan.h"

namespace sixfold::sql {
struct QueryExpression;
}

namespace sixfold::exec {

/// Builds a plan that writes the rows of `query` to the file named in its INTO clause. Throws
/// SqlError if binding fails or the character set is unknown.
std::unique_ptr<Plan> PlanSelectIntoFile(SessionContext& session, const sql::QueryExpression& query,
                                         std::string_view text, const plan::KnownParameters& known);

}  // namespace sixfold::exec
