// DefinitionScope: SQL of a definition (generated columns, defaults, checks, functional key parts,
// partitioning functions) over the columns it may name, before there is a table.
//
// Each kind of expression has its own rules and errors, MySQL's: what it may call, which columns it
// may read. Types are found by binding it as a statement would.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/catalog/definitions.h"
#include "core/exec/plan_names.h"
#include "core/sql/ast/expression.h"
#include "core/types/value.h"

namespace sixfold::exec {

class DefinitionScope {
 public:
  /// `table`: only its names and the columns' names and types are used.
  DefinitionScope(SessionContext& session, const catalog::TableDef& table);
  ~DefinitionScope();

  /// The type of the expression; `what` names it in 1054: "partition function".
  types::DataType TypeOf(std::string_view expression, std::string_view what);

  /// The elements' type where the expression is CAST(… AS type ARRAY).
  std::optional<types::DataType> ElementsOf(std::string_view expression);

  /// Throw what MySQL refuses in each.
  void CheckKeyPart(std::string_view expression, std::string_view index);
  void CheckGenerated(const catalog::TableDef& table, const catalog::ColumnDef& column);
  void CheckDefault(const catalog::TableDef& table, const catalog::ColumnDef& column);
  void CheckConstraint(const catalog::TableDef& table, const catalog::CheckDef& check);

 private:
  struct Work;
  std::unique_ptr<Work> work_;
};

/// Names of the columns an expression reads, as written, each once.
std::vector<std::string> ColumnsIn(std::string_view expression);
bool Reads(std::string_view expression, std::string_view column);

/// The value of an expression without columns, and its type; bytes go to the arena.
types::Value ConstantIn(SessionContext& session, std::string_view expression, Arena* arena,
                        types::DataType* type);

}  // namespace sixfold::exec
