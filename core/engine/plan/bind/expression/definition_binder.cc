#include "core/engine/plan/bind/expression/definition_binder.h"

#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/call/literal_builder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/expression/name_resolver.h"
#include "core/engine/plan/bind/state/scope_tables.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/result_type.h"

namespace sixfold::plan {

DefinitionBinder::DefinitionBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                                   NameResolver& names, ExpressionBinder& expressions)
    : state_(state), literals_(literals), calls_(calls), names_(names), expressions_(expressions) {}

Expression* DefinitionBinder::BindText(std::string_view text, Scope* scope, Clause clause) {
  return BindDefinitionExpression(
      *sql::ParseExpression(state_.arena()->Copy(text), {}, state_.arena()), scope, clause);
}

Expression* DefinitionBinder::BindDefinitionExpression(const sql::Expression& tree, Scope* scope,
                                                       Clause clause) {
  state_.nesting.definition_depth++;
  Expression* bound = Scalar(expressions_.BindIn(tree, scope, clause));
  state_.nesting.definition_depth--;
  return bound;
}

Expression* DefinitionBinder::BindGenerated(const catalog::TableDef& table,
                                            const catalog::ColumnDef& column, Scope* scope,
                                            Clause clause) {
  if (!column.elements) return BindText(*column.generated, scope, clause);
  const auto& cast = sql::As<sql::Cast>(
      *sql::ParseExpression(state_.arena()->Copy(*column.generated), {}, state_.arena()));
  std::string_view index;
  for (const catalog::IndexDef& def : table.indexes) {
    const catalog::KeyPart* part = table.ArrayPart(def);
    if (part != nullptr && &table.columns[part->column] == &column) index = def.name;
  }
  return calls_.CallDef(
      state_.functions.Find("cast array"),
      {BindDefinitionExpression(*cast.operand, scope, clause), literals_.Utf8StringLiteral(index)},
      &*column.elements);
}

Expression* DefinitionBinder::GeneratedColumnPattern(QueryBlock* block, TableRef* table,
                                                     uint32_t ordinal) {
  const size_t references = table->references.size();
  auto* scope = state_.arena()->New<Scope>();
  scope->block = block;
  AddFromTable(scope, table, true);
  const catalog::TableDef& definition = *table->table;
  Expression* pattern =
      BindGenerated(definition, definition.columns[ordinal], scope, Clause::kWhere);
  table->references.resize(references);
  return pattern;
}

Expression* DefinitionBinder::DefaultOf(const catalog::ColumnDef& column,
                                        const catalog::TableDef& table) {
  if (column.default_expression) {
    if (!column.default_expression->starts_with("CURRENT_TIMESTAMP"))
      throw MakeError(ErrorCode::kDefaultAsValGenerated);
    auto* scope = state_.arena()->New<Scope>();
    scope->block = state_.arena()->New<QueryBlock>();
    scope->block->level = state_.position.level;
    return BindText(*column.default_expression, scope, Clause::kValues);
  }
  if (!column.default_literal) {
    if (column.auto_increment) return literals_.IntLiteral(0);
    if (column.defaults_to_null()) return literals_.NullLiteral();
    if (column.type.id != types::TypeId::kEnum || column.default_dropped)
      throw MakeError(ErrorCode::kNoDefaultForField, column.name);
    return literals_.Utf8StringLiteral((*column.type.members)[0]);
  }
  return literals_.Utf8StringLiteral(*column.default_literal);
}

Expression* DefinitionBinder::BindDefault(const sql::Default& node) {
  if (node.column == nullptr) throw MakeError(ErrorCode::kParseError, "DEFAULT");
  Expression* bound = Unpadded(names_.BindColumn(*node.column));
  auto* column = dynamic_cast<ColumnExpr*>(bound);
  catalog::TablePtr table =
      column != nullptr && column->table() != nullptr ? column->table()->table : nullptr;
  if (table == nullptr)
    throw MakeError(ErrorCode::kNoDefaultForField, std::string(node.column->column));
  const catalog::ColumnDef& definition = table->columns[column->ordinal()];
  Expression* value = DefaultOf(definition, *table);
  const auto* literal = dynamic_cast<const LiteralExpr*>(value);
  if (literal == nullptr) return value;
  types::DataType type = definition.type;
  type.nullable = type.nullable || literal->value().is_null();
  const types::Value converted =
      types::ConvertToType(literal->value(), literal->type(), type, {.arena = state_.arena()});
  return state_.arena()->New<LiteralExpr>(converted, std::move(type));
}

}  // namespace sixfold::plan
