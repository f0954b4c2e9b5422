// The request of the job of sixfold-rds-api that runs a statement for POST /v1/query.
#pragma once

#include <cstdint>
#include <string>

#include "core/cluster/messages/json_struct.h"

namespace sixfold::messages {

struct QueryJob {
  std::string socket;  // The path of the Unix socket that leads to the cluster's writer.
  bool tls = false;    // True if the proxy may relay the connection to another host.
  std::string user;
  std::string password;
  std::string database;  // Empty if no database is selected.
  std::string sql;
  bool read_only = false;
  uint64_t timeout_ms = 0;  // The limit for the statement, without the login.
};
JSON_STRUCT(QueryJob) {
  JSON_REQUIRED(socket, tls, user, password, database, sql, read_only, timeout_ms);
}

}  // namespace sixfold::messages
