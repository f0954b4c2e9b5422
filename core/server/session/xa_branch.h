// XaBranch: the XA transaction a session is in, from XA START until it is prepared or ended.
//
//   ACTIVE --XA END--> IDLE --XA PREPARE--> (no session's: core/txn/xa/prepared_transactions.h)
//      '--- the transaction was rolled back under it ---> ROLLBACK ONLY
//
// With xa_detach_on_prepare off the session stays bound to the branch in state PREPARED. One
// thread: the session's.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/txn/xa/prepared_transactions.h"
#include "core/types/error/sql_error.h"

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

  /// Throws 1440 where there is a branch of that name.
  XaBranch(txn::PreparedTransactions& branches, txn::Xid xid);
  ~XaBranch();  // gives the name free unless it was prepared
  XaBranch(const XaBranch&) = delete;
  XaBranch& operator=(const XaBranch&) = delete;

  const txn::Xid& xid() const { return xid_; }
  State state() const { return state_; }
  void set_state(State state) { state_ = state; }
  /// PREPARE has dealt with the name.
  void LeaveName() { owns_name_ = false; }
  /// True while statements belong to the branch's transaction.
  bool has_transaction() const { return state_ != State::kPrepared; }

  /// Its transaction was rolled back because of this.
  void NoteRollback(ErrorCode reason);
  /// Throws 1402, 1613 or 1614 where that happened; the branch can then only be rolled back.
  void RequireWhole();
  /// 1399 with the state's name.
  [[noreturn]] void ThrowWrongState() const;

 private:
  txn::PreparedTransactions& branches_;
  const txn::Xid xid_;
  State state_ = State::kActive;
  bool owns_name_ = true;
  bool rolled_back_ = false;
  ErrorCode reason_{};
};

/// Of a session in a branch. Throws 1399 for statements that would end its transaction, and where
/// it takes no more work.
void RequireAllowedInXa(Session& session, const sql::Statement& tree);
/// … and 4091 for temporary tables, which no other session could decide about.
void RequireTablesAllowedInXa(Session& session, const exec::PreparedStatement& plan);

}  // namespace sixfold::server
