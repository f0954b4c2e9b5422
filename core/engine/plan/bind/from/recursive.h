// Defines the working table, through which a recursive common table expression reads the rows of
// its previous iteration, and finds the recursive parts of such an expression.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

struct RecursiveTable {
  /// The columns of the common table expression.
  std::vector<OutputColumn> columns;
  /// The ID of the execution state that holds the rows.
  uint32_t state_id = 0;
  /// The number of subqueries and derived tables that enclose the recursive parts. The table may be
  /// read only at this depth. It is not set until the recursive parts are bound.
  std::optional<uint32_t> nesting;
};

/// The members of the UNION that defines a recursive common table expression.
struct RecursiveParts {
  const sql::QueryBody* seed = nullptr;  // The members that do not read the table.
  std::vector<const sql::QueryBody*> recursive;
};

/// Returns true if the FROM clause of a top-level SELECT of `cte` names `cte` itself.
bool ReadsItself(const sql::CommonTableExpression& cte);

/// Splits the query of `cte`, which must read itself. Throws ER_CTE_RECURSIVE_REQUIRES_UNION (3573)
/// unless only UNION combines the recursive parts, and
/// ER_CTE_RECURSIVE_REQUIRES_NONRECURSIVE_FIRST (3574) unless they follow all other members.
RecursiveParts SplitRecursive(const sql::CommonTableExpression& cte, Arena* arena);

/// Returns `body` if it is a UNION without parentheses, and otherwise null.
const sql::SetOperation* AsUnion(const sql::QueryBody* body);

}  // namespace sixfold::plan
