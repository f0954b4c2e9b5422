// Defines sargs (search arguments), the conditions that an index can evaluate. A sarg compares a
// column with values that are known before the table is read: constants, outer references and
// columns of tables that are joined earlier.
#pragma once

#include <vector>

#include "core/engine/plan/expression/expression.h"
#include "core/engine/plan/physical/table_access.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

/// A conjunct, which is one of the conditions that AND combines in WHERE or ON.
struct Conjunct {
  Expression* expression = nullptr;
  TableMask tables = 0;  // The tables of the current query block that it reads.
  /// True if it is nondeterministic or assigns a variable.
  bool is_volatile = false;
  /// True once the plan enforces it.
  bool applied = false;
};

/// The value of Sarg::conjunct for a sarg that is implied by conditions evaluated elsewhere.
inline constexpr size_t kNoConjunct = SIZE_MAX;

/// A restriction of one column to the union of `intervals`.
struct Sarg {
  const TableRef* table = nullptr;
  uint32_t column = 0;
  std::vector<IntervalSpec> intervals;
  TableMask depends = 0;  // The other tables of the block that the bounds read.
  /// The position of the conjunct that it was derived from in the list of conjuncts.
  size_t conjunct = 0;
  bool single_equality = false;
  double points = 0;   // For IN (subquery), the estimated number of values.
  double cost = 0;     // The cost of computing those values if nothing else needs them.
  bool exact = false;  // True if the ranges fully enforce the conjunct.
  /// True if the selectivity can be anywhere from almost all rows to almost none, depending on the
  /// values. Examples are LIKE, <> and an OR with a constant branch.
  bool unpredictable = false;
};

/// Returns the tables of `block` that the expression reads, including those read in its subqueries.
TableMask TablesOf(Expression* expression, const QueryBlock* block);
Conjunct MakeConjunct(Expression* expression, const QueryBlock* block);
/// Appends the sargs that `conjunct` provides for each table. `ordinal` is the position of the
/// conjunct, and is stored in Sarg::conjunct.
void ExtractSargs(const Conjunct& conjunct, size_t ordinal, const QueryBlock* block,
                  std::vector<Sarg>* out);
/// Returns true if comparing a string, ENUM or SET column with `other` uses the column's collation.
bool UsesColumnCollation(const types::DataType& column, const Expression& other);
/// Returns true if the condition cannot be true for a row in which all of `tables` are NULL.
bool RejectsNulls(Expression* expression, const QueryBlock* block, TableMask tables);
/// Returns the expression as a column if it is a column of a table of `block`, and otherwise null.
ColumnExpr* ColumnOf(Expression* expression, const QueryBlock* block);
/// Appends the operands of nested calls of `connective`, which is "and" or "or", to `out`.
void Flatten(Expression* expression, std::string_view connective, std::vector<Expression*>* out);
/// Returns the expression inside a ConstantExpr, or else `expression` itself.
Expression* Unwrap(Expression* expression);

}  // namespace sixfold::plan
