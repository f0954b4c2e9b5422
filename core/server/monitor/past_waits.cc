#include "core/server/monitor/past_waits.h"

#include <algorithm>

#include "core/server/connection_registry.h"
#include "core/server/mysql/connection.h"
#include "core/server/session/session.h"

namespace sixfold::server {

void PastWaits::Add(Account account, const WaitsByKind& waits) {
  if (std::all_of(waits.begin(), waits.end(),
                  [](const WaitStats& stats) { return stats.count == 0; }))
    return;
  MutexLock lock(mutex_);
  if (accounts_.size() >= kMaxPastAccounts && !accounts_.contains(account)) account = {};
  AddWaits(&accounts_[std::move(account)], waits);
}

void PastWaits::ForEach(
    const std::function<void(const Account& account, const WaitsByKind& waits)>& visit) const {
  MutexLock lock(mutex_);
  for (const auto& [account, waits] : accounts_) visit(account, waits);
}

void PastWaits::Reset() {
  MutexLock lock(mutex_);
  accounts_.clear();
}

WaitsByKind AllWaits(const PastWaits& past_waits, const ConnectionRegistry& connections) {
  WaitsByKind all;
  MutexLock totals(connections.totals_mutex());
  past_waits.ForEach(
      [&](const PastWaits::Account&, const WaitsByKind& waits) { AddWaits(&all, waits); });
  connections.ForEachConnection([&](Connection& connection) {
    AddWaits(&all, connection.session().activity().waits().stats());
  });
  return all;
}

}  // namespace sixfold::server
