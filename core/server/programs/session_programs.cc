#include "core/server/programs/session_programs.h"

#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/plan/services/model_endpoints.h"
#include "core/engine/txn/lock/definition_hold.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/text/collation.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/instance.h"
#include "core/server/programs/builtin_routines.h"
#include "core/server/programs/program_cache.h"
#include "core/server/programs/table_triggers.h"
#include "core/server/server.h"

namespace sixfold::server {
namespace {

using catalog::RoutineType;

/// The cache of idle Activations is emptied when it holds this many programs.
constexpr size_t kMaxIdlePrograms = 512;

struct FunctionWithCode final : plan::StoredFunction {
  std::shared_ptr<const ProgramCode> code;
};

/// Returns the model that the function's ALIAS clause names, or null if it has an ordinary body.
std::shared_ptr<const plan::RemoteModel> AliasedModel(const sql::Program& program) {
  const sql::ModelAlias* alias = program.alias;
  if (alias == nullptr) return nullptr;
  auto model = std::make_shared<plan::RemoteModel>();
  model->kind = alias->service == sql::ModelAlias::Service::kBedrock ? plan::ModelKind::kBedrock
                                                                     : plan::ModelKind::kSageMaker;
  model->name = alias->name;
  for (const sql::ProgramVariable& parameter : program.variables)
    model->parameters.emplace_back(parameter.name);
  model->max_batch_rows = alias->max_batch_rows;
  model->content_type = alias->content_type;
  model->accept = alias->accept;
  model->timeout_ms = alias->timeout_ms;
  return model;
}

/// Checks the EXECUTE privilege. It is granted by name, so the routine need not exist.
void RequireExecutePrivilege(StatementRunner& runner, RoutineType type, std::string_view schema,
                             std::string_view name) {
  catalog::RoutineDef named;
  named.type = type;
  named.schema = schema;
  named.name = name;
  runner.server().accounts().RequireRoutine(runner.session(), catalog::Privilege::kExecute, named);
}

}  // namespace

SessionPrograms::SessionPrograms(StatementRunner& runner) : runner_(runner) {}
SessionPrograms::~SessionPrograms() = default;

std::shared_ptr<const ProgramCode> SessionPrograms::Find(RoutineType type, std::string_view schema,
                                                         std::string_view name) {
  Server& server = runner_.server();
  catalog::RoutinePtr routine =
      server.instance().transactions()->catalog().Routine(schema, type, name).definition;
  if (routine == nullptr) routine = FindBuiltinRoutine(schema, type, name);
  return routine == nullptr ? nullptr : server.program_cache().Find(routine);
}

std::shared_ptr<const ProgramCode> SessionPrograms::FindToExecute(RoutineType type,
                                                                  std::string_view schema,
                                                                  std::string_view name) {
  std::shared_ptr<const ProgramCode> code = Find(type, schema, name);
  if (!schema.empty())
    RequireExecutePrivilege(runner_, type, schema, code != nullptr ? code->routine->name : name);
  return code;
}

std::unique_ptr<Activation> SessionPrograms::AcquireActivation(
    const std::shared_ptr<const ProgramCode>& code) {
  const auto found = idle_.find(code->routine->version);
  if (found == idle_.end() || found->second.empty()) return std::make_unique<Activation>(code);
  std::unique_ptr<Activation> activation = std::move(found->second.back());
  found->second.pop_back();
  activation->frame.Clear();
  return activation;
}

void SessionPrograms::ReleaseActivation(std::unique_ptr<Activation> activation) {
  for (std::unique_ptr<CursorState>& cursor : activation->cursors) cursor.reset();
  if (idle_.size() >= kMaxIdlePrograms) idle_.clear();
  idle_[activation->code->routine->version].push_back(std::move(activation));
}

SessionPrograms::ProcedureHold::ProcedureHold(SessionPrograms& programs,
                                              std::unique_ptr<txn::DefinitionHold> hold)
    : programs_(programs) {
  programs_.holds_.push_back(std::move(hold));
}

SessionPrograms::ProcedureHold::~ProcedureHold() { programs_.holds_.pop_back(); }

void SessionPrograms::ReleaseProcedureHolds() {
  for (std::unique_ptr<txn::DefinitionHold>& hold : holds_) hold.reset();
}

const ProgramRun::HandledCondition* SessionPrograms::handled() const {
  for (size_t i = runs_.size(); i-- > 0;) {
    if (const ProgramRun::HandledCondition* handled = runs_[i]->handled()) return handled;
  }
  return nullptr;
}

std::unique_ptr<plan::RowTriggers> SessionPrograms::OpenTriggers(const catalog::TableDef& table) {
  return std::make_unique<TableTriggers>(runner_, table);
}

// ---- functions ----

std::shared_ptr<plan::StoredFunction> SessionPrograms::FindFunction(std::string_view schema,
                                                                    std::string_view name) {
  const std::string_view where =
      schema.empty() ? std::string_view(runner_.session().current_schema()) : schema;
  std::shared_ptr<const ProgramCode> code = FindToExecute(RoutineType::kFunction, where, name);
  if (code == nullptr) return nullptr;
  const catalog::RoutineDef& routine = *code->routine;
  auto function = std::make_shared<FunctionWithCode>();
  function->schema = routine.schema;
  function->name = routine.name;
  function->version = IsBuiltin(routine) ? 0 : routine.version;
  function->deterministic = routine.deterministic;
  function->returns = code->types[code->result_slot()];
  function->parameters.assign(code->types.begin(),
                              code->types.begin() + code->program->parameter_count);
  function->model = AliasedModel(*code->program);
  function->code = std::move(code);
  return function;
}

void SessionPrograms::RequireExecutable(std::string_view schema, std::string_view function) {
  RequireExecutePrivilege(runner_, RoutineType::kFunction, schema, function);
}

void SessionPrograms::RequireAlterable(const catalog::RoutineDef& routine) {
  runner_.server().accounts().RequireRoutine(runner_.session(), catalog::Privilege::kAlterRoutine,
                                             routine);
}

types::Value SessionPrograms::CallFunction(const plan::StoredFunction& function,
                                           std::span<const plan::Parameter> arguments,
                                           Arena* arena) {
  RequireStack();
  const auto& code = static_cast<const FunctionWithCode&>(function).code;
  std::unique_ptr<Activation> activation = AcquireActivation(code);
  Session& session = runner_.session();
  ProgramRun run(runner_, *activation);
  run.set_result_name(function.called_as);
  for (uint32_t i = 0; i < arguments.size(); ++i) {
    activation->frame.Assign(session, i, code->program->variables[i].name, arguments[i].value,
                             arguments[i].type);
  }
  const auto execute = [&] {
    FunctionScope function_scope(runner_);
    const CallScope scope(runner_, *activation, run);
    if (!run.Execute()) throw MakeError(ErrorCode::kSpNoreturnend, function.name);
    function_scope.set_first_condition(run.conditions_before_return());
  };
  if (code->routine->security_invoker && function.called_by != nullptr) {
    plan::RunAsDefinerOf(function.called_by.get(), session, execute);
  } else {
    execute();
  }
  const types::Value result =
      types::CopyValue(activation->frame.at(code->result_slot()).value, arena);
  ReleaseActivation(std::move(activation));
  return result;
}

// ---- scopes ----

CallScope::CallScope(StatementRunner& runner, Activation& activation, ProgramRun& run)
    : programs_(runner.programs()), session_(runner.session()), activation_(activation) {
  const catalog::RoutineDef& routine = *activation.code->routine;
  CheckRecursion(routine);
  if (!routine.security_invoker && routine.definer != session_.account()) {
    if (activation.definer == nullptr) {
      activation.definer = session_.server().accounts().Definer(routine.definer);
    }
    account_ = routine.definer;
    switched_account_ = true;
    session_.security().SwapAccount(&activation.definer, &account_);
  }
  environment_ = {routine.schema, routine.sql_mode,
                  types::FindCollation(routine.collation_connection)};
  session_.settings().SwapEnvironment(&environment_);
  programs_.runs_.push_back(&run);
  programs_.called_.push_back(&routine);
}

CallScope::~CallScope() {
  programs_.called_.pop_back();
  programs_.runs_.pop_back();
  session_.settings().SwapEnvironment(&environment_);
  if (switched_account_) session_.security().SwapAccount(&activation_.definer, &account_);
}

void CallScope::CheckRecursion(const catalog::RoutineDef& routine) const {
  uint64_t depth = 0;
  for (const catalog::RoutineDef* called : programs_.called_) {
    depth += called->version == routine.version ? 1 : 0;
  }
  if (depth == 0) return;
  if (routine.type != RoutineType::kProcedure) throw MakeError(ErrorCode::kSpNoRecursion);
  const uint64_t limit = session_.UnsignedVariable("max_sp_recursion_depth");
  if (depth > limit) throw MakeError(ErrorCode::kSpRecursionLimit, limit, routine.name);
}

FunctionScope::FunctionScope(StatementRunner& runner) : runner_(runner) {
  // A function or trigger can have effects that no rollback undoes, such as SET GLOBAL.
  runner_.session().transaction().AwaitDependencies();
  caller_state_ = runner_.session().statement().BeginFunction();
  runner_.bracket().EnterFunction();
  runner_.session().transaction().OpenSavepointLevel();
}

FunctionScope::~FunctionScope() {
  // The transaction object still exists even if a deadlock has rolled the transaction back.
  runner_.session().transaction().CloseSavepointLevel();
  runner_.bracket().LeaveFunction();
  runner_.session().statement().EndFunction(std::move(caller_state_), first_condition_);
}

}  // namespace sixfold::server
