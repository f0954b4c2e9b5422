#include "core/engine/plan/advice/plan_advisor.h"

#include "core/base/memory_account.h"

namespace sixfold::plan {

namespace {

constexpr uint64_t kWorseFactor = 2;    // See rule 1.
constexpr uint64_t kExpiryFactor = 16;  // See rule 2.
constexpr int kMaxCorrectionRounds = 4;
constexpr size_t kMaxHistories = 4096;

}  // namespace

PlanAdvice PlanAdvisor::Find(const StatementIdentity& statement) const {
  MutexLock lock(mutex_);
  PlanAdvice advice;
  if (const auto found = pinned_.find(statement.digest); found != pinned_.end())
    advice.pinned = found->second;
  if (const auto found = histories_.find(statement); found != histories_.end())
    advice.corrections = found->second.corrections;
  return advice;
}

void PlanAdvisor::SetPinnedHints(const std::string& text) {
  const SharedWorkScope for_instance;
  MutexLock lock(mutex_);
  if (text == pinned_text_) return;
  pinned_ = ParsePinnedHints(text);
  pinned_text_ = text;
  histories_.clear();
  ++version_;
}

void PlanAdvisor::DiscardCorrections() {
  const SharedWorkScope for_instance;
  MutexLock lock(mutex_);
  if (!std::exchange(histories_, {}).empty()) ++version_;
}

void PlanAdvisor::Correct(History* history, const Corrections& errors) {
  if (errors.empty() || history->rounds == kMaxCorrectionRounds) return;
  ++history->rounds;
  Corrections all = history->corrections != nullptr ? *history->corrections : Corrections();
  for (const auto& [name, factor] : errors) all.try_emplace(name, 1).first->second *= factor;
  history->corrections = std::make_shared<const Corrections>(std::move(all));
  ++version_;
}

void PlanAdvisor::RecordExecution(const StatementIdentity& statement, const PlanAdvice& used,
                                  uint64_t rows, const Corrections& errors) {
  const SharedWorkScope for_instance;
  MutexLock lock(mutex_);
  if (histories_.size() >= kMaxHistories) {
    histories_.clear();
    ++version_;
  }
  History& history = histories_[statement];
  if (history.corrections != used.corrections) return;  // Another session has reported first.
  const bool is_worse = rows > kWorseFactor * history.original_rows;
  if (history.corrections == nullptr) {
    if (!is_worse || errors.empty()) return;
    history = {.original_rows = rows};
    return Correct(&history, errors);
  }
  history.corrected_rows += rows;
  if (is_worse) {
    history.corrections = nullptr;
  } else if (history.corrected_rows > kExpiryFactor * history.original_rows) {
    histories_.erase(statement);
  } else {
    return Correct(&history, errors);
  }
  ++version_;
}

}  // namespace sixfold::plan
