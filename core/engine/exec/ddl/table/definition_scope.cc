#include "core/engine/exec/ddl/table/definition_scope.h"

#include <algorithm>

#include "core/engine/exec/dml/pipeline/row_program.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/subquery_run.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/bind/expression/type_syntax.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::TableDef;
using NodeKind = sql::Expression::Kind;

/// Returns a copy of the table with only names, types and the literal defaults that DEFAULT(column)
/// needs. The rest of the definition has not been validated yet.
catalog::TablePtr BareColumns(const TableDef& table) {
  auto bare = std::make_shared<TableDef>();
  bare->schema = table.schema;
  bare->name = table.name;
  bare->collation = table.collation;
  for (const ColumnDef& column : table.columns) {
    ColumnDef& copy = bare->columns.emplace_back();
    copy.name = column.name;
    copy.type = column.type;
    copy.default_literal = column.default_literal;
    copy.hidden = copy.invisible = column.hidden;
  }
  return bare;
}

template <typename Visit>
void ForEachNode(const sql::Expression& root, const Visit& visit) {
  visit(root);
  plan::ForEachOperand(root, [&](const sql::Expression& operand) { ForEachNode(operand, visit); });
}

/// The constructs found in an expression that a table definition restricts.
struct Findings {
  std::string function;  // The first disallowed function, or empty if there is none.
  bool unnamed = false;  // True for a subquery, or a function that MySQL's error does not name.
  bool variable = false;
  bool row = false;
  std::vector<std::string> columns;
};

/// Functions that have side effects or report on the statement or the server.
constexpr std::string_view kNeverInDefinitions[] = {
    "aurora_version",  "benchmark",         "current_user", "found_rows",     "get_lock",
    "icu_version",     "is_free_lock",      "is_used_lock", "last_insert_id", "load_file",
    "master_pos_wait", "release_all_locks", "release_lock", "row_count",      "session_user",
    "sleep",           "source_pos_wait",   "updatexml",    "user",           "version"};
/// Functions whose result depends on the session or the time, or differs between calls. Only
/// DEFAULT expressions may use them.
constexpr std::string_view kOnlyInDefaults[] = {"connection_id",
                                                "curdate",
                                                "current_role",
                                                "curtime",
                                                "database",
                                                "now",
                                                "rand",
                                                "random_bytes",
                                                "roles_graphml",
                                                "statement_digest",
                                                "statement_digest_text",
                                                "sysdate",
                                                "unix_timestamp",
                                                "utc_date",
                                                "utc_time",
                                                "utc_timestamp",
                                                "uuid",
                                                "uuid_short"};

const FunctionDef* BuiltinOf(const sql::FunctionCall& call) {
  return call.schema.empty() ? BuiltinFunctions().Find(call.name) : nullptr;
}

bool IsAllowedInDefinition(const sql::FunctionCall& call, bool in_default) {
  const auto is_match = [&call](std::string_view name) { return call.name == name; };
  if (std::ranges::any_of(kNeverInDefinitions, is_match)) return false;
  const FunctionDef* def = BuiltinOf(call);
  if (def == nullptr) return false;  // A stored function could be changed or dropped later.
  if (def->has_external_effects) return false;
  return in_default || (std::ranges::none_of(kOnlyInDefaults, is_match) && def->deterministic);
}

/// Returns the function's name as MySQL's error messages spell it.
std::string FunctionNameForError(const sql::FunctionCall& call) {
  if (BuiltinOf(call) == nullptr)
    return call.schema.empty() ? fmt::format("`{}`", call.written_name)
                               : fmt::format("`{}`.`{}`", call.schema, call.written_name);
  const std::string_view function = call.name;
  if (function == "version" || function == "icu_version") return std::string(function) + "()";
  if (function == "session_user") return "user";
  if (function == "master_pos_wait") return "source_pos_wait";
  return std::string(function);
}

Findings Examine(const sql::Expression& root, bool in_default = false) {
  Findings found;
  ForEachNode(root, [&found, in_default](const sql::Expression& node) {
    switch (node.kind) {
      case NodeKind::kSubquery:
      case NodeKind::kExists:
      case NodeKind::kInSubquery:
      case NodeKind::kQuantified:
        found.unnamed = true;
        return;
      case NodeKind::kUserVariable:
      case NodeKind::kUserVariableAssignment:
      case NodeKind::kSystemVariable:
      case NodeKind::kParameter:
        found.variable = true;
        return;
      case NodeKind::kRow:
        found.row = true;
        return;
      case NodeKind::kValuesReference:
        if (found.function.empty()) found.function = "values";
        return;
      case NodeKind::kMatchAgainst:
        if (found.function.empty()) found.function = "match";
        return;
      case NodeKind::kColumnReference:
        found.columns.emplace_back(sql::As<sql::ColumnReference>(node).column);
        return;
      case NodeKind::kFunctionCall: {
        const auto& call = sql::As<sql::FunctionCall>(node);
        if (call.name == "name_const") found.unnamed = true;
        if (found.function.empty() && !IsAllowedInDefinition(call, in_default))
          found.function = FunctionNameForError(call);
        return;
      }
      default:
        return;
    }
  });
  return found;
}

