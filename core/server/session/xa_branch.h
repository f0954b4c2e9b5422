// XaBranch represents the XA transaction of a session, from XA START until it is prepared,
// committed or rolled back.
//
//   ACTIVE --XA END--> IDLE --XA PREPARE--> detached from the session
//      '--(the server rolls back the transaction)--> ROLLBACK ONLY
//
// core/engine/txn/xa/prepared_transactions.h owns the detached branches. If xa_detach_on_prepare is
// off, the session stays attached to the branch in state PREPARED. Only the thread that is running
// the session may use the class.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/engine/txn/xa/prepared_transactions.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
class PreparedStatement;
}
namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

class Session;

class XaBranch {
 public:
  enum class State : uint8_t { kActive, kIdle, kPrepared, kRollbackOnly };

  /// Reserves the XID. Throws ER_XAER_DUPID (1440) if it is in use.
  XaBranch(txn::PreparedTransactions& branches, txn::Xid xid);
  ~XaBranch();  // Releases the XID unless DisownXid() was called.
  XaBranch(const XaBranch&) = delete;
  XaBranch& operator=(const XaBranch&) = delete;

  const txn::Xid& xid() const { return xid_; }
  State state() const { return state_; }
  void set_state(State state) { state_ = state; }
  /// Keeps the destructor from releasing the XID, after XA PREPARE has taken responsibility for it.
  void DisownXid() { owns_xid_ = false; }
  /// Returns true while statements run in the branch's transaction.
  bool has_transaction() const { return state_ != State::kPrepared; }

  /// Records that the server has rolled back the branch's transaction because of the error
  /// `reason`.
  void RecordRollback(ErrorCode reason);
  /// Does nothing unless the transaction has been rolled back. In that case, enters ROLLBACK ONLY
  /// and throws ER_XA_RBTIMEOUT (1613), ER_XA_RBDEADLOCK (1614) or ER_XA_RBROLLBACK (1402).
  void RequireNotRolledBack();
  /// Throws ER_XAER_RMFAIL (1399) with the name of the current state.
  [[noreturn]] void ThrowWrongState() const;

 private:
  txn::PreparedTransactions& branches_;
  const txn::Xid xid_;
  State state_ = State::kActive;
  bool owns_xid_ = true;
  bool rolled_back_ = false;
  ErrorCode reason_{};
};

/// Checks a statement of a session that is in an XA branch. Throws ER_XAER_RMFAIL (1399) if it
/// would end the transaction, or uses savepoints while the branch is not ACTIVE. Throws
/// ER_XA_TEMP_TABLE (4091) if it creates or drops a temporary table while xa_detach_on_prepare is
/// on.
void RequireAllowedInXa(Session& session, const sql::Statement& tree);
/// Checks the tables of a plan for a session that is in an XA branch. Throws ER_XAER_RMFAIL (1399)
/// if it uses any while the branch is not ACTIVE. Throws ER_XA_TEMP_TABLE (4091) for a temporary
/// table while xa_detach_on_prepare is on, because no other session could commit the changes to it.
void RequireTablesAllowedInXa(Session& session, const exec::PreparedStatement& plan);

}  // namespace sixfold::server
