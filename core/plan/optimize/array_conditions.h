// Conditions that a multi-valued key can answer:
//
//   KEY ((CAST(j->'$.a' AS UNSIGNED ARRAY)))    WHERE 5 MEMBER OF (j->'$.a')
//                                               WHERE JSON_CONTAINS(j->'$.a', '[5, 6]')
//                                               WHERE JSON_OVERLAPS(j->'$.a', '[5, 6]')
//
// They ask the key's hidden column instead. As in MySQL the constants then are converted as the
// key's elements were: DATE'2020-01-01' is found in ["2020-01-01"], which it is not without the
// key. Below NOT and outside of conditions all stays as written.
#pragma once

#include <cstdint>

namespace sixfold::plan {

class OptimizerContext;
class Expression;
struct QueryBlock;
struct TableRef;

/// `document`: what the arrays of the table's column `ordinal` are made of.
void AskArrayColumn(OptimizerContext& context, QueryBlock* block, TableRef* table, uint32_t ordinal,
                    const Expression* document);

}  // namespace sixfold::plan