/// Returns true if the form of the expression shows that it is not Boolean, as a CHECK must be.
bool IsNonBoolean(const sql::Expression& root) {
  if (const auto* literal = sql::TryAs<sql::Literal>(&root)) {
    return literal->type != sql::LiteralType::kTrue && literal->type != sql::LiteralType::kFalse &&
           literal->type != sql::LiteralType::kNull;
  }
  if (const auto* unary = sql::TryAs<sql::Unary>(&root))
    return unary->op != sql::UnaryOperator::kNot;
  if (const auto* binary = sql::TryAs<sql::Binary>(&root)) {
    using Op = sql::BinaryOperator;
    return binary->op == Op::kAdd || binary->op == Op::kSubtract || binary->op == Op::kMultiply ||
           binary->op == Op::kDivide || binary->op == Op::kModulo;
  }
  return root.kind == NodeKind::kColumnReference;
}

}  // namespace

struct DefinitionScope::Binding {
  explicit Binding(SessionContext& s) : session(s), binder(s, BuiltinFunctions(), memory, {}, {}) {}

  SessionContext& session;
  PlanMemory memory;
  Binder binder;
  RowProgram* program = nullptr;

  /// Binds stored text as the statements that write rows do, independently of the session.
  Expression* Bind(std::string_view text, std::string_view what) {
    try {
      Expression* bound =
          binder.definitions().BindText(text, program->scope, plan::Clause::kValues);
      CheckRegexpOperands(bound);
      return bound;
    } catch (const SqlError& error) {
      if (error.code() != ErrorCode::kBadFieldError) throw;
      const std::vector<std::string> names = Examine(Parse(text)).columns;
      for (const std::string& name : names) {
        if (program->table->ColumnOrdinal(name) >= 0) continue;
        throw MakeError(ErrorCode::kBadFieldError, name, std::string(what));
      }
      throw;
    }
  }
  /// Throws if a regular expression function mixes binary strings and text. BindText() tolerates
  /// that, so that existing tables remain usable.
  void CheckRegexpOperands(Expression* root) {
    plan::WalkExpression(root, [this](Expression* node) {
      auto* call = dynamic_cast<plan::FunctionCall*>(node);
      if (call == nullptr || !call->def().name.starts_with("regexp")) return;
      const types::DataType type = call->type();
      plan::BindContext context{&session, &session.diagnostics()};
      call->def().bind(*call, context);
      call->set_type(type);
    });
  }
  const sql::Expression& Parse(std::string_view text) {
    return *sql::ParseExpression(memory.arena.Copy(text), {}, &memory.arena);
  }
};

DefinitionScope::DefinitionScope(SessionContext& session, const TableDef& table)
    : binding_(std::make_unique<Binding>(session)) {
  binding_->program = NewRowProgram(binding_->binder, BareColumns(table), table.name);
}

DefinitionScope::~DefinitionScope() = default;

types::DataType DefinitionScope::TypeOf(std::string_view expression, std::string_view what) {
  return binding_->Bind(expression, what)->type();
}

std::optional<types::DataType> DefinitionScope::ArrayElementType(std::string_view expression) {
  const auto* cast = sql::TryAs<sql::Cast>(&binding_->Parse(expression));
  if (cast == nullptr || !cast->type.array) return std::nullopt;
  types::DataType type = plan::ElementType(cast->type, binding_->session);
  binding_->Bind(sql::PrintExpression(*cast->operand), "functional index");
  return type;
}

void DefinitionScope::CheckKeyPart(std::string_view expression, std::string_view index) {
  const std::string_view called = index.empty() ? "functional_index" : index;
  const Findings found = Examine(binding_->Parse(expression));
  if (!found.function.empty() || found.unnamed)
    throw MakeError(ErrorCode::kFunctionalIndexFunctionIsNotAllowed, called);
  if (found.variable) throw MakeError(ErrorCode::kDefaultValGeneratedVariables, called);
}

void DefinitionScope::CheckGenerated(const TableDef& table, const ColumnDef& column) {
  const sql::Expression& tree = binding_->Parse(*column.generated);
  const Findings found = Examine(tree);
  if (!found.function.empty()) {
    throw MakeError(ErrorCode::kGeneratedColumnNamedFunctionIsNotAllowed, column.name,
                    found.function);
  }
  if (found.unnamed) throw MakeError(ErrorCode::kGeneratedColumnFunctionIsNotAllowed, column.name);
  if (found.variable) throw MakeError(ErrorCode::kDefaultValGeneratedVariables, column.name);
  if (found.row && tree.kind == NodeKind::kRow)
    throw MakeError(ErrorCode::kGeneratedColumnRowValue, column.name);
  binding_->Bind(*column.generated, "generated column function");
  const auto self = static_cast<int>(&column - table.columns.data());
  for (const std::string& name : found.columns) {
    const int read = table.ColumnOrdinal(name);
    if (read < 0) continue;
    if (table.columns[read].auto_increment)
      throw MakeError(ErrorCode::kGeneratedColumnRefAutoInc, column.name);
    if (table.columns[read].generated && read >= self)
      throw MakeError(ErrorCode::kGeneratedColumnNonPrior);
  }
}

