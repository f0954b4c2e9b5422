// Stores the prepared statements of one session, with their parameter types, long data and open
// cursors. Statements of the binary protocol are identified by ID, and those of PREPARE by name.
//
// A prepared statement holds its text, syntax tree and plan. Statements that the executor does not
// plan, such as SET, SHOW and DDL, have no plan. A statement that has migrated from another process
// has only its text until CompletePrepared() is called. Nothing in this file is thread-safe.
#pragma once

#include <absl/container/btree_map.h>

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/exec/statement.h"
#include "core/engine/types/error/sql_error.h"
#include "core/protocol/execute_request.h"
#include "core/server/session/plan_slot.h"
#include "core/server/session/schema_scope.h"

namespace sixfold::sql {
struct ExecuteStatement;
struct Statement;
}  // namespace sixfold::sql

namespace sixfold::server {

class CursorSink;
class Session;

class StatementDigest;
struct SessionState;

/// Holds one prepared statement.
struct Prepared {
  Prepared();
  ~Prepared();

  uint32_t id = 0;
  /// The serial number among all prepared statements of the session, starting at 1.
  uint64_t instance = 0;
  std::string text;
  std::string schema;     // The current database when it was prepared.
  uint64_t sql_mode = 0;  // The SQL mode when it was prepared.
  Arena arena;
  const sql::Statement* tree = nullptr;  // Null until a migrated statement has been parsed.
  uint32_t parameter_count = 0;
  std::unique_ptr<exec::PreparedStatement> plan;  // Null if the executor does not plan it.
  std::vector<protocol::ParameterType> parameter_types;
  std::vector<bool> has_long_data;
  std::vector<std::string> long_data;
  /// The reason why long data was rejected, if it was. The next execution reports this error.
  std::optional<SqlError> long_data_error;
  std::unique_ptr<CursorSink> cursor;
  size_t cursor_row = 0;
  StatementDigest* digest = nullptr;  // Set by the first execution.
  bool running = false;  // True during execution, when it must not be executed again or replaced.

  /// Discards all long data and frees its memory.
  void ClearLongData();

  /// Returns a PlanSlot that refers to `plan`, or an empty one if the statement has no plan.
  PlanSlot slot() {
    return plan == nullptr ? PlanSlot() : PlanSlot{PlanSlot::Owner::kPreparedStatement, &plan};
  }
};

/// Returns `text` without leading whitespace and without trailing whitespace and semicolons. Error
/// messages and the process list show statements in this form.
std::string_view TrimStatement(std::string_view text);

/// Parses and plans a statement and checks its privileges. Throws SqlError, and in particular
/// ER_UNSUPPORTED_PS (1295) for a statement that cannot be prepared.
std::unique_ptr<Prepared> PrepareText(Session& session, std::string_view text);

/// Parses and plans a migrated statement, in the database and SQL mode in which it was originally
/// prepared. Does nothing if it has been parsed already. Throws SqlError.
void CompletePrepared(Session& session, Prepared* prepared);

/// Converts the parameters of COM_STMT_EXECUTE to values in `*out`. These point into the packet,
/// the statement's long data and `arena`.
void BindParameters(Session& session, const Prepared& prepared,
                    const protocol::ExecuteRequest& request, Arena* arena,
                    std::vector<plan::Parameter>* out);

/// Marks a prepared statement as running for the lifetime of this object. Meanwhile, the database
/// in which it was prepared is the session's current database.
class RunningStatement {
 public:
  RunningStatement(Session& session, Prepared& prepared);
  ~RunningStatement();
  RunningStatement(const RunningStatement&) = delete;
  RunningStatement& operator=(const RunningStatement&) = delete;

 private:
  Prepared& prepared_;
  std::optional<SchemaScope> schema_;
};

/// Owns the prepared statements of one session.
class PreparedStatements {
 public:
  /// `open` counts the prepared statements of all sessions. This object keeps its share of that
  /// count up to date.
  PreparedStatements(Session& session, std::atomic<uint64_t>& open)
      : session_(session), open_(open) {}
  ~PreparedStatements();
  PreparedStatements(const PreparedStatements&) = delete;
  PreparedStatements& operator=(const PreparedStatements&) = delete;

  /// Throws ER_MAX_PREPARED_STMT_COUNT_REACHED (1461) if all sessions together have `limit` or more
  /// prepared statements.
  void RequireRoom(uint64_t limit) const;
  /// Stores a statement of the binary protocol, assigns its ID and returns it.
  Prepared& Add(std::unique_ptr<Prepared> prepared);
  /// Returns the statement with this ID, or null.
  Prepared* Find(uint32_t id);
  /// Removes the statement with this ID. Returns false if there is none.
  bool Close(uint32_t id);

  /// Stores a statement under a name, which must not be in use. Names are case-insensitive.
  void PutNamed(std::string_view name, std::unique_ptr<Prepared> prepared);
  /// Returns the statement with this name, or null.
  Prepared* FindNamed(std::string_view name);
  /// Returns the statement that EXECUTE names, and stores the values of its USING clause in
  /// `*parameters`. Throws ER_UNKNOWN_STMT_HANDLER (1243) if there is none, ER_PS_NO_RECURSION
  /// (1444) if it is running, and ER_WRONG_ARGUMENTS (1210) if the number of values is wrong.
  Prepared& Resolve(Session& session, const sql::ExecuteStatement& execute,
                    std::vector<plan::Parameter>* parameters);
  /// Removes the statement with this name. Returns false if there is none. Throws
  /// ER_PS_NO_RECURSION (1444) if it is running.
  bool CloseNamed(std::string_view name);

  void Clear();
  size_t size() const { return by_id_.size() + by_name_.size(); }

  /// Returns true if a statement has an open cursor or long data. Save() does not store these, so
  /// the session cannot migrate.
  bool HasCursorOrLongData() const;
  /// Adds all statements to `state`, for migration to another process.
  void Save(SessionState* state) const;
  /// Recreates the statements of a migrated session. They are parsed when they are first used.
  void Restore(const SessionState& state);

 private:
  /// Adds a statement to the global count and to performance_schema.
  void RecordOpened(std::string_view name, Prepared* prepared);
  void RecordClosed(const Prepared& prepared);

  Session& session_;
  std::atomic<uint64_t>& open_;
  uint64_t last_instance_ = 0;
  uint32_t next_id_ = 1;
  absl::btree_map<uint32_t, std::unique_ptr<Prepared>> by_id_;
  std::map<std::string, std::unique_ptr<Prepared>, std::less<>> by_name_;
};

}  // namespace sixfold::server
