// Lets a statement read the rows that it has written itself.
#pragma once

#include "core/engine/txn/transaction.h"

namespace sixfold::exec {

/// Runs the work in its scope as an inner statement. A scan does not see the changes of its own
/// statement, but a scan that begins in this scope sees all changes made before the scope.
class ScopedInnerStatement {
 public:
  explicit ScopedInnerStatement(txn::Transaction& transaction) : transaction_(transaction) {
    transaction_.BeginInnerStatement();
  }
  /// Keeps the changes. After an error, the rollback of the enclosing statement undoes them.
  ~ScopedInnerStatement() { transaction_.EndInnerStatement(); }
  ScopedInnerStatement(const ScopedInnerStatement&) = delete;
  ScopedInnerStatement& operator=(const ScopedInnerStatement&) = delete;

 private:
  txn::Transaction& transaction_;
};

}  // namespace sixfold::exec
