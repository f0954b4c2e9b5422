// Provides a client connection through MySQL Connector/C++, and the quoting of names and values.
// This is the only file of the module that uses the connector.
//
// One thread at a time may use a connection. All failures throw MigrationError.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace sql {
class Connection;
class Statement;
}  // namespace sql

namespace sixfold::migrate {

/// Ends a migration step. The message never contains a password or the text of a statement.
class MigrationError : public std::runtime_error {
 public:
  explicit MigrationError(const std::string& message, int number = 0)
      : std::runtime_error(message), number_(number) {}

  /// Returns MySQL's error number, or 0 if the error did not come from a server or the connector.
  int number() const { return number_; }
  /// Returns true if a server refused the statement, so that the connection is still usable.
  bool is_refusal() const;

 private:
  int number_;
};

/// The modes of the mysql client's --ssl-mode option.
enum class TlsMode : uint8_t { kDisabled, kPreferred, kRequired, kVerifyCa, kVerifyIdentity };

struct ServerAddress {
  std::string host;
  int port = 3306;
  std::string user;
  std::string password;
  TlsMode tls = TlsMode::kPreferred;
  std::string ca_file;
  int read_timeout_s = 0;  // 0 means no limit.
};

enum class Side : uint8_t { kSource, kTarget };

using Field = std::optional<std::string>;            // Nullopt is NULL.
using Rows = std::vector<std::vector<std::string>>;  // NULL is an empty string.
using Record = std::map<std::string, std::string>;

/// A session in UTC, without limits on time or rows, that returns strings without converting them.
class Connection {
 public:
  Connection(const ServerAddress& address, Side side);
  ~Connection();

  /// Executes a statement that returns no rows. Returns the number of affected rows.
  uint64_t Execute(const std::string& statement);
  /// Executes a statement like Execute(). Returns the error instead if the server refuses it.
  std::optional<MigrationError> TryExecute(const std::string& statement);
  /// Returns the whole result of a query.
  Rows Query(const std::string& query);
  /// Returns the result like Query(), or nullopt if the server refuses the query.
  std::optional<Rows> TryQuery(const std::string& query);
  /// Returns the first column of the first row, or an empty string if there is no row.
  std::string QueryValue(const std::string& query);
  /// Returns the rows with their values by column name.
  std::vector<Record> QueryRecords(const std::string& query);
  /// Returns the first row by column name, or an empty map if there is no row.
  Record QueryRecord(const std::string& query);
  /// Passes each row to `visit` as it arrives. Throws if the result is incomplete.
  void Stream(const std::string& query, const std::function<void(std::span<const Field>)>& visit);

  bool uses_tls() const { return uses_tls_; }

 private:
  void Open(const ServerAddress& address, bool with_tls);
  template <typename Call>
  auto Translate(const Call& call);

  const Side side_;
  bool uses_tls_ = false;
  std::unique_ptr<::sql::Connection> connection_;
  std::unique_ptr<::sql::Statement> statement_;
};

/// Returns the identifier in backticks.
std::string QuoteName(std::string_view name);
/// Returns a string literal for a session without NO_BACKSLASH_ESCAPES.
std::string QuoteString(std::string_view text);
/// Returns a literal of the form X'...'.
std::string HexLiteral(std::string_view bytes);
/// Returns the value of a decimal number, or 0 if `text` is not one.
uint64_t ToNumber(std::string_view text);

}  // namespace sixfold::migrate
