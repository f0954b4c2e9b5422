// The names of a view's columns.
//
// Those of CREATE VIEW v (a, b), else those of the select list. Names that nobody wrote (the text
// of an expression) give way: too long ones become Name_exp_3, by position, and one that is another
// column's name becomes Name_exp_x. Two written names that are alike are error 1060.
#pragma once

#include <string>
#include <vector>

#include "core/exec/plan_names.h"

namespace sixfold {
class Arena;
}
namespace sixfold::plan {
class ResolvedNames;
}
namespace sixfold::sql {
struct CreateViewStatement;
}

namespace sixfold::exec {

/// `names` learns what the body's items are called from now on; the texts live in `arena`.
std::vector<std::string> NameViewColumns(const sql::CreateViewStatement& tree,
                                         const BoundQuery& query, Arena* arena,
                                         plan::ResolvedNames* names);

}  // namespace sixfold::exec
