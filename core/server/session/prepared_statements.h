// PreparedStatements: a connection's prepared statements, of the binary protocol (by id) and of
// PREPARE (by name), with their parameter types, long data and open cursors.
//
// A statement keeps its text, tree and plan. What the executor does not prepare (SET, SHOW, DDL …)
// keeps its tree alone. One that came with its session from another process is text alone until it
// is needed (CompletePrepared). One thread.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/exec/statement.h"
#include "core/protocol/execute_request.h"
#include "core/server/dispatch/statement_request.h"

namespace sixfold::sql {
struct ExecuteStatement;
struct Statement;
}  // namespace sixfold::sql

namespace sixfold::server {

class CursorSink;
class Session;

class StatementDigest;
struct SessionState;

struct Prepared {
  Prepared();
  ~Prepared();

  uint32_t id = 0;
  uint64_t instance = 0;  // counts those of its session from 1, the named ones too
  std::string text;
  std::string schema;     // current database when it was prepared
  uint64_t sql_mode = 0;  // the same
  Arena arena;
  const sql::Statement* tree = nullptr;  // null: not completed yet
  uint32_t parameter_count = 0;
  std::unique_ptr<exec::PreparedStatement> plan;  // null: not the executor's
  std::vector<protocol::ParameterType> parameter_types;
  std::vector<bool> has_long_data;
  std::vector<std::string> long_data;
  bool long_data_refused = false;  // by the memory limit; the next execution reports it
  std::unique_ptr<CursorSink> cursor;
  size_t cursor_row = 0;
  StatementDigest* digest = nullptr;  // found by the first run
  bool running = false;               // neither executed again nor replaced meanwhile (1444)

  void ForgetLongData();

  /// Returns the slot of `plan`, or an empty slot if the statement has no plan.
  PlanSlot slot() {
    return plan == nullptr ? PlanSlot() : PlanSlot{PlanSlot::Owner::kPreparedStatement, &plan};
  }
};

/// A statement without white space around it and semicolons behind it: so errors and other sessions
/// show it.
std::string_view WithoutEdges(std::string_view text);

/// Parses and plans; throws. 1295 for statements that cannot be prepared.
std::unique_ptr<Prepared> PrepareText(Session& session, std::string_view text);

/// Does what PrepareText() does, in the database and SQL mode of then, where it is still to be
/// done.
void CompletePrepared(Session& session, Prepared* prepared);

/// The client's parameters as values; bytes point into the packet, the long data and the arena.
void BindParameters(Session& session, const Prepared& prepared,
                    const protocol::ExecuteRequest& request, Arena* arena,
                    std::vector<plan::Parameter>* out);

/// While a prepared statement is executed: in the database it was prepared in.
class RunningStatement {
 public:
  RunningStatement(Session& session, Prepared& prepared);
  ~RunningStatement();
  RunningStatement(const RunningStatement&) = delete;
  RunningStatement& operator=(const RunningStatement&) = delete;

 private:
  Session& session_;
  Prepared& prepared_;
  const bool elsewhere_;
  std::string schema_;  // the session's, where that is another one
};

class PreparedStatements {
 public:
  /// `open`: those of all sessions, of which these count as long as they are here.
  PreparedStatements(Session& session, std::atomic<uint64_t>& open)
      : session_(session), open_(open) {}
  ~PreparedStatements();
  PreparedStatements(const PreparedStatements&) = delete;
  PreparedStatements& operator=(const PreparedStatements&) = delete;

  /// 1461 where `most` of them are open.
  void RequireRoom(uint64_t most) const;
  Prepared& Add(std::unique_ptr<Prepared> prepared);
  Prepared* Find(uint32_t id);
  bool Close(uint32_t id);

  /// Names are the same in upper and lower case. The name is free.
  void PutNamed(std::string_view name, std::unique_ptr<Prepared> prepared);
  Prepared* FindNamed(std::string_view name);
  /// The statement EXECUTE names, with the values of its USING; throws 1243, 1210, 1444.
  Prepared& Resolve(Session& session, const sql::ExecuteStatement& execute,
                    std::vector<plan::Parameter>* parameters);
  /// Throws 1444 for one that runs.
  bool CloseNamed(std::string_view name);

  void Clear();
  size_t size() const { return by_id_.size() + by_name_.size(); }

  /// There is an open cursor or long data: more than Save() saves.
  bool IsBound() const;
  void Save(SessionState* state) const;
  void Restore(const SessionState& state);

 private:
  /// For the count of all, and for performance_schema.
  void NoteOpened(std::string_view name, Prepared* prepared);
  void NoteClosed(const Prepared& prepared);

  Session& session_;
  std::atomic<uint64_t>& open_;
  uint64_t last_instance_ = 0;
  uint32_t next_id_ = 1;
  std::map<uint32_t, std::unique_ptr<Prepared>> by_id_;
  std::map<std::string, std::unique_ptr<Prepared>, std::less<>> by_name_;
};

}  // namespace sixfold::server
