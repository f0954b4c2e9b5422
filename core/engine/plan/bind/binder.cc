#include "core/engine/plan/bind/binder.h"

#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimizer_switch.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

Binder::Binder(SessionContext& session, const FunctionLibrary& functions, PlanMemory& memory,
               const KnownParameters& parameters, std::string_view text)
    : session_(session),
      functions_(functions),
      memory_(memory),
      parameter_types_(parameters.types.begin(), parameters.types.end()),
      range_counter_(parameters.counter),
      as_of_resolver_(parameters.as_of),
      text_(text) {
  memory_.optimized = IsOptimizerEnabled(session);
}

std::string_view Binder::session_function_schema() const { return session_.current_schema(); }

types::DataType Binder::session_text_type() const {
  types::DataType type;
  type.id = types::TypeId::kVarchar;
  type.collation = &types::kUtf8mb4Collation;
  type.length = UINT16_MAX;
  type.nullable = false;
  return type;
}

Expression* Binder::Utf8StringLiteral(std::string_view text) {
  return arena()->New<LiteralExpr>(types::Value::String(arena()->Copy(text)), session_text_type());
}

Expression* Binder::BindText(std::string_view text, Scope* scope, Clause clause) {
  return BindDefinitionExpression(*sql::ParseExpression(arena()->Copy(text), {}, arena()), scope,
                                  clause);
}

Expression* Binder::BindDefinitionExpression(const sql::Expression& tree, Scope* scope,
                                             Clause clause) {
  definition_depth_++;
  Expression* bound = Scalar(BindIn(tree, scope, clause));
  definition_depth_--;
  return bound;
}

Expression* Binder::BindGenerated(const catalog::TableDef& table, const catalog::ColumnDef& column,
                                  Scope* scope, Clause clause) {
  if (!column.elements) return BindText(*column.generated, scope, clause);
  const auto& cast =
      sql::As<sql::Cast>(*sql::ParseExpression(arena()->Copy(*column.generated), {}, arena()));
  std::string_view index;
  for (const catalog::IndexDef& def : table.indexes) {
    const catalog::KeyPart* part = table.ArrayPart(def);
    if (part != nullptr && &table.columns[part->column] == &column) index = def.name;
  }
  return CallDef(functions_.Find("cast array"),
                 {BindDefinitionExpression(*cast.operand, scope, clause), Utf8StringLiteral(index)},
                 &*column.elements);
}

Expression* Binder::GeneratedColumnPattern(QueryBlock* block, TableRef* table, uint32_t ordinal) {
  const size_t references = table->references.size();
  auto* scope = arena()->New<Scope>();
  scope->block = block;
  AddFromTable(scope, table, true);
  const catalog::TableDef& definition = *table->table;
  Expression* pattern =
      BindGenerated(definition, definition.columns[ordinal], scope, Clause::kWhere);
  table->references.resize(references);
  return pattern;
}

Expression* Binder::DefaultOf(const catalog::ColumnDef& column, const catalog::TableDef& table) {
  if (column.default_expression) {
    if (!column.default_expression->starts_with("CURRENT_TIMESTAMP"))
      throw MakeError(ErrorCode::kDefaultAsValGenerated);
    auto* scope = arena()->New<Scope>();
    scope->block = arena()->New<QueryBlock>();
    scope->block->level = level_;
    return BindText(*column.default_expression, scope, Clause::kValues);
  }
  if (!column.default_literal) {
    if (column.auto_increment) return IntLiteral(0);
    if (column.defaults_to_null()) return NullLiteral();
    if (column.type.id != types::TypeId::kEnum || column.default_dropped)
      throw MakeError(ErrorCode::kNoDefaultForField, column.name);
    return arena()->New<LiteralExpr>(types::Value::String(arena()->Copy((*column.type.members)[0])),
                                     session_text_type());
  }
  return arena()->New<LiteralExpr>(types::Value::String(arena()->Copy(*column.default_literal)),
                                   session_text_type());
}

namespace {

/// Returns true if `test` holds for the expression or any of its operands, ignoring subqueries.
template <typename Test>
bool AnyNode(const sql::Expression& root, const Test& test) {
  if (test(root)) return true;
  bool found = false;
  ForEachOperand(root,
                 [&](const sql::Expression& operand) { found = found || AnyNode(operand, test); });
  return found;
}

}  // namespace

bool ContainsAggregate(const sql::Expression& expression) {
  return AnyNode(expression, [](const sql::Expression& e) {
    const auto* call = sql::TryAs<sql::AggregateCall>(&e);
    return call != nullptr && call->over == nullptr &&
           call->function != sql::AggregateFunction::kAnyValue;
  });
}

bool ContainsWindowCall(const sql::Expression& expression) {
  return AnyNode(expression, [](const sql::Expression& e) { return IsWindowCall(&e); });
}

bool IsMergeable(const sql::Expression& expression, const FunctionLibrary& functions,
                 bool eagerly) {
  return !AnyNode(expression, [&](const sql::Expression& e) {
    using Kind = sql::Expression::Kind;
    if (e.kind == Kind::kAggregateCall || e.kind == Kind::kUserVariable ||
        e.kind == Kind::kUserVariableAssignment) {
      return true;
    }
    if (e.kind == Kind::kSubquery || e.kind == Kind::kExists || e.kind == Kind::kInSubquery ||
        e.kind == Kind::kQuantified) {
      return !eagerly;
    }
    const auto* call = sql::TryAs<sql::FunctionCall>(&e);
    if (call == nullptr) return false;
    const FunctionDef* def = functions.Find(call->name);
    if (eagerly) return def != nullptr && def->has_external_effects;
    return def == nullptr || !def->deterministic;  // A stored function runs once per row.
  });
}

}  // namespace sixfold::plan
