// Traverses the expressions of a syntax tree, and tests what they contain.
#pragma once

#include <functional>

#include "core/engine/sql/ast/select.h"

namespace sixfold::plan {

class FunctionLibrary;

/// Calls `visit` for each direct operand of `expression`. Does not descend into subqueries.
void ForEachOperand(const sql::Expression& expression,
                    const std::function<void(const sql::Expression&)>& visit);

/// Returns true if `query` is one SELECT with tables and without grouping, HAVING, named windows,
/// DISTINCT or LIMIT. MySQL merges a view or derived table of this form into the enclosing query.
bool HasMergeableForm(const sql::QueryExpression& query);
/// Returns true if a select item can be evaluated anywhere and any number of times. It must not
/// contain aggregates, window functions or user variables. Unless `eagerly` is true, it must not
/// contain subqueries, stored functions or nondeterministic functions either.
bool IsMergeable(const sql::Expression& expression, const FunctionLibrary& functions, bool eagerly);
/// Returns true if the expression calls an aggregate outside of its subqueries. Window functions
/// and ANY_VALUE do not count.
bool ContainsAggregate(const sql::Expression& expression);
/// Returns true if the expression calls a window function outside of its subqueries.
bool ContainsWindowCall(const sql::Expression& expression);
/// Returns true if `written` itself is a window function call. Returns false if it is null.
bool IsWindowCall(const sql::Expression* written);

/// Returns the SELECT * that a TABLE statement stands for.
sql::QuerySpecification* SelectAllOf(const sql::TableStatementBody& body, Arena* arena);

}  // namespace sixfold::plan
