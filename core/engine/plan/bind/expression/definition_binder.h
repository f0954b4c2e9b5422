// Binds the expressions of table definitions: defaults, generated columns and CHECK constraints.
#pragma once

#include <string_view>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CallBuilder;
class ExpressionBinder;
class LiteralBuilder;
class NameResolver;

class DefinitionBinder {
 public:
  DefinitionBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                   NameResolver& names, ExpressionBinder& expressions);

  /// Parses and binds an expression that is stored in the catalog, such as a default, a generated
  /// column or a CHECK constraint. The plan owns the syntax tree.
  Expression* BindText(std::string_view text, Scope* scope, Clause clause);
  /// Returns the expression that computes a generated column of `table`. For the column of a
  /// multi-valued index, this is a call of the internal function "cast array".
  Expression* BindGenerated(const catalog::TableDef& table, const catalog::ColumnDef& column,
                            Scope* scope, Clause clause);
  /// Returns the expression that computes the generated column `ordinal` of `table`, a base table
  /// of `block`. The expression is only for comparing with others and must never be evaluated,
  /// because its columns are not added to the table's references.
  Expression* GeneratedColumnPattern(QueryBlock* block, TableRef* table, uint32_t ordinal);
  /// Binds DEFAULT(column). Throws ER_NO_DEFAULT_FOR_FIELD (1364) if the column has no default.
  Expression* BindDefault(const sql::Default& node);

 private:
  /// Returns the value of DEFAULT(column). The caller converts it to the column's type. Throws
  /// ER_NO_DEFAULT_FOR_FIELD (1364) if the column has no default, and ER_DEFAULT_AS_VAL_GENERATED
  /// if the default is an expression other than CURRENT_TIMESTAMP.
  Expression* DefaultOf(const catalog::ColumnDef& column, const catalog::TableDef& table);
  /// Binds an expression of a table definition, which needs no privileges and ignores SQL modes
  /// such as PAD_CHAR_TO_FULL_LENGTH.
  Expression* BindDefinitionExpression(const sql::Expression& tree, Scope* scope, Clause clause);

  BindState& state_;
  LiteralBuilder& literals_;
  CallBuilder& calls_;
  NameResolver& names_;
  ExpressionBinder& expressions_;
};

}  // namespace sixfold::plan
