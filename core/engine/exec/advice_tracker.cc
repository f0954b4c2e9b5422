#include "core/engine/exec/advice_tracker.h"

#include <algorithm>

#include "core/engine/plan/physical/table_access.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/digest_text.h"

namespace sixfold::exec {

namespace {

/// Returns the errors of the estimates, averaged over `executions` of which only this one overran.
/// A rare outlier must not change the plan for the usual values.
plan::Corrections EstimationErrors(const Execution::Overrun& overrun, uint64_t executions) {
  constexpr double kMinError = 3;
  plan::Corrections errors;
  const auto add = [&](const std::string& name, double factor) {
    const double average = 1 + (factor - 1) / static_cast<double>(executions);
    if (!name.empty() && average >= kMinError) errors[name] = average;
  };
  const plan::ExpectedRows& expected = overrun.access->expected;
  const auto reads = static_cast<double>(overrun.reads);
  add(expected.reads_name, reads / expected.reads);
  add(expected.rows_name, static_cast<double>(overrun.rows) / reads / expected.rows_per_read);
  return errors;
}

}  // namespace

AdviceTracker::AdviceTracker(const sql::Statement& tree, std::string_view text) {
  const auto* explain = sql::TryAs<sql::ExplainStatement>(&tree);
  const sql::Statement* planned = explain != nullptr ? explain->statement : &tree;
  if (planned == nullptr || planned->kind == sql::Statement::Kind::kDo) return;
  if (const auto* insert = sql::TryAs<sql::InsertStatement>(planned);
      insert != nullptr && insert->query == nullptr)
    return;
  const size_t begin = planned->span.begin, end = tree.span.end;
  if (begin < end && end <= text.size()) text_ = text.substr(begin, end - begin);
}

const plan::StatementIdentity& AdviceTracker::Identity(SessionContext& session) {
  if (identity_.digest.empty()) {
    identity_.digest = sql::DigestOf(sql::SummaryDigestText(text_, session.sql_mode()));
    identity_.schema = session.current_schema();
  }
  return identity_;
}

bool AdviceTracker::Refresh(SessionContext& session) {
  const plan::PlanAdvisor* const advisor = session.plan_advisor();
  if (text_.empty() || advisor == nullptr || advisor->version() == advisor_version_) return false;
  advisor_version_ = advisor->version();
  const plan::PlanAdvice before = std::exchange(advice_, advisor->Find(Identity(session)));
  return before != advice_;
}

void AdviceTracker::RecordExecution(SessionContext& session, const Execution::Overrun& overrun,
                                    uint64_t rows) {
  ++executions_;
  plan::Corrections errors;
  if (overrun.access != nullptr) errors = EstimationErrors(overrun, std::exchange(executions_, 0));
  if (text_.empty() || (errors.empty() && advice_.corrections == nullptr)) return;
  if (plan::PlanAdvisor* const advisor = session.plan_advisor())
    advisor->RecordExecution(Identity(session), advice_, rows, errors);
}

}  // namespace sixfold::exec
