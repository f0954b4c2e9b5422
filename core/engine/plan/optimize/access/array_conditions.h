// Rewrites the conditions that a multi-valued index can evaluate:
//
//   KEY ((CAST(j->'$.a' AS UNSIGNED ARRAY)))    WHERE 5 MEMBER OF (j->'$.a')
//                                               WHERE JSON_CONTAINS(j->'$.a', '[5, 6]')
//                                               WHERE JSON_OVERLAPS(j->'$.a', '[5, 6]')
//
// The rewritten conditions read the hidden column of the index. As in MySQL, their constants are
// then converted to the element type of the index. For example, DATE'2020-01-01' is found in
// ["2020-01-01"] with the index, but not without it. Calls under NOT or outside of conditions are
// not rewritten.
#pragma once

#include <cstdint>

namespace sixfold::plan {

class OptimizerContext;
class Expression;
struct QueryBlock;
struct TableRef;

/// Rewrites the conditions of `block` that search `document` to read column `ordinal` of `table`
/// instead. `document` is the JSON expression from which that column's arrays are computed.
void RewriteArrayConditions(OptimizerContext& context, QueryBlock* block, TableRef* table,
                            uint32_t ordinal, const Expression* document);

}  // namespace sixfold::plan
