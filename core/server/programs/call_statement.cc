// Executes CALL: passes the arguments, runs the procedure, and copies the OUT and INOUT parameters
// back into the caller's variables.
#include "core/engine/sql/ast/ast.h"
#include "core/engine/txn/lock/definition_hold.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/error/sql_error.h"
#include "core/protocol/constants.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/programs/session_programs.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

/// Returns true if `argument` can receive an OUT or INOUT parameter. `caller` is the stored program
/// that contains the CALL, or null.
bool IsVariable(const sql::Expression& argument, const ProgramRun* caller) {
  if (argument.kind == sql::Expression::Kind::kUserVariable) return true;
  const auto* parameter = sql::TryAs<sql::Parameter>(&argument);
  if (parameter == nullptr) return false;
  return caller == nullptr || parameter->variable.empty() || caller->CanSet(parameter->ordinal);
}

std::string SchemaOf(const StatementContext& context, const sql::TableName& name) {
  std::string schema(name.schema.empty() ? std::string_view(context.session.current_schema())
                                         : name.schema);
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  return schema;
}

/// Protects the procedure from being altered or dropped. Inside a transaction, the protection lasts
/// until the transaction ends and null is returned. Otherwise it lasts as long as the returned
/// object.
std::unique_ptr<txn::DefinitionHold> LockProcedureDefinition(Session& session, bool in_function,
                                                             std::string_view schema,
                                                             std::string_view name) {
  constexpr auto kProcedure = catalog::RoutineType::kProcedure;
  if (in_function || session.transaction_state().in_transaction()) {
    session.transaction().LockRoutineForUse(schema, kProcedure, name);
    return nullptr;
  }
  return WithCatalog(session, [&](txn::CatalogView&) {
    return session.transaction().HoldRoutine(schema, kProcedure, name);
  });
}

std::shared_ptr<const ProgramCode> FindProcedure(StatementContext& context,
                                                 const std::string& schema,
                                                 const sql::TableName& name) {
  std::shared_ptr<const ProgramCode> code =
      context.runner.programs().FindToExecute(catalog::RoutineType::kProcedure, schema, name.table);
  if (code == nullptr) {
    throw MakeError(ErrorCode::kSpDoesNotExist, "PROCEDURE",
                    fmt::format("{}.{}", schema, name.table));
  }
  return code;
}

void CheckCall(StatementContext& context, const sql::CallStatement& call, const ProgramCode& code) {
  const std::string name = code.routine->schema + "." + code.routine->name;
  const sql::Program& program = *code.program;
  if (call.arguments.size() != program.parameter_count) {
    throw MakeError(ErrorCode::kSpWrongNoOfArgs, "PROCEDURE", name, program.parameter_count,
                    call.arguments.size());
  }
  for (uint32_t i = 0; i < program.parameter_count; ++i) {
    if (program.variables[i].mode == sql::ParameterMode::kIn) continue;
    const ProgramRun* caller = context.runner.programs().running();
    if (!IsVariable(*call.arguments[i], caller))
      throw MakeError(ErrorCode::kSpNotVarArg, i + 1, name);
    const auto* local = sql::TryAs<sql::Parameter>(call.arguments[i]);
    if (caller != nullptr && local != nullptr && !local->variable.empty())
      caller->RequireSettable(local->ordinal);
  }
  if (context.runner.bracket().in_function()) sql::RequireAllowedInFunction(program, "function");
  const bool accepts_result_sets =
      (context.session.settings().capabilities() & protocol::capability::kMultiResults) != 0;
  if (program.returns_rows && !accepts_result_sets) throw MakeError(ErrorCode::kSpBadselect, name);
}

void PassArguments(StatementContext& context, const sql::CallStatement& call,
                   Activation* activation) {
  const sql::Program& program = *activation->code->program;
  for (uint32_t i = 0; i < program.parameter_count; ++i) {
    const sql::ProgramVariable& parameter = program.variables[i];
    if (parameter.mode == sql::ParameterMode::kOut) continue;
    const ConstantValue value =
        EvaluateExpression(context.runner, *call.arguments[i], context.text);
    activation->frame.Assign(context.session, i, parameter.name, value.value, value.type);
  }
}

/// Returns the values of OUT and INOUT parameters whose arguments are `?` markers. They go to the
/// user variables of EXECUTE ... USING or, in the binary protocol, to the client as a result set.
class ParameterResults {
 public:
  explicit ParameterResults(StatementContext& context) : context_(context) {}

  void Add(const sql::ProgramVariable& parameter, const sql::Parameter& argument,
           const plan::Parameter& result) {
    if (const sql::ExecuteStatement* execute = context_.runner.execute()) {
      context_.session.SetUserVariable(execute->using_variables[argument.ordinal], result.value,
                                       result.type);
      return;
    }
    plan::ResultColumn column;
    column.name = parameter.name;
    column.type = result.type;
    columns_.push_back(std::move(column));
    values_.push_back(result.value);
  }

  void Send() const {
    if (columns_.empty()) return;
    types::RowBatch row(static_cast<uint32_t>(columns_.size()), 1);
    for (uint32_t i = 0; i < values_.size(); ++i) row.at(i, 0) = values_[i];
    row.set_rows(1);
    context_.runner.reply().WriteOutParameters(columns_, row);
  }

 private:
  StatementContext& context_;
  std::vector<plan::ResultColumn> columns_;
  std::vector<types::Value> values_;
};

/// Copies the OUT and INOUT parameters back into their arguments. `caller` is the stored program
/// that contains the CALL, or null.
void ReturnArguments(StatementContext& context, const sql::CallStatement& call,
                     const Activation& activation, ProgramRun* caller) {
  const sql::Program& program = *activation.code->program;
  ParameterResults results(context);
  for (uint32_t i = 0; i < program.parameter_count; ++i) {
    if (program.variables[i].mode == sql::ParameterMode::kIn) continue;
    const plan::Parameter& result = activation.frame.at(i);
    const sql::Expression& target = *call.arguments[i];
    if (const auto* variable = sql::TryAs<sql::UserVariable>(&target)) {
      context.session.SetUserVariable(variable->name, result.value, result.type);
    } else if (const auto& local = sql::As<sql::Parameter>(target); !local.variable.empty()) {
      caller->frame().Assign(context.session, local.ordinal, local.variable, result.value,
                             result.type);
    } else {
      results.Add(program.variables[i], local, result);
    }
  }
  results.Send();
}

}  // namespace

exec::StatementResult Call(StatementContext& context, const sql::CallStatement& call) {
  RequireStack();
  SessionPrograms& programs = context.runner.programs();
  const std::string schema = SchemaOf(context, call.procedure);
  const SessionPrograms::ProcedureHold hold(
      programs, LockProcedureDefinition(context.session, context.runner.bracket().in_function(),
                                        schema, call.procedure.table));
  const std::shared_ptr<const ProgramCode> code = FindProcedure(context, schema, call.procedure);
  CheckCall(context, call, *code);
  std::unique_ptr<Activation> activation = programs.AcquireActivation(code);
  PassArguments(context, call, activation.get());
  ProgramRun* caller = programs.running();
  ProgramRun run(context.runner, *activation);
  {
    const CallScope scope(context.runner, *activation, run);
    run.Execute();
  }
  ReturnArguments(context, call, *activation, caller);
  programs.ReleaseActivation(std::move(activation));
  exec::StatementResult result;  // Reports the row count of the procedure's last statement.
  result.affected_rows = static_cast<uint64_t>(std::max<int64_t>(0, context.session.row_count()));
  return result;
}

}  // namespace sixfold::server
