#include "core/server/session/transaction_state.h"

#include <utility>

#include "core/server/instance.h"
#include "core/server/session/session_activity.h"
#include "core/server/session/session_settings.h"
#include "core/server/session/xa_branch.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {

TransactionState::TransactionState(const SessionSettings& settings, SessionActivity& activity)
    : settings_(settings), activity_(activity) {}

TransactionState::~TransactionState() = default;

void TransactionState::Begin(Instance& instance, txn::TransactionOptions& options,
                             int64_t start_us) {
  const int isolation =
      next_transaction_.isolation >= 0
          ? next_transaction_.isolation
          : static_cast<int>(settings_.Variable(vars::TransactionIsolation()).integer);
  options.isolation = static_cast<txn::Isolation>(isolation);
  options.read_only = next_transaction_.start_read_only ||
                      (next_transaction_.read_only >= 0
                           ? next_transaction_.read_only != 0
                           : settings_.Variable(vars::TransactionReadOnly()).integer != 0);
  read_only_ = options.read_only;
  activity_.BeginTransaction(start_us, {options.isolation, options.read_only, options.autocommit,
                                        settings_.unique_checks(), settings_.foreign_key_checks()});
  transaction_ = instance.BeginTransaction(options);
  next_transaction_ = {};
}

txn::Transaction& TransactionState::PrepareForStatement(bool explicitly) {
  transaction_->SetWaitTimeouts(
      static_cast<uint64_t>(settings_.Variable(vars::InnodbLockWaitTimeout()).integer) * 1000,
      static_cast<uint64_t>(settings_.Variable(vars::LockWaitTimeout()).integer) * 1000);
  if (explicitly) in_transaction_ = true;
  return *transaction_;
}

std::unique_ptr<txn::Transaction> TransactionState::Detach() {
  activity_.EndTransaction();
  in_transaction_ = false;
  read_only_ = false;
  temporary_changes_ = {};
  return std::move(transaction_);
}

void TransactionState::Rollback() {
  if (transaction_ != nullptr) transaction_->Rollback();
  Detach().reset();
}

void TransactionState::AwaitDependencies() {
  if (transaction_ != nullptr) transaction_->AwaitDependencies();
}

void TransactionState::set_xa(std::unique_ptr<XaBranch> branch) { xa_ = std::move(branch); }

std::unique_ptr<XaBranch> TransactionState::DetachXa() { return std::move(xa_); }

}  // namespace sixfold::server
