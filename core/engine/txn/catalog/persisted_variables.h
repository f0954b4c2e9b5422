// Stores the system variables set by SET PERSIST as catalog rows, so that every instance of the
// cluster sees them, on whichever host it starts.
//
// Each change runs in its own transaction, independently of the session's transaction.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/uuid.h"

namespace sixfold::txn {

class TransactionManager;

struct PersistedVariable {
  std::string name;
  std::string value;       // The value as SHOW VARIABLES prints it.
  std::string user, host;  // The account that set the variable.
  int64_t set_us = 0;      // The time of the change, in microseconds since 1970.
  Uuid volume;             // The volume in which it was set. Older releases left it nil.

  bool operator==(const PersistedVariable&) const = default;
};

/// Returns the persisted variables, sorted by name, including every committed change that this
/// instance knows of. Throws SqlError if the volume cannot be read or a row cannot be decoded.
std::vector<PersistedVariable> ReadPersistedVariables(TransactionManager& manager);
/// Stores a variable. The change is durable when the call returns. Throws
/// ER_OPTION_PREVENTS_STATEMENT (1290) on a reader instance, the error of CommitRefusedError() if
/// the volume has no write quorum or no space, and ER_ERROR_DURING_COMMIT (1180) if its outcome is
/// unknown.
void WritePersistedVariable(TransactionManager& manager, const PersistedVariable& variable);
/// Removes the variables in one transaction. Durability and errors are as for
/// WritePersistedVariable().
void RemovePersistedVariables(TransactionManager& manager,
                              const std::vector<PersistedVariable>& variables);

}  // namespace sixfold::txn
