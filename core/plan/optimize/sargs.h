// Sargs: conditions that an index can answer: column against something known before the table is
// read (constants, outer rows, tables joined earlier).
#pragma once

#include <vector>

#include "core/plan/expression/expression.h"
#include "core/plan/physical/table_access.h"
#include "core/plan/query/block.h"

namespace sixfold::plan {

/// A conjunct of WHERE or ON.
struct Conjunct {
  Expression* expression = nullptr;
  TableMask tables = 0;  // of this block
  bool is_volatile = false;
  bool applied = false;
};

/// For Sarg::conjunct: it follows from conditions that are tested in another place.
inline constexpr size_t kNoConjunct = SIZE_MAX;

struct Sarg {
  const TableRef* table = nullptr;
  uint32_t column = 0;
  std::vector<IntervalSpec> intervals;
  TableMask depends = 0;  // other tables of the block
  size_t conjunct = 0;
  bool single_equality = false;
  double points = 0;   // IN (subquery): how many values are expected
  double cost = 0;     // of finding these values, where nothing else needs them
  bool exact = false;  // the ranges decide alone: the conjunct needs no test
  /// It may leave next to all rows or next to none, by its values: LIKE, <>, an optional filter.
  bool unpredictable = false;
};

/// Tables of the block an expression reads, subqueries included.
TableMask TablesOf(Expression* expression, const QueryBlock* block);
Conjunct MakeConjunct(Expression* expression, const QueryBlock* block);
/// Appends what the conjunct offers for each table it names.
void ExtractSargs(const Conjunct& conjunct, size_t ordinal, const QueryBlock* block,
                  std::vector<Sarg>* out);
/// True when a row in which all of `tables` are NULL cannot satisfy it.
bool RejectsNulls(Expression* expression, const QueryBlock* block, TableMask tables);
/// The column itself, where the expression is one of the block's columns at depth 0.
ColumnExpr* ColumnOf(Expression* expression, const QueryBlock* block);
Expression* Unwrap(Expression* expression);

}  // namespace sixfold::plan
