#include "core/server/programs/program_run.h"

#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/sql_mode.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

using Op = Instruction::Op;

/// A result sink that passes the single value of a DoStatement to `use`.
template <typename Use>
class ValueSink final : public exec::ResultSink {
 public:
  explicit ValueSink(Use& use) : use_(use) {}
  void BeginRows(std::span<const plan::ResultColumn> columns) override { type_ = &columns[0].type; }
  void AddRows(const types::RowBatch& batch) override { use_(batch.at(0, 0), *type_); }
  void EndRows() override {}

 private:
  Use& use_;
  const types::DataType* type_ = nullptr;
};

/// Returns true if the instruction starts with an empty diagnostics area. This holds for all
/// instructions that do work, except for statements that read the diagnostics area.
bool ClearsDiagnostics(const Instruction& instruction) {
  switch (instruction.op) {
    case Op::kStatement:
      return !sql::HasTrait(*instruction.statement, sql::Trait::kKeepsDiagnostics);
    case Op::kAssign:
    case Op::kOperand:
    case Op::kJumpUnless:
    case Op::kOpen:
    case Op::kFetch:
    case Op::kClose:
    case Op::kReturn:
      return true;
    default:
      return false;
  }
}

/// In strict mode, turns the warnings raised during an assignment into errors, as in a data change
/// statement.
class StrictAssignment {
 public:
  explicit StrictAssignment(Session& session) : diagnostics_(session.diagnostics()) {
    diagnostics_.set_strict((session.sql_mode() & types::kSqlModeStrict) != 0);
  }
  ~StrictAssignment() { diagnostics_.set_strict(false); }

 private:
  types::Diagnostics& diagnostics_;
};

bool SelectsIntoLocalVariables(const sql::SelectStatement& select) {
  for (const sql::Expression* target : select.query->into.variables) {
    if (target->kind == sql::Expression::Kind::kParameter) return true;
  }
  return false;
}

}  // namespace

CursorState::~CursorState() = default;

Activation::Activation(std::shared_ptr<const ProgramCode> program)
    : code(std::move(program)),
      frame(code->types),
      plans(code->code.size()),
      cursors(code->program->cursors.size()) {}

Activation::~Activation() = default;

ProgramRun::ProgramRun(StatementRunner& runner, Activation& activation)
    : runner_(runner),
      session_(runner.session()),
      activation_(activation),
      code_(*activation.code) {}

ProgramRun::~ProgramRun() = default;

bool ProgramRun::CanSet(uint32_t slot) const {
  const sql::VariableKind kind = code_.program->variables[slot].kind;
  return kind != sql::VariableKind::kOldColumn &&
         (kind != sql::VariableKind::kNewColumn || !new_row_read_only_);
}

void ProgramRun::RequireSettable(uint32_t slot) const {
  const sql::ProgramVariable& variable = code_.program->variables[slot];
  if (variable.kind != sql::VariableKind::kNewColumn) return;
  CHECK(table_ != nullptr);
  session_.RequirePrivilege("UPDATE", table_->schema, table_->name, variable.name);
}

bool ProgramRun::Execute() {
  for (;;) {
    const Instruction& instruction = code_.code[next_];
    if (instruction.op == Op::kEnd) return false;
    ++next_;
    session_.CheckInterrupted();
    if (ClearsDiagnostics(instruction)) {
      session_.statement().ClearDiagnostics();
      ++clear_count_;
    }
    const size_t known = session_.diagnostics().conditions().size();
    try {
      Step(instruction);
      if (instruction.op == Op::kReturn) return true;
    } catch (const SqlError& error) {
      if (!Handle(error, instruction.after)) throw;
      continue;
    }
    if (groups_.empty()) continue;
    if (session_.diagnostics().conditions().size() > known) HandleWarnings(known, next_);
  }
}

void ProgramRun::Step(const Instruction& instruction) {
  switch (instruction.op) {
    case Op::kStatement:
      return RunStatement(instruction);
    case Op::kAssign:
      return Assign(instruction);
    case Op::kOperand:
      return Evaluate(instruction, [&](const types::Value& value, const types::DataType& type) {
        activation_.frame.Put(instruction.slot, value, type);
      });
    case Op::kJump:
      next_ = instruction.to;
      return;
    case Op::kJumpUnless:
      if (!IsTrue(instruction)) next_ = instruction.to;
      return;
    case Op::kResetCursors:
      for (uint32_t i = 0; i < instruction.count; ++i) {
        activation_.cursors[instruction.slot + i].reset();
      }
      return;
    case Op::kOpen:
      return OpenDeclaredCursor(sql::As<sql::CursorStatement>(*instruction.statement));
    case Op::kFetch:
      return Fetch(sql::As<sql::CursorStatement>(*instruction.statement));
    case Op::kClose:
      if (activation_.cursors[instruction.slot] == nullptr) {
        throw MakeError(ErrorCode::kSpCursorNotOpen);
      }
      activation_.cursors[instruction.slot].reset();
      return;
    case Op::kAddHandlers:
      groups_.push_back({instruction.slot, instruction.count});
      return;
    case Op::kDropHandlers:
      groups_.resize(groups_.size() - instruction.count);
      return;
    case Op::kEndHandler:
      return EndHandler();
    case Op::kReturn: {
      const StrictAssignment strict(session_);
      conditions_before_return_ = session_.diagnostics().conditions().size();
      return Evaluate(instruction, [&](const types::Value& value, const types::DataType& type) {
        AssignSlot(code_.result_slot(), value, type);
      });
    }
    case Op::kNoCase:
      throw MakeError(ErrorCode::kSpCaseNotFound);
    case Op::kEnd:
      return;
  }
}

