#include "core/rds/query_editor/editor_query.h"

#include <mysql.h>

#include "core/base/bytes.h"
#include "core/base/clock.h"
#include "core/rds/data_api/column_types.h"
#include "core/rds/data_api/data_api_errors.h"
#include "core/rds/data_api/database_connection.h"
#include "core/rds/data_api/timed_runner.h"

namespace sixfold::rds {
namespace {

/// Collects a result set as text, and interrupts the connection when it becomes too large.
class EditorRows final : public ResultSink {
 public:
  explicit EditorRows(DatabaseConnection& connection) : connection_(connection) {}

  void Begin(std::vector<ResultColumn> columns) override { columns_ = std::move(columns); }

  void Add(ResultRow row) override {
    if (truncated_) return;
    Json values = Json::array();
    for (size_t i = 0; i < row.size(); ++i)
      values.push_back(row[i] ? Json(TextOf(columns_[i], *row[i])) : Json());
    bytes_ += FormatJsonLossy(values).size();
    truncated_ = rows_.size() == kMaxRows || bytes_ > kMaxBytes;
    if (truncated_) return connection_.Interrupt();
    rows_.push_back(std::move(values));
  }

  Json Columns() const {
    return JsonArray(columns_, [](const ResultColumn& column) {
      return Json{{"name", column.label}, {"type", ColumnMetadata(column).at("typeName")}};
    });
  }
  const Json& rows() const { return rows_; }
  bool truncated() const { return truncated_; }

 private:
  static constexpr size_t kMaxRows = 1000;
  static constexpr size_t kMaxBytes = 1 << 20;

  static std::string TextOf(const ResultColumn& column, std::string_view value) {
    const bool is_binary = FieldKindOf(column) == FieldKind::kBlob || column.type == MYSQL_TYPE_BIT;
    return is_binary ? "0x" + ToHex(value) : std::string(value);
  }

  DatabaseConnection& connection_;
  std::vector<ResultColumn> columns_;
  Json rows_ = Json::array();
  size_t bytes_ = 0;
  bool truncated_ = false;
};

/// Returns the warnings of the last statement. That has succeeded even if they cannot be read.
Json ReadEditorWarnings(DatabaseConnection& connection) try {
  EditorRows warnings(connection);
  connection.Execute({.text = "SHOW WARNINGS LIMIT 20"}, warnings);
  return JsonArray(warnings.rows(), [](const Json& row) {
    return fmt::format("{} {}: {}", row.at(0).get<std::string>(), row.at(1).get<std::string>(),
                       row.at(2).get<std::string>());
  });
} catch (const AwsError&) {
  return Json::array({"The warnings of the statement could not be read."});
}

Json ExecuteEditorStatement(DatabaseConnection& connection, const std::string& sql) {
  const SystemClock clock{};
  const uint64_t began_ns = clock.MonotonicNanos();
  EditorRows result(connection);
  UpdateResult update;
  try {
    update = connection.Execute({.text = sql}, result);
  } catch (const AwsError&) {
    if (!result.truncated()) throw;
  }
  const double elapsed_ms = static_cast<double>(clock.MonotonicNanos() - began_ns) / 1e6;
  if (!result.truncated() && connection.in_transaction())
    throw AwsError(kBadRequest,
                   "The statement left a transaction open, which was rolled back. Each statement "
                   "has its own session, so use a MySQL client for transactions.");
  return {{"columns", result.Columns()},
          {"rows", result.rows()},
          {"truncated", result.truncated()},
          {"matched_rows", update.rows},
          {"elapsed_ms", elapsed_ms},
          {"warnings", result.truncated() ? Json::array() : ReadEditorWarnings(connection)}};
}

}  // namespace

Json ExecuteEditorQuery(const messages::QueryJob& job) {
  std::shared_ptr<DatabaseConnection> connection;
  try {
    connection = std::make_shared<DatabaseConnection>(
        DatabaseLogin{job.socket, job.user, job.password, job.database, job.tls});
    if (job.read_only) connection->Execute("SET SESSION TRANSACTION READ ONLY");
    const auto run = [connection, sql = job.sql] {
      return ExecuteEditorStatement(*connection, sql);
    };
    return TimedRunner().Run({connection, run, job.timeout_ms});
  } catch (const AwsError& error) {
    return {{"error", connection == nullptr ? "the login failed" : "the statement failed"},
            {"detail", error.what()}};
  }
}

}  // namespace sixfold::rds
