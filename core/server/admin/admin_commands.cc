#include "core/server/admin/admin_commands.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "core/base/clock.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/cluster/topology/control_socket.h"
#include "core/engine/sql/lexer.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/protocol/password.h"
#include "core/server/admin/lock_waits.h"
#include "core/server/admin/master_account.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/logs/logged_text.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/variables/versioned_variables.h"

namespace sixfold::server {
namespace {

constexpr size_t kListedStatementBytes = 1024;
// The margin is needed because a reply that is forwarded to another host is escaped again.
constexpr size_t kSessionPageBytes = topology::kMaxControlLine / 4;
constexpr uint64_t kAccountLockTimeoutMs = 5'000;

struct ListedSession {
  ProcessInfo process;
  bool logged_in = false;
  int64_t transaction_since_us = 0;
};

/// Returns the statement with its passwords masked. Omits everything after the last complete token,
/// because that may be the start of a password.
std::string MaskedStatement(std::string_view text) {
  sql::Lexer lexer(text, /*sql_mode=*/0);
  size_t end = 0;
  sql::Token token = lexer.Next();
  for (; token.type != sql::TokenType::kEnd && token.type != sql::TokenType::kInvalid;
       token = lexer.Next())
    end = token.end;
  const bool truncated =
      token.type == sql::TokenType::kInvalid || text.size() >= kListedStatementBytes;
  return LoggedTextInUnknownMode(text.substr(0, end)) + (truncated ? " ..." : "");
}

std::vector<ListedSession> SessionsAfter(const ConnectionRegistry& connections, uint64_t after) {
  std::vector<ListedSession> sessions;
  connections.ForEachSession([&](Session& other, bool logged_in) {
    if (other.connection_id().value() <= after) return;
    ProcessInfo process = other.activity().Describe();
    process.info = process.info.substr(0, kListedStatementBytes);
    process.info.shrink_to_fit();
    sessions.push_back({std::move(process), logged_in, other.activity().transaction_since_us()});
  });
  std::ranges::sort(sessions, {}, [](const ListedSession& one) { return one.process.id; });
  return sessions;
}

nlohmann::ordered_json SessionJson(const ListedSession& session, const SessionLockWaits& waits,
                                   const Clock& clock) {
  const ProcessInfo& process = session.process;
  const uint64_t now_ms = clock.MonotonicMillis();
  nlohmann::ordered_json json{{"id", process.id},
                              {"user", session.logged_in ? process.user : "unauthenticated user"},
                              {"host", process.host},
                              {"database", process.schema},
                              {"command", process.command},
                              {"time_s", (now_ms - std::min(now_ms, process.since_ms)) / 1000},
                              {"state", process.state},
                              {"transaction_s", nullptr},
                              {"lock_wait", nullptr},
                              {"statement", process.has_info ? MaskedStatement(process.info) : ""}};
  if (session.transaction_since_us != 0)
    json["transaction_s"] =
        std::max<int64_t>(0, clock.WallMicros() - session.transaction_since_us) / 1'000'000;
  if (waits.contains(process.id)) json["lock_wait"] = waits.at(process.id);
  return json;
}

/// Resets the master account in a transaction of its own. Throws SqlError.
StatusOr<MasterAccountReset> CommitMasterAccount(Server& server, std::string_view password) {
  const ClusterConfig& cluster = server.instance().cluster();
  txn::TransactionOptions options;
  options.metadata_wait_timeout_ms = kAccountLockTimeoutMs;
  const auto transaction = server.instance().transactions()->Begin(options);
  transaction->BeginStatement();
  transaction->catalog_writer().LockTable("mysql", "user");
  const EngineVersion version = EngineVersionOf(server.globals());
  MasterAccountReset reset = ResetMasterAccount(
      *transaction->catalog().Accounts(),
      {cluster.master_user, cluster.MasterAuthPluginIn(version), password, version},
      server.clock().WallMicros(), server.random());
  transaction->catalog_writer().PutAccount(reset.account);
  transaction->EndStatement();
  switch (txn::CommitAndWaitFor(*transaction)) {
    case txn::CommitResult::kOk:
      return reset;
    case txn::CommitResult::kRefused:
      return Unavailable("the password was not changed: the volume does not accept writes now");
    case txn::CommitResult::kUnknown:
      break;
  }
  return Unavailable("the commit was not confirmed, so either password may apply. Try again");
}

}  // namespace

std::string ListSessions(Server& server, uint64_t after) {
  const std::vector<ListedSession> sessions = SessionsAfter(server.connections(), after);
  const SessionLockWaits waits = FindLockWaits(server);
  nlohmann::ordered_json page = nlohmann::ordered_json::array();
  for (size_t bytes = 0; page.size() < sessions.size() && bytes < kSessionPageBytes;) {
    page.push_back(SessionJson(sessions[page.size()], waits, server.clock()));
    bytes += FormatJsonLossy(page.back()).size();
  }
  const bool more = page.size() < sessions.size();
  return FormatJsonLossy(
      nlohmann::ordered_json{{"ok", true}, {"sessions", std::move(page)}, {"more", more}});
}

StatusOr<std::string> KillSession(ConnectionRegistry& connections, uint64_t session,
                                  bool query_only) {
  if (!connections.Kill(ConnectionId(session),
                        query_only ? KillKind::kQuery : KillKind::kConnection))
    return NotFound("there is no session {}; `sixfoldctl session list` lists them", session);
  return FormatJsonLossy(
      nlohmann::ordered_json{{"ok", true}, {"session", session}, {"query_only", query_only}});
}

StatusOr<std::string> ResetMasterPassword(Server& server, std::string_view password) {
  if (password.empty() || password.size() > protocol::kMaxSha2PasswordBytes ||
      password.contains('\0'))
    return InvalidArgument("the password must have 1 to {} bytes and no NUL character",
                           protocol::kMaxSha2PasswordBytes);
  if (!server.instance().is_writer())
    return Unavailable("the password was not changed: this instance is not the writer. Try again");
  if (server.blue_green().is_member())
    return FailedPrecondition(
        "the password was not changed: a reset would not reach the other cluster of the blue/green "
        "deployment. Use ALTER USER on the production cluster, or delete the deployment first");
  try {
    ASSIGN_OR_RETURN(const MasterAccountReset reset, CommitMasterAccount(server, password));
    const std::string account = reset.account.Quoted();
    log::Warning("the password of {} was reset through the control socket", account);
    return FormatJsonLossy(
        nlohmann::ordered_json{{"ok", true}, {"account", account}, {"notes", reset.notes}});
  } catch (const SqlError& error) {
    // Any error is reported to the caller, because this is the boundary of the request.
    if (error.code() == ErrorCode::kLockWaitTimeout)
      return Unavailable(
          "the password was not changed: a session has locked the account tables or the instance. "
          "Find it with `sixfoldctl session list` and end it with `sixfoldctl session kill`");
    return Unavailable("the password was not changed: {} ({})", error.message(), error.number());
  }
}

}  // namespace sixfold::server
