// Chooses the column names of a view.
//
// The names come from the column list of CREATE VIEW v (a, b) if there is one, and otherwise from
// the select list. Names generated from the text of an expression are replaced when necessary:
// - An invalid or overlong name becomes Name_exp_N, where N is the column's position.
// - A name x that duplicates another column's name becomes Name_exp_x.
#pragma once

#include <string>
#include <vector>

#include "core/engine/exec/plan_names.h"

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

/// Returns the view's column names. For each select item with a generated name, records the final
/// name in `names`, allocated in `arena`. Throws ER_DUP_FIELDNAME (1060) if two explicit names are
/// equal, ER_WRONG_COLUMN_NAME (1166) if an explicit name in the select list is invalid, and
/// ER_VIEW_WRONG_LIST (1353) if the column list has the wrong length.
std::vector<std::string> NameViewColumns(const sql::CreateViewStatement& tree,
                                         const BoundQuery& query, Arena* arena,
                                         plan::ResolvedNames* names);

}  // namespace sixfold::exec
