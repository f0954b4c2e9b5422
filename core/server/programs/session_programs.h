// SessionPrograms: the stored programs of one session: finds them, calls them, and keeps what their
// calls made (Activations, with the plans of their statements) for the next calls.
//
// Who calls a function stays inside its statement: FunctionScope gives the function's statements
// the caller's transaction and diagnostics of their own. CallScope is for every routine: its
// database, sql_mode and character set, the definer's rights, and the limits on recursion.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/plan/stored_programs.h"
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

  /// Null: there is none. Of the newest definition, whatever snapshot is open.
  std::shared_ptr<const ProgramCode> Find(catalog::RoutineType type, std::string_view schema,
                                          std::string_view name);
  /// The same; throws 1370 to who may not execute it, whether it is there or not.
  std::shared_ptr<const ProgramCode> FindToExecute(catalog::RoutineType type,
                                                   std::string_view schema, std::string_view name);

  /// For one call of the program.
  std::unique_ptr<Activation> Take(const std::shared_ptr<const ProgramCode>& code);
  void GiveBack(std::unique_ptr<Activation> activation);

  /// While this lives nobody else changes or drops the procedure that a CALL runs outside of a
  /// transaction.
  class ProcedureHold {
   public:
    /// `hold` may be null.
    ProcedureHold(SessionPrograms& programs, std::unique_ptr<txn::DefinitionHold> hold);
    ~ProcedureHold();
    ProcedureHold(const ProcedureHold&) = delete;
    ProcedureHold& operator=(const ProcedureHold&) = delete;

   private:
    SessionPrograms& programs_;
  };
  /// Before a statement of the session that may change a procedure it runs itself.
  void GiveUpHolds();

  /// The innermost program that runs; null: none.
  ProgramRun* running() { return runs_.empty() ? nullptr : runs_.back(); }
  /// The condition of the innermost handler that runs, in whichever program; null: none.
  const ProgramRun::Handled* handled() const;

 private:
  friend class CallScope;

  StatementRunner& runner_;
  /// Not in use, by definition version.
  std::unordered_map<uint64_t, std::vector<std::unique_ptr<Activation>>> idle_;
  std::vector<ProgramRun*> runs_;
  std::vector<const catalog::RoutineDef*> called_;
  std::vector<std::unique_ptr<txn::DefinitionHold>> holds_;
};

/// While a routine runs. Throws 1424, 1456, 1449.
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
  bool other_account_ = false;
  std::string account_;
};

/// While a function or a trigger runs inside a statement.
class FunctionScope {
 public:
  explicit FunctionScope(StatementRunner& runner);
  /// Conditions from this one on are the caller's business, too: what RETURN warned about.
  void set_first_condition(size_t first) { first_condition_ = first; }
  ~FunctionScope();
  FunctionScope(const FunctionScope&) = delete;
  FunctionScope& operator=(const FunctionScope&) = delete;

 private:
  StatementRunner& runner_;
  LastStatementInfo before_;
  size_t first_condition_ = SIZE_MAX;
};

}  // namespace sixfold::server
