// SessionPrograms looks up and calls the stored programs of one session. It caches their
// Activations, which hold the plans of their statements, for later calls.
//
// Two scope objects set up the session for a call. CallScope is used for every program: it switches
// to the program's database, sql_mode, connection collation and definer, and enforces the recursion
// limits. FunctionScope is used in addition for functions and triggers, which run inside the
// calling statement: their statements share the caller's transaction but have their own diagnostics
// area.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/engine/plan/stored_programs.h"
#include "core/server/programs/program_run.h"
#include "core/server/session/session.h"

namespace sixfold::txn {
class DefinitionHold;
}

namespace sixfold::server {

class SessionPrograms final : public plan::StoredPrograms {
 public:
  explicit SessionPrograms(StatementRunner& runner);
  ~SessionPrograms() override;

  std::unique_ptr<plan::RowTriggers> OpenTriggers(const catalog::TableDef& table) override;
  std::shared_ptr<plan::StoredFunction> FindFunction(std::string_view schema,
                                                     std::string_view name) override;
  void RequireExecutable(std::string_view schema, std::string_view function) override;
  void RequireAlterable(const catalog::RoutineDef& routine) override;
  types::Value CallFunction(const plan::StoredFunction& function,
                            std::span<const plan::Parameter> arguments, Arena* arena) override;

  /// Returns the compiled routine, or null if it does not exist. Uses the latest definition,
  /// regardless of any open snapshot.
  std::shared_ptr<const ProgramCode> Find(catalog::RoutineType type, std::string_view schema,
                                          std::string_view name);
  /// Returns the compiled routine like Find(), and checks the EXECUTE privilege. Throws
  /// ER_PROCACCESS_DENIED_ERROR (1370) if the session lacks it, whether or not the routine exists.
  std::shared_ptr<const ProgramCode> FindToExecute(catalog::RoutineType type,
                                                   std::string_view schema, std::string_view name);

  /// Returns an Activation for one call of the program, reusing a cached one if possible.
  std::unique_ptr<Activation> AcquireActivation(const std::shared_ptr<const ProgramCode>& code);
  /// Closes the cursors of `activation` and caches it for a later call.
  void ReleaseActivation(std::unique_ptr<Activation> activation);

  /// Prevents other sessions from altering or dropping a procedure while a CALL runs it outside a
  /// transaction.
  class ProcedureHold {
   public:
    /// Takes ownership of `hold`, which may be null.
    ProcedureHold(SessionPrograms& programs, std::unique_ptr<txn::DefinitionHold> hold);
    ~ProcedureHold();
    ProcedureHold(const ProcedureHold&) = delete;
    ProcedureHold& operator=(const ProcedureHold&) = delete;

   private:
    SessionPrograms& programs_;
  };
  /// Releases the holds of all running procedures. Call this before a statement that may alter or
  /// drop a procedure that the session itself is running.
  void ReleaseProcedureHolds();

  /// Returns the innermost running program, or null if there is none.
  ProgramRun* running() { return runs_.empty() ? nullptr : runs_.back(); }
  /// Returns the condition of the innermost running handler of any running program, or null if no
  /// handler is running.
  const ProgramRun::HandledCondition* handled() const;

 private:
  friend class CallScope;

  StatementRunner& runner_;
  /// The Activations that are not in use, keyed by the version number of the program's definition.
  std::unordered_map<uint64_t, std::vector<std::unique_ptr<Activation>>> idle_;
  std::vector<ProgramRun*> runs_;
  /// The routines that are running, outermost first, for the recursion checks.
  std::vector<const catalog::RoutineDef*> called_;
  std::vector<std::unique_ptr<txn::DefinitionHold>> holds_;
};

/// Switches the session to a routine's environment and definer for the duration of a call. The
/// constructor throws:
/// - ER_SP_NO_RECURSION (1424) if a function or trigger calls itself;
/// - ER_SP_RECURSION_LIMIT (1456) if a procedure exceeds max_sp_recursion_depth;
/// - ER_NO_SUCH_USER (1449) if the definer does not exist.
class CallScope {
 public:
  CallScope(StatementRunner& runner, Activation& activation, ProgramRun& run);
  ~CallScope();
  CallScope(const CallScope&) = delete;
  CallScope& operator=(const CallScope&) = delete;

 private:
  void CheckRecursion(const catalog::RoutineDef& routine) const;

  SessionPrograms& programs_;
  Session& session_;
  Activation& activation_;
  SessionSettings::Environment environment_;
  bool switched_account_ = false;
  /// The caller's account name, while the definer's privileges apply.
  std::string account_;
};

/// Runs a function or trigger as part of the calling statement. For the lifetime of this object,
/// the session has a separate diagnostics area and savepoint level.
class FunctionScope {
 public:
  explicit FunctionScope(StatementRunner& runner);
  /// Passes the conditions from index `first` on to the caller when the scope ends. These are the
  /// warnings that RETURN raised. By default no conditions are passed.
  void set_first_condition(size_t first) { first_condition_ = first; }
  ~FunctionScope();
  FunctionScope(const FunctionScope&) = delete;
  FunctionScope& operator=(const FunctionScope&) = delete;

 private:
  StatementRunner& runner_;
  LastStatementInfo caller_state_;
  size_t first_condition_ = SIZE_MAX;
};

}  // namespace sixfold::server
