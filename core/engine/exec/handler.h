// Implements the HANDLER statement: tracks the tables that a session has opened with HANDLER ...
// OPEN and the read position in each.
//
// Each HANDLER ... READ runs in the transaction of its own statement and resumes after the key that
// was read last. Between reads, a handler holds only a metadata lock on its table. Another session
// that wants to change the table definition waits until the handler's session closes the handler or
// uses other tables. In the second case the handler releases the lock, and the next READ reopens
// the table with no position. If the handler's own session changes the table definition, the
// handler is closed permanently, as in MySQL.
//
// Only the session's thread uses these classes.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/exec/result_sink.h"

namespace sixfold::sql {
struct HandlerStatement;
}
namespace sixfold::txn {
class DefinitionHold;
}

namespace sixfold::exec {

/// The position from which the next READ ... NEXT or READ ... PREV continues.
struct HandlerPosition {
  enum class Side : uint8_t { kUnset, kAtKey, kAfterLast, kBeforeFirst };

  Side side = Side::kUnset;
  uint32_t index = 0;  // The ordinal of the index that the position refers to.
  /// The encoded index entry that was read last, or the search key that was not found.
  std::string entry;
  std::vector<types::Value> values;  // The values of the entry's key parts, stored in `arena`.
  std::shared_ptr<Arena> arena;
};

/// The state of one table that was opened with HANDLER ... OPEN.
struct OpenHandler {
  catalog::TablePtr table;
  std::vector<uint32_t> columns;  // The ordinals of the columns that READ returns.
  std::vector<ResultColumn> result_columns;
  /// The names of the columns that READ can access, including invisible columns.
  std::set<std::string, std::less<>> readable;
  HandlerPosition position;
  /// The metadata lock on the table.
  std::unique_ptr<txn::DefinitionHold> hold;
  /// True if the metadata lock was released for another session since the last READ.
  bool lock_yielded = false;
};

/// The open handlers of one session.
class Handlers {
 public:
  Handlers();
  ~Handlers();
  /// Executes HANDLER ... OPEN, READ or CLOSE. Must be called between BeginStatement() and
  /// EndStatement(). Throws SqlError, including ER_NONUNIQ_TABLE (1066) if the alias is already
  /// open, ER_UNKNOWN_TABLE (1109) if it is not open, ER_NO_SUCH_TABLE (1146) if the table does not
  /// exist, and ER_KEY_DOES_NOT_EXITS (1176) if the index does not exist.
  StatementResult Run(SessionContext& session, const sql::HandlerStatement& tree,
                      std::string_view text, ResultSink& sink);
  /// Resets the position of every handler on the given table, or of all handlers if `table` is
  /// empty. FLUSH TABLES calls this.
  void ResetPositions(std::string_view schema, std::string_view table);
  /// Releases the metadata locks that other sessions are waiting for. Called before the session's
  /// other statements. If `all` is true, releases every lock, because the statement may itself need
  /// an exclusive lock on one of the tables.
  void ReleaseMetadataLocks(bool all);
  bool empty() const { return open_.empty(); }

 private:
  void Open(SessionContext& session, const sql::HandlerStatement& tree);
  std::map<std::string, OpenHandler>::iterator Find(SessionContext& session,
                                                    const sql::HandlerStatement& tree);

  std::map<std::string, OpenHandler> open_;  // Keyed by lowercase alias.
};

}  // namespace sixfold::exec
