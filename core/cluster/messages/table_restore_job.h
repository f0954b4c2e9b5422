// The request of a job of sixfold-migrate that restores a table or a database
// (docs/internals/formats/backup-jobs.md).
#pragma once

#include <optional>
#include <string>

#include "core/cluster/messages/json_struct.h"

namespace sixfold::messages {

struct TableRestoreJob {
  std::string job;  // "check", "copy" or "clean_up".
  std::string schema;
  std::string table;  // Empty for the whole database.
  std::string new_schema;
  std::string new_table;
  std::string staging_schema;  // A database that neither cluster has.

  // The cluster endpoints, as HOST:PORT, and the master accounts. Only "copy" has a source.
  std::string target = {};
  std::string target_user = {};
  std::string target_password = {};
  std::optional<std::string> source = {};
  std::optional<std::string> source_user = {};
  std::optional<std::string> source_password = {};
};
JSON_STRUCT(TableRestoreJob) {
  JSON_REQUIRED(job, schema, table, new_schema, new_table, staging_schema);
  JSON_REQUIRED(target, target_user, target_password);
  JSON_OPTIONAL(source);
  if (value.source) {
    JSON_REQUIRED(source_user, source_password);
  }
}

}  // namespace sixfold::messages
