// TransactionState owns the open transaction of a session, the XA branch to which it belongs, and
// the characteristics that SET TRANSACTION has chosen for the next one.
//
// An autocommit statement has a transaction too, but in_transaction() is true only for a
// transaction that spans statements. The class is not thread-safe. It reports the start and end of
// each transaction to SessionActivity, where other threads can see it.
#pragma once

#include <memory>

#include "core/engine/txn/transaction.h"

namespace sixfold::server {

class Instance;
class SessionActivity;
class SessionSettings;
class XaBranch;

class TransactionState {
 public:
  /// Holds characteristics that apply to the next transaction only. For the integers, -1 means
  /// that the session's variable decides.
  struct NextTransaction {
    int isolation = -1;            // An index into the values of transaction_isolation.
    int read_only = -1;            // 0 or 1, from SET TRANSACTION.
    bool start_read_only = false;  // Set by START TRANSACTION READ ONLY.
  };

  /// Records whether the transaction created or dropped temporary tables. ROLLBACK undoes neither.
  struct TemporaryChanges {
    bool created = false, dropped = false;
  };

  /// Both arguments must outlive this object.
  TransactionState(const SessionSettings& settings, SessionActivity& activity);
  ~TransactionState();

  /// Returns the open transaction, or null between transactions.
  txn::Transaction* current() const { return transaction_.get(); }
  /// Returns true inside a transaction that was started by BEGIN or with autocommit off.
  bool in_transaction() const { return in_transaction_; }
  /// Returns true if a transaction is open and is read-only.
  bool read_only() const { return read_only_; }

  /// Starts a transaction when none is open. Fills in the isolation level and access mode of
  /// `options`. `start_us` is the start time to report, in microseconds since the Unix epoch.
  /// Statements call Session::OpenTransaction(), which supplies the other options.
  void Begin(Instance& instance, txn::TransactionOptions& options, int64_t start_us);
  /// Applies the session's lock wait timeouts to the open transaction and returns it. If
  /// `explicitly` is true, the transaction stays open after the current statement.
  txn::Transaction& PrepareForStatement(bool explicitly);
  /// Hands the open transaction to the caller, who must commit it or roll it back. Returns null
  /// if none is open.
  std::unique_ptr<txn::Transaction> Detach();
  /// Rolls back and destroys the open transaction, if there is one.
  void Rollback();
  /// Calls Transaction::AwaitDependencies() on the open transaction, if there is one. Call this
  /// before a statement changes session state that a rollback does not restore.
  void AwaitDependencies();

  NextTransaction& next_transaction() { return next_transaction_; }
  TemporaryChanges& temporary_changes() { return temporary_changes_; }

  /// Returns the XA branch that the session is in, or null.
  XaBranch* xa() const { return xa_.get(); }
  /// Enters an XA branch. Passing null leaves and destroys the current one.
  void set_xa(std::unique_ptr<XaBranch> branch);
  /// Leaves the XA branch and hands it to the caller.
  std::unique_ptr<XaBranch> DetachXa();

 private:
  const SessionSettings& settings_;
  SessionActivity& activity_;
  std::unique_ptr<XaBranch> xa_;  // Declared first, so that it outlives its transaction.
  std::unique_ptr<txn::Transaction> transaction_;
  bool in_transaction_ = false;
  bool read_only_ = false;
  TemporaryChanges temporary_changes_;
  NextTransaction next_transaction_;
};

}  // namespace sixfold::server