// ---- statements and values ----

void ProgramRun::RunStatement(const Instruction& instruction) {
  const sql::Statement& tree = *instruction.statement;
  const auto* select = sql::TryAs<sql::SelectStatement>(&tree);
  if (select != nullptr && SelectsIntoLocalVariables(*select)) {
    return RunSelectInto(instruction, *select);
  }
  StatementRequest request;
  request.tree = &tree;
  request.text = code_.text;
  request.parameters = activation_.frame.values();
  request.slot = {PlanSlot::Owner::kStoredProgram,
                  &activation_.plans[&instruction - code_.code.data()]};
  runner_.RunInProgram(request);
}

void ProgramRun::RunSelectInto(const Instruction& instruction, const sql::SelectStatement& select) {
  CollectingSink row;
  StatementRequest request;
  request.tree = &select;
  request.text = code_.text;
  request.parameters = activation_.frame.values();
  request.slot = {PlanSlot::Owner::kStoredProgram,
                  &activation_.plans[&instruction - code_.code.data()]};
  request.sink = &row;
  const auto store = [&] {
    if (row.rows().empty()) return;
    const auto& targets = select.query->into.variables;
    for (size_t i = 0; i < targets.size(); ++i) {
      Store(*targets[i], row.rows()[0][i], row.columns()[i].type);
    }
  };
  const StrictAssignment strict(session_);
  try {
    runner_.RunInProgram(request);
  } catch (const SqlError& error) {
    if (error.code() == ErrorCode::kTooManyRows) store();  // The first row is still assigned.
    throw;
  }
  store();
}

template <typename Use>
void ProgramRun::Evaluate(const Instruction& instruction, Use use) {
  // Inside a function, NOW() is the start time of the calling statement.
  if (!runner_.bracket().in_function()) session_.BeginProgramStatement();
  ValueSink<Use> sink(use);
  StatementRequest request;
  request.tree = instruction.statement;
  request.text = code_.text;
  request.parameters = activation_.frame.values();
  request.slot = {PlanSlot::Owner::kStoredProgram,
                  &activation_.plans[&instruction - code_.code.data()]};
  request.sink = &sink;
  runner_.EvaluateExpressions(request);
}

void ProgramRun::Assign(const Instruction& instruction) {
  if (instruction.statement == nullptr) {
    for (uint32_t i = 0; i < instruction.count; ++i)
      activation_.frame.SetNull(instruction.slot + i);
    return;
  }
  const StrictAssignment strict(session_);
  Evaluate(instruction, [&](const types::Value& value, const types::DataType& type) {
    for (uint32_t i = 0; i < instruction.count; ++i) AssignSlot(instruction.slot + i, value, type);
  });
}

bool ProgramRun::IsTrue(const Instruction& instruction) {
  bool result = false;
  Evaluate(instruction, [&](const types::Value& value, const types::DataType& type) {
    if (value.is_null()) return;
    Arena arena;
    types::ConversionContext context;
    context.sql_mode = session_.sql_mode();
    context.diagnostics = &session_.diagnostics();
    context.arena = &arena;
    result = types::ToBool(value, type, context);
  });
  return result;
}

void ProgramRun::AssignSlot(uint32_t slot, const types::Value& value, const types::DataType& type) {
  const std::string_view name =
      slot < code_.program->variables.size() ? code_.program->variables[slot].name : result_name_;
  activation_.frame.Assign(session_, slot, name, value, type);
}

void ProgramRun::Store(const sql::Expression& target, const types::Value& value,
                       const types::DataType& type) {
  if (const auto* variable = sql::TryAs<sql::Parameter>(&target)) {
    return AssignSlot(variable->ordinal, value, type);
  }
  session_.SetUserVariable(sql::As<sql::UserVariable>(target).name, value, type);
}

// ---- cursors ----

void ProgramRun::OpenDeclaredCursor(const sql::CursorStatement& statement) {
  std::unique_ptr<CursorState>& cursor = activation_.cursors[statement.cursor];
  if (cursor != nullptr) throw MakeError(ErrorCode::kSpCursorAlreadyOpen);
  auto opened = std::make_unique<CursorState>();
  opened->rows = std::make_unique<CollectingSink>();
  StatementRequest request;
  request.tree = code_.program->cursors[statement.cursor].query;
  request.text = code_.text;
  request.parameters = activation_.frame.values();
  request.slot = {PlanSlot::Owner::kStoredProgram, &activation_.plans[next_ - 1]};
  request.sink = opened->rows.get();
  runner_.RunInProgram(request);
  cursor = std::move(opened);
}

void ProgramRun::Fetch(const sql::CursorStatement& statement) {
  CursorState* cursor = activation_.cursors[statement.cursor].get();
  if (cursor == nullptr) throw MakeError(ErrorCode::kSpCursorNotOpen);
  const auto& columns = cursor->rows->columns();
  if (columns.size() != statement.variables.size()) {
    throw MakeError(ErrorCode::kSpWrongNoOfFetchArgs);
  }
  if (cursor->next == cursor->rows->rows().size()) throw MakeError(ErrorCode::kSpFetchNoData);
  const std::vector<types::Value>& row = cursor->rows->rows()[cursor->next++];
  for (size_t i = 0; i < row.size(); ++i) {
    AssignSlot(statement.variables[i], row[i], columns[i].type);
  }
}

}  // namespace sixfold::server
