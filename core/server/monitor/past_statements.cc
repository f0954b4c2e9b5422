#include "core/server/monitor/past_statements.h"

#include "core/server/monitor/past_waits.h"

namespace sixfold::server {

void PastStatements::AddSession(Account account, const StatsByEvent& stats) {
  MutexLock lock(mutex_);
  if (accounts_.size() >= kMaxPastAccounts && !accounts_.contains(account)) account = {};
  Totals& totals = accounts_[std::move(account)];
  ++totals.connections;
  AddStats(&totals.stats, stats);
}

std::map<PastStatements::Account, PastStatements::Totals> PastStatements::accounts() const {
  MutexLock lock(mutex_);
  return accounts_;
}

void PastStatements::ResetStats() {
  MutexLock lock(mutex_);
  for (auto& [account, totals] : accounts_) totals.stats.clear();
}

void PastStatements::AddToLongHistory(HistoryEntry statement) {
  MutexLock lock(mutex_);
  if (long_history_.size() >= kMaxLongHistory) long_history_.pop_front();
  long_history_.push_back(std::move(statement));
}

std::vector<PastStatements::HistoryEntry> PastStatements::long_history() const {
  MutexLock lock(mutex_);
  return {long_history_.begin(), long_history_.end()};
}

void PastStatements::ClearLongHistory() {
  MutexLock lock(mutex_);
  long_history_.clear();
}

}  // namespace sixfold::server
