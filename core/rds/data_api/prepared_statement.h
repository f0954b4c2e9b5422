// PreparedStatement runs a server-side prepared statement for DatabaseConnection.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/rds/data_api/result_sink.h"
#include "core/rds/data_api/sql_statement.h"

struct st_mysql;
struct st_mysql_res;
struct st_mysql_stmt;

namespace sixfold::rds {

/// Reports an error of the server or of the client library.
struct MysqlError {
  unsigned number = 0;
  std::string sqlstate;
  std::string message;
};

/// Returns the column definitions of a result set.
std::vector<ResultColumn> ColumnsOf(st_mysql_res* result);

class PreparedStatement {
 public:
  /// The connection must outlive the object. This and Execute() throw MysqlError.
  PreparedStatement(st_mysql* connection, std::string text);

  /// Executes the statement and reads all its results. `sink` receives the first result set.
  void Execute(const std::vector<SqlValue>& values, ResultSink& sink);
  const std::string& text() const { return text_; }

 private:
  struct Closer {
    void operator()(st_mysql_stmt* statement) const;
  };

  void SendRows(ResultSink& sink);
  [[noreturn]] void ThrowError() const;

  const std::string text_;
  const std::unique_ptr<st_mysql_stmt, Closer> statement_;
};

}  // namespace sixfold::rds
