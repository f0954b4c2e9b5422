#include "core/migrate/table_lock.h"

#include <fmt/format.h>

namespace sixfold::migrate {
namespace {

ServerAddress WithLockHolderTimeout(ServerAddress address) {
  address.read_timeout_s = kLockHolderTimeoutS;
  return address;
}

}  // namespace

TableLock::TableLock(const Request& request, const std::string& statement)
    : source_(request.source, Side::kSource),
      target_(WithLockHolderTimeout(request.target), Side::kTarget) {
  UseShortLockTimeouts(source_);
  source_.Execute(fmt::format("SET wait_timeout = {}", kLockHolderTimeoutS));
  source_.Execute(statement);
  renewer_ = std::async(std::launch::async, [this] { Renew(); });
}

void TableLock::Renew() {
  while (!stopping_.WaitForNotificationWithTimeout(absl::Seconds(kLockHolderTimeoutS) / 10)) {
    target_.Execute("DO 0");
    source_.Execute("DO 0");
  }
}

void TableLock::StopRenewing() {
  if (!stopping_.HasBeenNotified()) stopping_.Notify();
  if (renewer_.valid()) renewer_.wait();
}

void TableLock::Release() {
  StopRenewing();
  renewer_.get();
  source_.Execute("UNLOCK TABLES");
}

void UseShortLockTimeouts(Connection& source) {
  source.Execute("SET lock_wait_timeout = 3, innodb_lock_wait_timeout = 3");
}

}  // namespace sixfold::migrate
