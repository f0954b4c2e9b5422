// ProgramRun: the interpreter of stored programs. Every statement of a body goes through
// StatementRunner::RunInProgram, as a client's statement goes through Run; its plan stays with the
// Activation for the next time.
//
// How a trigger runs. core/sql parses its body as a Program of kind kTrigger, in which OLD.a and
// NEW.a are variables (VariableKind::kOldColumn, kNewColumn) like all others, with slots. Make a
// ProgramCode of it once (CompileProgram) and an Activation. Then, for each row:
//
//   1. frame.Put(slot, value, column type) for each OLD and NEW column that the program names;
//   2. ProgramRun run(runner, activation); FunctionScope; CallScope (session_programs.h);
//      run.Execute(). The scopes make its statements part of the one that changes the row, and
//      give the trigger its definer's rights, sql_mode and database;
//   3. BEFORE triggers: read back frame.at(slot) of the NEW columns; SET NEW.a converts to the type
//      that Put gave the slot.
//
// An event is a procedure without parameters: CallScope and Execute().
//
// Conditions. A statement that fails, and one that leaves warnings, looks for a handler: the newest
// group first, in a group the closest match (number, SQLSTATE, class). While a handler runs, the
// handlers of its block and of the blocks in it are out of sight. What no handler takes is thrown.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/exec/statement.h"
#include "core/server/programs/program_code.h"
#include "core/server/programs/program_frame.h"
#include "core/types/error/diagnostics.h"
#include "core/types/error/sql_error.h"

namespace sixfold::server {

class CollectingSink;
class Session;
class StatementRunner;
struct BoundAccount;

/// The rows of an open cursor and where it stands.
struct OpenCursor {
  std::unique_ptr<CollectingSink> rows;
  size_t next = 0;
  ~OpenCursor();
};

/// What one call of a program works with. Kept for later calls: making plans is what costs.
struct Activation {
  explicit Activation(std::shared_ptr<const ProgramCode> program);
  ~Activation();

  const std::shared_ptr<const ProgramCode> code;
  ProgramFrame frame;
  std::vector<std::unique_ptr<exec::PreparedStatement>> plans;  // by instruction
  std::vector<std::unique_ptr<OpenCursor>> cursors;             // null: closed
  std::unique_ptr<BoundAccount> definer;  // whose rights it runs with; null: not yet known
};

class ProgramRun {
 public:
  ProgramRun(StatementRunner& runner, Activation& activation);
  ~ProgramRun();

  /// False: a function ended without RETURN. Its result is in the frame's result_slot().
  bool Execute();

  ProgramFrame& frame() { return activation_.frame; }
  /// An AFTER trigger: NEW's columns stay as they are.
  void FixRow() { row_is_fixed_ = true; }
  bool CanSet(uint32_t slot) const;
  /// A trigger: NEW is a row of this table, which outlives the run.
  void set_table(const catalog::TableDef& table) { table_ = &table; }
  /// Before a procedure gets the variable to set: for a column of NEW that takes UPDATE (1143).
  void RequireSettable(uint32_t slot) const;
  /// What messages call a function's result; outlives the run.
  void set_result_name(std::string_view name) { result_name_ = name; }
  size_t conditions_before_return() const { return conditions_before_return_; }

  /// The condition for which the innermost handler runs; null: none does.
  struct Handled {
    SqlError error;
    types::Severity severity;
    std::vector<types::Condition> conditions;  // the diagnostics area as the handler found it
  };
  const Handled* handled() const;

 private:
  /// Of one block: handlers first … first+count-1 of the code.
  struct Group {
    uint32_t first, count;
  };
  struct RunningHandler {
    const HandlerCode* handler;
    uint32_t group;    // its block's
    size_t groups;     // how many there were when it began
    uint32_t resume;   // CONTINUE: where to go on
    uint64_t cleared;  // cleared_ when it began
    Handled handled;
  };

  void Step(const Instruction& instruction);
  void RunStatement(const Instruction& instruction);
  void RunSelectInto(const Instruction& instruction, const sql::SelectStatement& select);
  void Assign(const Instruction& instruction);
  bool IsTrue(const Instruction& instruction);
  template <typename Use>
  void Evaluate(const Instruction& instruction, Use use);
  void OpenCursorOf(const sql::CursorStatement& statement);
  void Fetch(const sql::CursorStatement& statement);
  void Store(const sql::Expression& target, const types::Value& value, const types::DataType& type);
  void AssignSlot(uint32_t slot, const types::Value& value, const types::DataType& type);

  bool Handle(const SqlError& error, uint32_t resume);
  void HandleWarnings(size_t first, uint32_t resume);
  struct Match {
    const HandlerCode* handler = nullptr;
    uint32_t group = 0;
  };
  Match FindHandler(std::string_view sqlstate, uint32_t number, types::Severity severity) const;
  bool IsHidden(uint32_t group) const;
  void Begin(const Match& match, SqlError error, types::Severity severity, uint32_t resume);
  void EndHandler();

  StatementRunner& runner_;
  Session& session_;
  Activation& activation_;
  const ProgramCode& code_;
  uint32_t next_ = 0;
  std::vector<Group> groups_;
  std::vector<std::unique_ptr<RunningHandler>> running_;
  uint64_t cleared_ = 0;  // how often a statement began with empty diagnostics
  size_t conditions_before_return_ = 0;
  std::string_view result_name_;
  bool row_is_fixed_ = false;
  const catalog::TableDef* table_ = nullptr;
};

}  // namespace sixfold::server
