// ProgramRun is the interpreter of stored programs. Each statement of a program goes through
// StatementRunner::RunInProgram, as a client's statement goes through StatementRunner::Run. The
// statement's plan is cached in the Activation for the next execution.
//
// Triggers. core/engine/sql parses the body of a trigger as a Program of kind kTrigger, in which
// OLD.a and NEW.a are ordinary variables with slots (VariableKind::kOldColumn and kNewColumn). The
// caller creates a ProgramCode (CompileProgram) and an Activation once, and then does the following
// for each row:
//
// 1. It calls frame.Put(slot, value, column type) for each OLD and NEW column that the program
//    refers to.
// 2. It creates a ProgramRun, a FunctionScope and a CallScope (session_programs.h), and calls
//    Execute(). The scopes make the trigger's statements part of the statement that changes the
//    row, and give them the trigger's definer, sql_mode and database.
// 3. For a BEFORE trigger, it reads the NEW columns back with frame.at(slot). SET NEW.a converts
//    its value to the type that Put() gave the slot.
//
// Events. An event runs as a procedure without parameters: it needs only a CallScope and Execute().
//
// Conditions. When a statement fails or raises warnings, the interpreter looks for a handler. The
// handlers of one block form a group. Groups are searched from the innermost outward, and within a
// group the most specific match wins: error number, then SQLSTATE, then class. While a handler
// runs, the handlers of its own block and of the blocks nested in that block are hidden. An error
// that no handler matches is thrown to the caller.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/engine/exec/statement.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/programs/program_code.h"
#include "core/server/programs/program_frame.h"

namespace sixfold::server {

class CollectingSink;
class Session;
class StatementRunner;
struct BoundAccount;

/// The materialized rows of an open cursor and the position of the next FETCH.
struct CursorState {
  std::unique_ptr<CollectingSink> rows;
  size_t next = 0;
  ~CursorState();
};

/// The state used by one call of a program. It is reused for later calls, because building the
/// plans is expensive.
struct Activation {
  explicit Activation(std::shared_ptr<const ProgramCode> program);
  ~Activation();

  const std::shared_ptr<const ProgramCode> code;
  ProgramFrame frame;
  std::vector<std::unique_ptr<exec::PreparedStatement>> plans;  // Indexed by instruction.
  std::vector<std::unique_ptr<CursorState>> cursors;            // Null for a closed cursor.
  std::unique_ptr<BoundAccount> definer;  // The definer's account; null until first needed.
};

/// One execution of a stored program.
class ProgramRun {
 public:
  ProgramRun(StatementRunner& runner, Activation& activation);
  ~ProgramRun();

  /// Runs the program. Returns true if it ended with RETURN, in which case the return value is in
  /// the frame at ProgramCode::result_slot(). Throws SqlError if an error is not handled.
  bool Execute();

  const ProgramCode& code() const { return code_; }
  ProgramFrame& frame() { return activation_.frame; }
  /// Makes the NEW columns read-only, as they are in an AFTER trigger.
  void MakeNewRowReadOnly() { new_row_read_only_ = true; }
  /// Returns true if the variable is assignable, that is, neither an OLD column nor a read-only NEW
  /// column.
  bool CanSet(uint32_t slot) const;
  /// Sets the table whose rows a trigger's OLD and NEW refer to. `table` must outlive this object.
  void set_table(const catalog::TableDef& table) { table_ = &table; }
  /// Checks a variable that is passed as an OUT or INOUT argument. Throws
  /// ER_COLUMNACCESS_DENIED_ERROR (1143) if it is a NEW column on which the session lacks the
  /// UPDATE privilege.
  void RequireSettable(uint32_t slot) const;
  /// Sets the name that messages use for a function's return value. `name` must outlive this
  /// object.
  void set_result_name(std::string_view name) { result_name_ = name; }
  /// Returns the number of conditions in the diagnostics area before RETURN was evaluated.
  size_t conditions_before_return() const { return conditions_before_return_; }

  /// The condition that activated a handler.
  struct HandledCondition {
    SqlError error;
    types::Severity severity;
    std::vector<types::Condition> conditions;  // The diagnostics area on entry to the handler.
  };
  /// Returns the condition of the innermost running handler, or null if no handler is running.
  const HandledCondition* handled() const;

 private:
  /// The handlers of one block: `count` entries of ProgramCode::handlers, starting at `first`.
  struct Group {
    uint32_t first, count;
  };
  struct RunningHandler {
    const HandlerCode* handler;
    uint32_t group;        // The group of the handler's block.
    size_t groups;         // The number of groups on entry to the handler.
    uint32_t resume;       // The instruction at which a CONTINUE handler resumes.
    uint64_t clear_count;  // The value of clear_count_ on entry to the handler.
    HandledCondition handled;
  };

  void Step(const Instruction& instruction);
  void RunStatement(const Instruction& instruction);
  void RunSelectInto(const Instruction& instruction, const sql::SelectStatement& select);
  void Assign(const Instruction& instruction);
  bool IsTrue(const Instruction& instruction);
  template <typename Use>
  void Evaluate(const Instruction& instruction, Use use);
  void OpenDeclaredCursor(const sql::CursorStatement& statement);
  void Fetch(const sql::CursorStatement& statement);
  void Store(const sql::Expression& target, const types::Value& value, const types::DataType& type);
  void AssignSlot(uint32_t slot, const types::Value& value, const types::DataType& type);

  /// Enters the handler for `error`. Returns false if there is none or the error cannot be handled.
  bool Handle(const SqlError& error, uint32_t resume);
  /// Enters the handler, if any, for the warnings in the diagnostics area from index `first` on.
  void HandleWarnings(size_t first, uint32_t resume);
  struct Match {
    const HandlerCode* handler = nullptr;
    uint32_t group = 0;
  };
  Match FindHandler(std::string_view sqlstate, uint32_t number, types::Severity severity) const;
  bool IsHidden(uint32_t group) const;
  void EnterHandler(const Match& match, SqlError error, types::Severity severity, uint32_t resume);
  void EndHandler();

  StatementRunner& runner_;
  Session& session_;
  Activation& activation_;
  const ProgramCode& code_;
  uint32_t next_ = 0;
  std::vector<Group> groups_;
  std::vector<std::unique_ptr<RunningHandler>> running_;
  uint64_t clear_count_ = 0;  // How many times an instruction has cleared the diagnostics area.
  size_t conditions_before_return_ = 0;
  std::string_view result_name_;
  bool new_row_read_only_ = false;
  const catalog::TableDef* table_ = nullptr;
};

}  // namespace sixfold::server
