// SELECT … INTO OUTFILE and INTO DUMPFILE.
#pragma once

#include <memory>

#include "core/exec/plan.h"

namespace sixfold::sql {
struct QueryExpression;
}

namespace sixfold::exec {

std::unique_ptr<Plan> PlanSelectIntoFile(SessionContext& session, const sql::QueryExpression& query,
                                         std::string_view text, const plan::KnownParameters& known);

}  // namespace sixfold::exec
