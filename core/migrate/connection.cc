#include "core/migrate/connection.h"

#include <absl/strings/escaping.h>
#include <absl/strings/str_replace.h>
#include <cppconn/connection.h>
#include <cppconn/exception.h>
#include <cppconn/resultset.h>
#include <cppconn/resultset_metadata.h>
#include <cppconn/statement.h>
#include <fmt/format.h>
#include <mysql_driver.h>

#include <charconv>

namespace sixfold::migrate {
namespace {

constexpr int kTlsHandshakeError = 2026;
constexpr int kConnectTimeoutS = 20;

constexpr char kSessionSettings[] =
    "SET character_set_results = binary, time_zone = '+00:00', sql_mode = '', autocommit = 1, "
    "sql_quote_show_create = 1, sql_select_limit = 18446744073709551615, sql_big_selects = 1, "
    "sql_safe_updates = 0, sql_auto_is_null = 0, wait_timeout = 2147483, "
    "net_read_timeout = 3600, net_write_timeout = 3600, group_concat_max_len = 1073741824";

const char* NameOfSide(Side side) { return side == Side::kSource ? "source" : "cluster"; }

::sql::ConnectOptionsMap ConnectorOptions(const ServerAddress& address, Side side, bool with_tls) {
  const bool is_ipv6 = address.host.contains(':');
  ::sql::ConnectOptionsMap options;
  options["hostName"] = ::sql::SQLString(is_ipv6 ? "tcp://[" + address.host + "]" : address.host);
  options["port"] = address.port;
  options["userName"] = ::sql::SQLString(address.user);
  options["password"] = ::sql::SQLString(address.password);
  options["OPT_CHARSET_NAME"] = ::sql::SQLString("utf8mb4");
  options["OPT_CONNECT_TIMEOUT"] = kConnectTimeoutS;
  if (address.read_timeout_s != 0) options["OPT_READ_TIMEOUT"] = address.read_timeout_s;
  options["OPT_RECONNECT"] = false;  // A new session would not have the snapshot.
  // A server that is allowed to ask for local files can read any file of this host.
  options["OPT_LOCAL_INFILE"] = side == Side::kTarget ? 1 : 0;
  if (with_tls) options["sslEnforce"] = true;
  if (address.tls >= TlsMode::kVerifyCa) options["sslCA"] = ::sql::SQLString(address.ca_file);
  if (address.tls == TlsMode::kVerifyIdentity) options["sslVerify"] = true;
  return options;
}

}  // namespace

bool MigrationError::is_refusal() const {
  constexpr int kShutdown = 1053, kInterrupted = 1317, kKilled = 1927;
  const bool from_client = number_ >= 2000 && number_ < 3000;
  return number_ != 0 && !from_client && number_ != kShutdown && number_ != kInterrupted &&
         number_ != kKilled;
}

template <typename Call>
auto Connection::Translate(const Call& call) {
  try {
    return call();
  } catch (const ::sql::SQLException& error) {
    constexpr int kServerLost = 2013;
    const bool is_lost =
        error.getErrorCode() == kServerLost || error.getErrorCode() == kTlsHandshakeError;
    throw MigrationError(
        fmt::format("error {} from the {}{}: {}", error.getErrorCode(), NameOfSide(side_),
                    is_lost ? ", which has closed the connection or has not answered in time" : "",
                    error.what()),
        error.getErrorCode());
  }
}

Connection::Connection(const ServerAddress& address, Side side) : side_(side) {
  try {
    Open(address, address.tls != TlsMode::kDisabled);
  } catch (const MigrationError& error) {
    // Old builds of MySQL 5.7 offer only versions of TLS that OpenSSL no longer accepts.
    if (address.tls != TlsMode::kPreferred || error.number() != kTlsHandshakeError) throw;
    Open(address, /*with_tls=*/false);
  }
  Execute(kSessionSettings);
  Execute(
      "SET /*M! max_statement_time = 0, */ /*!50708 max_execution_time = 0, */ "
      "/*!80030 show_gipk_in_create_table_and_information_schema = 1, */ sql_notes = 0");
  const Rows cipher = Query("SHOW SESSION STATUS LIKE 'Ssl_cipher'");
  uses_tls_ = !cipher.empty() && !cipher[0][1].empty();
  if (address.tls >= TlsMode::kRequired && !uses_tls_)
    throw MigrationError(fmt::format("the {} does not offer TLS", NameOfSide(side)));
}

Connection::~Connection() = default;

void Connection::Open(const ServerAddress& address, bool with_tls) {
  ::sql::ConnectOptionsMap options = ConnectorOptions(address, side_, with_tls);
  try {
    connection_.reset(::sql::mysql::get_driver_instance()->connect(options));
    statement_.reset(connection_->createStatement());
  } catch (const ::sql::SQLException& error) {
    throw MigrationError(fmt::format("cannot connect to the {} at {}:{}: {}", NameOfSide(side_),
                                     address.host, address.port, error.what()),
                         error.getErrorCode());
  }
}

uint64_t Connection::Execute(const std::string& statement) {
  return Translate([&] {
    statement_->execute(statement);
    return statement_->getUpdateCount();
  });
}

std::optional<MigrationError> Connection::TryExecute(const std::string& statement) {
  try {
    Execute(statement);
    return std::nullopt;
  } catch (const MigrationError& error) {
    if (!error.is_refusal()) throw;
    return error;
  }
}

Rows Connection::Query(const std::string& query) {
  return Translate([&] {
    statement_->setResultSetType(::sql::ResultSet::TYPE_SCROLL_INSENSITIVE);
    const std::unique_ptr<::sql::ResultSet> result(statement_->executeQuery(query));
    const unsigned columns = result->getMetaData()->getColumnCount();
    Rows rows;
    while (result->next()) {
      rows.emplace_back();
      for (unsigned i = 1; i <= columns; ++i) rows.back().push_back(result->getString(i));
    }
    return rows;
  });
}

std::optional<Rows> Connection::TryQuery(const std::string& query) {
  try {
    return Query(query);
  } catch (const MigrationError& error) {
    if (!error.is_refusal()) throw;
    return std::nullopt;
  }
}

std::string Connection::QueryValue(const std::string& query) {
  const Rows rows = Query(query);
  return rows.empty() ? "" : rows[0][0];
}

std::vector<Record> Connection::QueryRecords(const std::string& query) {
  return Translate([&] {
    statement_->setResultSetType(::sql::ResultSet::TYPE_SCROLL_INSENSITIVE);
    const std::unique_ptr<::sql::ResultSet> result(statement_->executeQuery(query));
    ::sql::ResultSetMetaData* const columns = result->getMetaData();
    std::vector<Record> records;
    while (result->next()) {
      Record& record = records.emplace_back();
      for (unsigned i = 1; i <= columns->getColumnCount(); ++i)
        record[columns->getColumnLabel(i)] = result->getString(i);
    }
    return records;
  });
}

Record Connection::QueryRecord(const std::string& query) {
  std::vector<Record> records = QueryRecords(query);
  return records.empty() ? Record() : std::move(records.front());
}

void Connection::Stream(const std::string& query,
                        const std::function<void(std::span<const Field>)>& visit) {
  Translate([&] {
    statement_->setResultSetType(::sql::ResultSet::TYPE_FORWARD_ONLY);
    const std::unique_ptr<::sql::ResultSet> result(statement_->executeQuery(query));
    std::vector<Field> row(result->getMetaData()->getColumnCount());
    while (result->next()) {
      for (unsigned i = 0; i < row.size(); ++i) {
        row[i] = result->getString(i + 1).asStdString();
        if (result->wasNull()) row[i].reset();
      }
      visit(row);
    }
  });
  // The connector reports an error in the middle of a result as the end of the result. The server
  // still has the error, and if the connection was lost, this query fails.
  if (QueryValue("SHOW COUNT(*) ERRORS") == "0") return;
  auto error = QueryRecord("SHOW ERRORS");  // It is empty if max_error_count is 0.
  throw MigrationError(
      fmt::format("error {} from the {}: {}", error["Code"], NameOfSide(side_), error["Message"]),
      static_cast<int>(ToNumber(error["Code"])));
}

std::string QuoteName(std::string_view name) {
  return "`" + absl::StrReplaceAll(std::string(name), {{"`", "``"}}) + "`";
}

std::string QuoteString(std::string_view text) {
  return "'" + absl::StrReplaceAll(std::string(text), {{"\\", "\\\\"}, {"'", "''"}}) + "'";
}

std::string HexLiteral(std::string_view bytes) {
  return "X'" + absl::BytesToHexString(std::string(bytes)) + "'";
}

uint64_t ToNumber(std::string_view text) {
  uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace sixfold::migrate
