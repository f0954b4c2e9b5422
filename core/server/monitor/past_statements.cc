#include "core/server/monitor/past_statements.h"

#include "core/server/monitor/past_waits.h"

namespace sixfold::server {

void PastStatements::AddSession(Account account, const SumsByEvent& sums) {
  MutexLock lock(mutex_);
  if (accounts_.size() >= kMaxPastAccounts && !accounts_.contains(account)) account = {};
  Totals& totals = accounts_[std::move(account)];
  ++totals.connections;
  AddSums(&totals.sums, sums);
}

std::map<PastStatements::Account, PastStatements::Totals> PastStatements::accounts() const {
  MutexLock lock(mutex_);
  return accounts_;
}

void PastStatements::ForgetSums() {
  MutexLock lock(mutex_);
  for (auto& [account, totals] : accounts_) totals.sums.clear();
}

void PastStatements::List(Listed statement) {
  MutexLock lock(mutex_);
  if (listed_.size() >= kMaxListed) listed_.pop_front();
  listed_.push_back(std::move(statement));
}

std::vector<PastStatements::Listed> PastStatements::listed() const {
  MutexLock lock(mutex_);
  return {listed_.begin(), listed_.end()};
}

void PastStatements::ForgetListed() {
  MutexLock lock(mutex_);
  listed_.clear();
}

}  // namespace sixfold::server
