#include "core/rds/data_api/open_transactions.h"

#include <thread>

#include "core/base/bytes.h"
#include "core/base/random.h"
#include "core/rds/data_api/data_api_errors.h"

namespace sixfold::rds {
namespace {

constexpr size_t kTransactionIdBytes = 32;
constexpr int64_t kExpiryIntervalUs = 1'000'000;

}  // namespace

struct OpenTransactions::ExpiryThread {
  std::jthread thread;
};

OpenTransactions::OpenTransactions(const Clock& clock)
    : clock_(clock), expiry_(std::make_unique<ExpiryThread>()) {
  expiry_->thread = std::jthread([this] { RunExpiry(); });
}

OpenTransactions::~OpenTransactions() {
  MutexLock lock(mutex_);
  stopping_ = true;
  changed_.NotifyAll();
}

std::string OpenTransactions::Add(std::string owner,
                                  std::shared_ptr<DatabaseConnection> connection) {
  std::string id = ToHex(SystemRandom().Bytes(kTransactionIdBytes));
  const uint64_t now_ms = clock_.MonotonicMillis();
  MutexLock lock(mutex_);
  CloseExpired();
  if (entries_.size() >= kMaxTransactions)
    throw AwsError(kBadRequest,
                   "There are already {} open transactions. Commit or roll back some of them.",
                   kMaxTransactions);
  entries_[id] = {std::move(owner), std::move(connection), now_ms, now_ms};
  changed_.NotifyAll();
  return id;
}

std::shared_ptr<OpenTransactions::Lease> OpenTransactions::Acquire(const std::string& id,
                                                                   const std::string& owner) {
  MutexLock lock(mutex_);
  const auto found = entries_.find(id);
  if (found == entries_.end() || found->second.owner != owner || HasExpired(found->second))
    throw AwsError(kTransactionNotFound,
                   "Transaction {} is not found. It has ended or expired, or it was begun with "
                   "another resourceArn or secretArn.",
                   id);
  if (std::exchange(found->second.leased, true))
    throw AwsError(kDatabaseError, "Transaction is still running a query.");
  return std::make_shared<Lease>(*this, id, found->second.connection);
}

void OpenTransactions::Release(const std::string& id) {
  MutexLock lock(mutex_);
  const auto found = entries_.find(id);
  if (found == entries_.end()) return;
  found->second.leased = false;
  found->second.used_ms = clock_.MonotonicMillis();
}

void OpenTransactions::Remove(const std::string& id) {
  MutexLock lock(mutex_);
  entries_.erase(id);
}

bool OpenTransactions::HasExpired(const Entry& entry) const {
  const uint64_t now_ms = clock_.MonotonicMillis();
  return !entry.leased &&
         (now_ms >= entry.used_ms + kIdleTimeoutMs || now_ms >= entry.begun_ms + kMaxAgeMs);
}

// Closing an idle connection does not wait for the server.
void OpenTransactions::CloseExpired() {
  std::erase_if(entries_, [this](const auto& entry) { return HasExpired(entry.second); });
}

void OpenTransactions::RunExpiry() {
  MutexLock lock(mutex_);
  while (!stopping_) {
    if (entries_.empty()) {
      changed_.Wait(mutex_);
    } else {
      changed_.WaitFor(mutex_, kExpiryIntervalUs);
    }
    CloseExpired();
  }
}

}  // namespace sixfold::rds
