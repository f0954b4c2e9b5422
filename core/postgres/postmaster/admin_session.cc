#include "core/postgres/postmaster/admin_session.h"

#include <absl/strings/ascii.h>
#include <fcntl.h>
#include <libpq-fe.h>
#include <poll.h>

#include <cerrno>

#include "core/base/disk/temporary_directory.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/postgres/postmaster/settings.h"

namespace sixfold::postgres {
namespace {

constexpr int kConnectTimeoutMs = 10'000, kConnectPollMs = 50;

}  // namespace

StatusOr<AdminSession> AdminSession::Open(const ClientChannel& channel,
                                          const std::string& directory,
                                          const SessionOptions& options) {
  const auto [timeout_ms, database, latch] = options;
  auto session = Connect(channel, directory, database != nullptr ? database : "postgres", latch);
  // A user can drop either database.
  if (!session.ok() && database == nullptr)
    session = Connect(channel, directory, "template1", latch);
  if (!session.ok())
    return Unavailable(
        "{}. Sixfold needs a free connection slot, the superuser {}, and access to "
        "the database postgres or template1",
        MessageOf(session.status()), kAdminRole);
  // The settings of the database and of ALTER SYSTEM must not affect the statements.
  RETURN_IF_ERROR(session->Execute("SET search_path = pg_catalog").status());
  RETURN_IF_ERROR(session
                      ->Execute(R"(
      SELECT set_config('default_transaction_read_only', 'off', false),
             set_config('synchronous_commit', 'local', false),
             set_config('statement_timeout', $1, false))",
                                {std::to_string(timeout_ms)})
                      .status());
  return session;
}

/// libpq cannot adopt a socket, so it connects to one of this process, whose other end is passed
/// on.
StatusOr<AdminSession> AdminSession::Connect(const ClientChannel& channel,
                                             const std::string& directory, const char* database,
                                             const EndLatch* latch) {
  ASSIGN_OR_RETURN(const auto own, TemporaryDirectory::Create("admin", directory));
  ASSIGN_OR_RETURN(const UniqueFd listener,
                   topology::ListenUnix(own / ".s.PGSQL.5432", SOCK_STREAM));
  // The directory's own path may be too long for a socket.
  const UniqueFd opened(::open(own.path().c_str(), O_PATH | O_CLOEXEC));
  const std::string options = fmt::format(
      "host=/proc/self/fd/{} port=5432 user={} dbname={} client_encoding=UTF8 "
      "options='--session_preload_libraries= --local_preload_libraries= "
      "--log_statement=none --log_min_duration_statement=-1 --log_duration=off "
      "--log_connections=off --log_disconnections=off "
      "--default_transaction_isolation=read\\\\ committed'",
      opened.get(), kAdminRole, database);
  AdminSession session(Connection(PQconnectStart(options.c_str()), PQfinish));
  UniqueFd socket(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
  if (!socket.valid()) return session.LastError();
  RETURN_IF_ERROR(channel.PassAdministrator(socket.get()));
  socket.Reset();
  RETURN_IF_ERROR(session.FinishConnecting(latch));
  return session;
}

Status AdminSession::FinishConnecting(const EndLatch* latch) {
  int waited_ms = 0;
  for (auto state = PGRES_POLLING_WRITING; state != PGRES_POLLING_OK;) {
    if (state == PGRES_POLLING_FAILED) return LastError();
    const short event = state == PGRES_POLLING_READING ? POLLIN : POLLOUT;
    pollfd watched{PQsocket(connection_.get()), event, 0};
    if (::poll(&watched, 1, kConnectPollMs) > 0)
      state = PQconnectPoll(connection_.get());
    else if ((waited_ms += kConnectPollMs) > kConnectTimeoutMs || (latch && latch->reason()))
      return Unavailable("PostgreSQL does not respond");
  }
  return OkStatus();
}

Status AdminSession::LastError() const {
  const std::string message = PQerrorMessage(connection_.get());
  return Unavailable("PostgreSQL: {}", std::string(absl::StripAsciiWhitespace(message)));
}

StatusOr<std::string> AdminSession::Execute(const std::string& sql,
                                            const std::vector<std::string>& parameters) {
  std::vector<const char*> values;
  for (const std::string& parameter : parameters) values.push_back(parameter.c_str());
  const std::unique_ptr<PGresult, decltype(&PQclear)> result(
      PQexecParams(connection_.get(), sql.c_str(), static_cast<int>(values.size()), nullptr,
                   values.data(), nullptr, nullptr, /*resultFormat=*/0),
      PQclear);
  const ExecStatusType status = PQresultStatus(result.get());
  if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK) return LastError();
  return PQntuples(result.get()) == 0 ? "" : std::string(PQgetvalue(result.get(), 0, 0));
}

Status AdminSession::ExecuteFormatted(const std::string& pattern, const std::string& first,
                                      const std::string& second) {
  ASSIGN_OR_RETURN(const std::string sql,
                   Execute("SELECT format($1, $2::text, $3::text)", {pattern, first, second}));
  return Execute(sql).status();
}

StatusOr<std::string> AdminSession::HashPassword(const std::string& password) {
  const std::unique_ptr<char, decltype(&PQfreemem)> verifier(
      PQencryptPasswordConn(connection_.get(), password.c_str(), "", "scram-sha-256"), PQfreemem);
  if (verifier == nullptr) return LastError();
  return std::string(verifier.get());
}

}  // namespace sixfold::postgres
