// Binds and validates the expressions in a table definition before the table exists: generated
// columns, defaults, CHECK constraints, functional key parts and partitioning functions.
//
// For each kind of expression, MySQL has separate rules and errors for the functions it may call
// and the columns it may reference. An expression's type is found by binding it as a statement
// would.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/sql/ast/expression.h"
#include "core/engine/types/value.h"

namespace sixfold::exec {

/// A name resolution scope that contains the columns of a table under construction.
class DefinitionScope {
 public:
  /// Copies the name and collation of `table`, and the names, types and literal defaults of its
  /// columns.
  DefinitionScope(SessionContext& session, const catalog::TableDef& table);
  ~DefinitionScope();

  /// Returns the type of the expression. Throws ER_BAD_FIELD_ERROR (1054) for an unknown column,
  /// with `what` (for example "partition function") as the context in the message.
  types::DataType TypeOf(std::string_view expression, std::string_view what);

  /// Returns the element type if the expression is CAST(... AS type ARRAY), and otherwise nullopt.
  std::optional<types::DataType> ArrayElementType(std::string_view expression);

  /// Throws MySQL's error if the expression is not allowed as a key part of the index named
  /// `index`.
  void CheckKeyPart(std::string_view expression, std::string_view index);
  /// Throws MySQL's error if the generation expression is invalid. `column` must be an element of
  /// `table.columns`.
  void CheckGenerated(const catalog::TableDef& table, const catalog::ColumnDef& column);
  /// Throws MySQL's error if the DEFAULT expression is invalid. `column` must be an element of
  /// `table.columns`.
  void CheckDefault(const catalog::TableDef& table, const catalog::ColumnDef& column);
  /// Throws MySQL's error if the expression of the CHECK constraint is invalid.
  void CheckConstraint(const catalog::TableDef& table, const catalog::CheckDef& check);

 private:
  struct Binding;
  std::unique_ptr<Binding> binding_;
};

/// Returns the names of the columns that the expression references, as written, without duplicates.
std::vector<std::string> ColumnsIn(std::string_view expression);
/// Returns true if the expression references `column`.
bool ReferencesColumn(std::string_view expression, std::string_view column);

/// Evaluates an expression that references no columns. Returns its value, allocated in `arena`, and
/// stores its type in `type`.
types::Value EvaluateConstantText(SessionContext& session, std::string_view expression,
                                  Arena* arena, types::DataType* type);

}  // namespace sixfold::exec
