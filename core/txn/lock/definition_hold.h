// DefinitionHold: keeps the definition of a table or routine as it is, beyond statements and
// transactions. HANDLER has one for each table it opened, CALL one for its procedure.
//
// It is the metadata lock with an owner of its own. Who has it gives it up before doing what needs
// the definition for itself: sessions wait for each other, never for themselves.
#pragma once

#include <string_view>

#include "core/txn/lock/lock_table.h"

namespace sixfold::txn {

class TransactionManager;

class DefinitionHold {
 public:
  /// Waits for who changes the definition. `transaction`: what the session holds besides, so that a
  /// deadlock is found. Throws 1205, 1213, 1317.
  DefinitionHold(TransactionManager& manager, LockOwner* transaction, std::string_view lock_key,
                 LockMode mode, const LockPatience& patience);
  ~DefinitionHold();
  DefinitionHold(const DefinitionHold&) = delete;
  DefinitionHold& operator=(const DefinitionHold&) = delete;

  /// The definition may be another one than before.
  bool waited() const { return waited_; }
  /// Somebody waits for it to go.
  bool IsAwaited() const { return locks_.IsAwaited(owner_); }

 private:
  LockTable& locks_;
  LockOwner owner_;
  bool waited_ = false;
};

}  // namespace sixfold::txn
