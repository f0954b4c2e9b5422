#include "core/rds/data_api/database_connection.h"

#include <errmsg.h>
#include <fcntl.h>
#include <mysql.h>
#include <mysqld_error.h>
#include <sys/socket.h>

#include <filesystem>

#include "core/base/bytes.h"
#include "core/base/log.h"
#include "core/base/random.h"
#include "core/rds/data_api/data_api_errors.h"

namespace sixfold::rds {
namespace {

constexpr char kSessionTagAttribute[] = "data_api_session";
constexpr size_t kSessionTagBytes = 16;
constexpr unsigned kInterruptTimeoutS = 3;
constexpr size_t kMaxPacketBytes = 32 << 20;
constexpr unsigned kClientInteractionTimeout = 4031;

MYSQL* NewMysqlHandle() {
  // The implicit initialization in mysql_init() is not thread-safe.
  [[maybe_unused]] static const int initialized = mysql_library_init(0, nullptr, nullptr);
  MYSQL* const handle = mysql_init(nullptr);
  if (handle == nullptr) throw std::bad_alloc();
  return handle;
}

bool IsClientError(const MysqlError& error) {
  return error.number >= CR_MIN_ERROR && error.number <= CR_MAX_ERROR;
}

bool EndsConnection(const MysqlError& error) {
  return (IsClientError(error) && error.number != CR_PARAMS_NOT_BOUND) ||
         error.number == ER_SERVER_SHUTDOWN || error.number == kClientInteractionTimeout;
}

AwsError DatabaseError(const MysqlError& error) {
  return {kDatabaseError, "{}; Error code: {}; SQLState: {}", error.message, error.number,
          error.sqlstate};
}

AwsError LoginError(const MysqlError& error) {
  if (error.number == ER_BAD_DB_ERROR) return {kDatabaseNotFound, "{}", error.message};
  if (error.number == CR_CONNECTION_ERROR)
    return {kInvalidResourceState, "The DB cluster is not running."};
  if (error.number == CR_SERVER_LOST || error.number == CR_SERVER_GONE_ERROR ||
      error.sqlstate.starts_with("08") || error.number == ER_CON_COUNT_ERROR)
    return {kDatabaseUnavailable, "The writer instance is not available: {}", error.message};
  return DatabaseError(error);
}

/// Collects the first value of each row.
struct FirstColumnSink final : ResultSink {
  void Begin(std::vector<ResultColumn> columns) override {}
  void Add(ResultRow row) override { values.emplace_back(row.front().value_or("")); }
  std::vector<std::string> values;
};

}  // namespace

void DatabaseConnection::Closer::operator()(MYSQL* connection) const { mysql_close(connection); }

DatabaseConnection::DatabaseConnection(DatabaseLogin login, const DatabaseTimeouts& timeouts)
    : login_(std::move(login)),
      session_tag_(ToHex(SystemRandom().Bytes(kSessionTagBytes))),
      connection_(NewMysqlHandle()) {
  SetOptions(timeouts);
  if (login_.tls) RequireTls();
  // The path of the socket may be longer than a socket address can hold.
  const std::filesystem::path path = login_.socket;
  const UniqueFd directory(::open(path.parent_path().c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  const std::string socket =
      fmt::format("/proc/self/fd/{}/{}", directory.get(), path.filename().string());
  if (mysql_real_connect(connection_.get(), "localhost", login_.user.c_str(),
                         login_.password.c_str(),
                         login_.database.empty() ? nullptr : login_.database.c_str(), 0,
                         socket.c_str(), CLIENT_FOUND_ROWS | CLIENT_MULTI_RESULTS) == nullptr)
    throw LoginError(LastError());
  socket_.Reset(::fcntl(mysql_get_socket(connection_.get()), F_DUPFD_CLOEXEC, 0));
  if (!socket_.valid()) throw AwsError(kServiceUnavailable, "The server has too many open files.");
  // The global values or init_connect may have chosen otherwise.
  Execute("SET NAMES utf8mb4, autocommit = 1");
}

void DatabaseConnection::SetOptions(const DatabaseTimeouts& timeouts) {
  MYSQL* const connection = connection_.get();
  const unsigned local_infile = 0;
  const my_bool reconnect = false;
  if (mysql_options(connection, MYSQL_OPT_LOCAL_INFILE, &local_infile) != 0 ||
      mysql_options(connection, MYSQL_OPT_RECONNECT, &reconnect) != 0 ||
      mysql_options(connection, MYSQL_OPT_CONNECT_TIMEOUT, &timeouts.login_s) != 0 ||
      mysql_options(connection, MYSQL_OPT_READ_TIMEOUT, &timeouts.read_s) != 0 ||
      mysql_options(connection, MYSQL_OPT_MAX_ALLOWED_PACKET, &kMaxPacketBytes) != 0 ||
      mysql_options(connection, MYSQL_SET_CHARSET_NAME, "utf8mb4") != 0 ||
      mysql_options4(connection, MYSQL_OPT_CONNECT_ATTR_ADD, kSessionTagAttribute,
                     session_tag_.c_str()) != 0)
    throw AwsError(kInternalFailure, "Cannot configure the client library: {}",
                   mysql_error(connection));
}

/// The instances have self-signed certificates by default, so the certificate is not verified.
void DatabaseConnection::RequireTls() {
  const my_bool enforce = true, verify = false;
  if (mysql_options(connection_.get(), MYSQL_OPT_SSL_ENFORCE, &enforce) != 0 ||
      mysql_options(connection_.get(), MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verify) != 0)
    throw AwsError(kInternalFailure, "Cannot enable TLS: {}", mysql_error(connection_.get()));
}

MysqlError DatabaseConnection::LastError() const {
  MYSQL* const connection = connection_.get();
  return {mysql_errno(connection), mysql_sqlstate(connection), mysql_error(connection)};
}

UpdateResult DatabaseConnection::Execute(const SqlStatement& statement, ResultSink& sink) {
  MYSQL* const connection = connection_.get();
  try {
    if (statement.values.empty()) {
      ExecuteText(statement.text, sink);
    } else {
      if (!prepared_ || prepared_->text() != statement.text)
        prepared_.emplace(connection, statement.text);
      prepared_->Execute(statement.values, sink);
    }
  } catch (const MysqlError& error) {
    rolled_back_ |= EndsConnection(error) || error.number == ER_LOCK_DEADLOCK;
    if (!EndsConnection(error)) throw DatabaseError(error);
    Disconnect();
    if (error.number == CR_NET_PACKET_TOO_LARGE)
      throw AwsError(kUnsupportedResult, "A row is larger than {} bytes.", kMaxRowBytes);
    throw AwsError(kDatabaseError,
                   "Communications link failure: {}. If the statement commits, it may or may not "
                   "have taken effect. All other uncommitted changes were rolled back.",
                   error.message);
  }
  if (mysql_field_count(connection) != 0) return {};
  return {mysql_affected_rows(connection), mysql_insert_id(connection)};
}

void DatabaseConnection::Execute(std::string sql) {
  DiscardingSink discard;
  Execute({.text = std::move(sql)}, discard);
}

void DatabaseConnection::ExecuteText(const std::string& sql, ResultSink& sink) {
  MYSQL* const connection = connection_.get();
  if (mysql_real_query(connection, sql.data(), sql.size()) != 0) throw LastError();
  SendRows(sink);
  while (mysql_more_results(connection)) {  // A stored procedure returns further results.
    if (mysql_next_result(connection) > 0) throw LastError();
    DiscardingSink discard;
    SendRows(discard);
  }
}

void DatabaseConnection::SendRows(ResultSink& sink) {
  MYSQL* const connection = connection_.get();
  if (mysql_field_count(connection) == 0) return;
  const std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)> result(
      mysql_use_result(connection), mysql_free_result);
  if (result == nullptr) throw LastError();
  sink.Begin(ColumnsOf(result.get()));
  std::vector<std::optional<std::string_view>> row(mysql_num_fields(result.get()));
  while (const MYSQL_ROW values = mysql_fetch_row(result.get())) {
    const unsigned long* const lengths = mysql_fetch_lengths(result.get());
    for (size_t i = 0; i < row.size(); ++i)
      row[i] = values[i] ? std::optional(std::string_view(values[i], lengths[i])) : std::nullopt;
    sink.Add(row);
  }
  if (mysql_errno(connection) != 0) throw LastError();
}

unsigned DatabaseConnection::ServerStatus() const {
  unsigned status = 0;
  mariadb_get_infov(connection_.get(), MARIADB_CONNECTION_SERVER_STATUS, &status);
  return status;
}

/// An error packet has no status flags, and with autocommit off most statements would begin a new
/// transaction. This one begins none, and fails if one is open.
bool DatabaseConnection::TransactionSurvived() {
  return !rolled_back_ && mysql_query(connection_.get(), "SET TRANSACTION READ WRITE") != 0 &&
         mysql_errno(connection_.get()) == ER_CANT_CHANGE_TX_CHARACTERISTICS;
}

bool DatabaseConnection::in_transaction() const {
  return (ServerStatus() & SERVER_STATUS_IN_TRANS) != 0;
}

bool DatabaseConnection::backslash_escapes() const {
  return (ServerStatus() & SERVER_STATUS_NO_BACKSLASH_ESCAPES) == 0;
}

void DatabaseConnection::Interrupt() {
  try {
    DatabaseConnection other({login_.socket, login_.user, login_.password, "", login_.tls},
                             {kInterruptTimeoutS, kInterruptTimeoutS});
    FirstColumnSink sessions;
    other.Execute({"SELECT PROCESSLIST_ID FROM performance_schema.session_account_connect_attrs "
                   "WHERE ATTR_NAME = ? AND ATTR_VALUE = ?",
                   {SqlBytes{.bytes = kSessionTagAttribute}, SqlBytes{.bytes = session_tag_}}},
                  sessions);
    for (const std::string& id : sessions.values) other.Execute("KILL CONNECTION " + id);
  } catch (const AwsError& error) {
    log::Warning("cannot end a Data API statement of user {}: {}", login_.user, error.what());
  }
  Disconnect();
}

void DatabaseConnection::Disconnect() { ::shutdown(socket_.get(), SHUT_RDWR); }

}  // namespace sixfold::rds
