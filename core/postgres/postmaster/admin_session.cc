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

constexpr int kConnectStepMs = 10'000;

}  // namespace

StatusOr<AdminSession> AdminSession::Open(const ClientChannel& channel,
                                          const std::string& directory, uint64_t timeout_ms) {
  auto session = Connect(channel, directory, "postgres");
  if (!session.ok()) session = Connect(channel, directory, "template1");  // A user can drop either.
  if (!session.ok())
    return Unavailable(
        "{}. Sixfold needs a free connection slot, the superuser {}, and access to "
        "the database postgres or template1",
        MessageOf(session.status()), kAdminRole);
  // The settings of the database and of ALTER SYSTEM must not affect the statements.
  for (const std::string& setting :
       {std::string("search_path = pg_catalog"), std::string("default_transaction_read_only = off"),
        std::string("synchronous_commit = local"),
        fmt::format("statement_timeout = {}", timeout_ms)})
    RETURN_IF_ERROR(session->Execute("SET " + setting).status());
  return session;
}

/// libpq cannot adopt a socket, so it connects to one of this process, whose other end is passed
/// on.
StatusOr<AdminSession> AdminSession::Connect(const ClientChannel& channel,
                                             const std::string& directory, const char* database) {
  ASSIGN_OR_RETURN(const auto own, TemporaryDirectory::Create("admin", directory));
  ASSIGN_OR_RETURN(const UniqueFd listener,
                   topology::ListenUnix(own / ".s.PGSQL.5432", SOCK_STREAM));
  // The directory's own path may be too long for a socket.
  const UniqueFd opened(::open(own.path().c_str(), O_PATH | O_CLOEXEC));
  const std::string options = fmt::format(
      "host=/proc/self/fd/{} port=5432 user={} dbname={} client_encoding=UTF8 "
      "options='--session_preload_libraries= --local_preload_libraries='",
      opened.get(), kAdminRole, database);
  AdminSession session(Connection(PQconnectStart(options.c_str()), PQfinish));
  UniqueFd socket(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
  if (!socket.valid()) return session.LastError();
  RETURN_IF_ERROR(channel.PassAdministrator(socket.get()));
  socket.Reset();
  RETURN_IF_ERROR(session.FinishConnecting());
  return session;
}

Status AdminSession::FinishConnecting() {
  for (auto state = PGRES_POLLING_WRITING; state != PGRES_POLLING_OK;) {
    if (state == PGRES_POLLING_FAILED) return LastError();
    const short event = state == PGRES_POLLING_READING ? POLLIN : POLLOUT;
    pollfd watched{PQsocket(connection_.get()), event, 0};
    const int ready = ::poll(&watched, 1, kConnectStepMs);
    if (ready == 0) return Unavailable("PostgreSQL does not respond");
    if (ready > 0) state = PQconnectPoll(connection_.get());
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
