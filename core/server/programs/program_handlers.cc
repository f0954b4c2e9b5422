// Condition handling of ProgramRun: finding the handler for a condition, entering it and returning
// from it.
#include "core/engine/types/error/error_codes.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/programs/program_run.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

using sql::ConditionValue;
using types::Severity;

/// Returns how specifically `value` matches a condition: 3 by error number, 2 by SQLSTATE, 1 by
/// class, and 0 if it does not match.
int MatchSpecificity(const ConditionValue& value, std::string_view sqlstate, uint32_t number,
                     Severity severity) {
  const std::string_view state_class = sqlstate.substr(0, 2);
  switch (value.type) {
    case ConditionValue::Type::kNumber:
      return value.number == number ? 3 : 0;
    case ConditionValue::Type::kSqlState:
      return value.sqlstate == sqlstate ? 2 : 0;
    case ConditionValue::Type::kWarning:
      return state_class == "01" || severity == Severity::kWarning ? 1 : 0;
    case ConditionValue::Type::kNotFound:
      return state_class == "02" ? 1 : 0;
    case ConditionValue::Type::kException:
      return state_class > "02" && severity == Severity::kError ? 1 : 0;
  }
  return 0;
}

}  // namespace

const ProgramRun::HandledCondition* ProgramRun::handled() const {
  return running_.empty() ? nullptr : &running_.back()->handled;
}

bool ProgramRun::IsHidden(uint32_t group) const {
  for (const auto& running : running_) {
    if (group >= running->group && group < running->groups) return true;
  }
  return false;
}

ProgramRun::Match ProgramRun::FindHandler(std::string_view sqlstate, uint32_t number,
                                          Severity severity) const {
  for (auto group = static_cast<uint32_t>(groups_.size()); group-- > 0;) {
    if (IsHidden(group)) continue;
    Match best;
    int best_specificity = 0;
    for (uint32_t i = 0; i < groups_[group].count; ++i) {
      const HandlerCode& handler = code_.handlers[groups_[group].first + i];
      for (const ConditionValue& value : handler.declaration->conditions) {
        const int specificity = MatchSpecificity(value, sqlstate, number, severity);
        if (specificity <= best_specificity) continue;
        best_specificity = specificity;
        best = {&handler, group};
      }
    }
    if (best.handler != nullptr) return best;
  }
  return {};
}

bool ProgramRun::Handle(const SqlError& error, uint32_t resume) {
  if (runner_.committer().outcome_unknown() || session_.activity().killed() != KillKind::kNone)
    return false;
  if (error.code() == ErrorCode::kQueryInterrupted || error.code() == ErrorCode::kQueryTimeout) {
    return false;
  }
  // A deadlock has rolled back the caller's transaction, so a function cannot handle it.
  if (runner_.bracket().in_function() && error.code() == ErrorCode::kLockDeadlock) return false;
  const Match match = FindHandler(error.sqlstate(), error.number(), Severity::kError);
  if (match.handler == nullptr) return false;
  session_.diagnostics().Add(Severity::kError, error);
  EnterHandler(match, error, Severity::kError, resume);
  return true;
}

// If several warnings have handlers, the last of them is handled.
void ProgramRun::HandleWarnings(size_t first, uint32_t resume) {
  const std::vector<types::Condition>& conditions = session_.diagnostics().conditions();
  for (size_t i = conditions.size(); i-- > first;) {
    const types::Condition& condition = conditions[i];
    if (condition.severity == Severity::kError) continue;
    const Match match =
        FindHandler(condition.sqlstate, static_cast<uint32_t>(condition.code), condition.severity);
    if (match.handler == nullptr) continue;
    return EnterHandler(match, condition.AsError(), condition.severity, resume);
  }
}

void ProgramRun::EnterHandler(const Match& match, SqlError error, Severity severity,
                              uint32_t resume) {
  running_.push_back(std::make_unique<RunningHandler>(
      RunningHandler{match.handler,
                     match.group,
                     groups_.size(),
                     resume,
                     clear_count_,
                     {std::move(error), severity, session_.diagnostics().conditions()}}));
  next_ = match.handler->entry;
}

void ProgramRun::EndHandler() {
  const std::unique_ptr<RunningHandler> ended = std::move(running_.back());
  running_.pop_back();
  const bool exits = ended->handler->declaration->exits;
  groups_.resize(exits ? ended->group + 1 : ended->groups);
  next_ = exits ? ended->handler->leave_to : ended->resume;
  // Remove the handled condition, unless a statement of the handler has already cleared it.
  if (ended->clear_count == clear_count_) session_.diagnostics().Clear();
}

}  // namespace sixfold::server