void DefinitionScope::CheckDefault(const TableDef& table, const ColumnDef& column) {
  const sql::Expression& tree = binding_->Parse(*column.default_expression);
  const Findings found = Examine(tree, /*in_default=*/true);
  if (!found.function.empty()) {
    throw MakeError(ErrorCode::kDefaultValGeneratedNamedFunctionIsNotAllowed, column.name,
                    found.function);
  }
  if (found.unnamed)
    throw MakeError(ErrorCode::kDefaultValGeneratedFunctionIsNotAllowed, column.name);
  if (found.variable) throw MakeError(ErrorCode::kDefaultValGeneratedVariables, column.name);
  if (tree.kind == NodeKind::kRow)
    throw MakeError(ErrorCode::kDefaultValGeneratedRowValue, column.name);
  binding_->Bind(*column.default_expression, "default value expression");
  const auto self = static_cast<int>(&column - table.columns.data());
  for (const std::string& name : found.columns) {
    const int read = table.ColumnOrdinal(name);
    if (read >= 0 && table.columns[read].auto_increment)
      throw MakeError(ErrorCode::kDefaultValGeneratedRefAutoInc, column.name);
    if (read < 0 || read < self) continue;
    const ColumnDef& other = table.columns[read];
    const bool computed = other.generated || other.default_expression.has_value();
    if (computed) throw MakeError(ErrorCode::kDefaultValGeneratedNonPrior, column.name);
  }
}

void DefinitionScope::CheckConstraint(const TableDef& table, const catalog::CheckDef& check) {
  const sql::Expression& tree = binding_->Parse(check.expression);
  const Findings found = Examine(tree);
  if (found.variable) throw MakeError(ErrorCode::kCheckConstraintVariables, check.name);
  if (found.unnamed) throw MakeError(ErrorCode::kCheckConstraintFunctionIsNotAllowed, check.name);
  if (!found.function.empty()) {
    throw MakeError(ErrorCode::kCheckConstraintNamedFunctionIsNotAllowed, check.name,
                    found.function);
  }
  for (const std::string& name : found.columns) {
    const ColumnDef* column = table.FindColumn(name);
    if (column == nullptr && table.id != TableId()) {  // ALTER TABLE
      throw MakeError(ErrorCode::kBadFieldError, name,
                      fmt::format("check constraint {} expression", check.name));
    }
    if (column == nullptr)
      throw MakeError(ErrorCode::kCheckConstraintRefersUnknownColumn, check.name, name);
    if (column->auto_increment)
      throw MakeError(ErrorCode::kCheckConstraintRefersAutoIncrementColumn, check.name);
  }
  if (IsNonBoolean(tree)) throw MakeError(ErrorCode::kCheckConstraintNotBooleanExpr, check.name);
  binding_->Bind(check.expression, "check constraint expression");
}

std::vector<std::string> ColumnsIn(std::string_view expression) {
  Arena arena;
  std::vector<std::string> names;
  const auto* tree = sql::ParseExpression(arena.Copy(expression), {}, &arena);
  for (std::string& name : Examine(*tree).columns) {
    const bool known = std::any_of(names.begin(), names.end(), [&](const std::string& other) {
      return EqualNames(other, name);
    });
    if (!known) names.push_back(std::move(name));
  }
  return names;
}

bool ReferencesColumn(std::string_view expression, std::string_view column) {
  const std::vector<std::string> names = ColumnsIn(expression);
  return std::any_of(names.begin(), names.end(),
                     [column](const auto& name) { return EqualNames(name, column); });
}

types::Value EvaluateConstantText(SessionContext& session, std::string_view expression,
                                  Arena* arena, types::DataType* type) {
  PlanMemory memory;
  Binder binder(session, BuiltinFunctions(), memory, {}, {});
  auto* scope = memory.arena.New<Scope>();
  scope->block = memory.arena.New<QueryBlock>();
  const Expression* bound = binder.definitions().BindText(expression, scope, plan::Clause::kValues);
  Execution execution(session, Subqueries(), std::span<const Parameter>(), memory.constant_count,
                      memory.state_count);
  Arena scratch;
  EvalContext context = execution.Context(&scratch);
  *type = bound->type();
  return types::CopyValue(bound->Eval(context), arena);
}

}  // namespace sixfold::exec
