// SavepointStack holds the named savepoints of one transaction. It only records positions; the
// transaction undoes the changes. Names are case-insensitive and unique within a level.
//
// A stored function or trigger runs in a level of its own. It cannot see the savepoints of its
// callers, and its own savepoints end when it returns.
//
// Threads: one thread at a time.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/txn/state/statement_stack.h"

namespace sixfold::txn {

class SavepointStack {
 public:
  /// Describes the state of the transaction when a savepoint was set.
  struct Position {
    ChangeMark changes;
    size_t routine_locks = 0;  // MetadataLocks::routine_lock_count()
  };

  /// Adds a savepoint, and removes an earlier one of the same name.
  void Set(std::string_view name, Position position);
  /// Removes the savepoints set after the named one and returns its position. Throws
  /// ER_SP_DOES_NOT_EXIST (1305) if there is no such savepoint.
  Position RewindTo(std::string_view name);
  /// Removes the named savepoint and all later ones. Throws ER_SP_DOES_NOT_EXIST (1305) if there is
  /// no such savepoint.
  void Release(std::string_view name);

  /// Hides the current savepoints until the matching CloseLevel().
  void OpenLevel();
  void CloseLevel();

 private:
  struct Savepoint {
    std::string name;  // in lowercase
    Position position;
  };
  struct Level {
    std::vector<Savepoint> savepoints;  // oldest first
    std::set<std::string> names;
  };

  size_t IndexOf(std::string_view name) const;
  /// Removes all savepoints of the current level but the oldest `count`.
  void KeepFirst(size_t count);

  Level level_;
  std::vector<Level> outer_levels_;
};

}  // namespace sixfold::txn
