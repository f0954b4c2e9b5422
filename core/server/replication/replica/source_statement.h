// SourceStatement is a statement of the source, in the dialect and with the names of the replica.
//
// Invariants:
// 1. A statement is filtered only if everything that it can change is known to be filtered.
// 2. A statement is applied only if all tables that it changes by name are replicated.
//
// Any other statement stops replication. That includes one that cannot be parsed.
#pragma once

#include <string>

#include "core/engine/binlog/decode/source_transaction.h"
#include "core/engine/replication/mariadb_statement.h"
#include "core/engine/replication/replication_filter.h"
#include "core/engine/sql/parser.h"

namespace sixfold::server {

/// All functions throw the errors of the parser, and ER_REPLICA_FATAL_ERROR (13117).
class SourceStatement {
 public:
  /// Translates and parses `text`, which is that of `query` in utf8mb4. `find_table` takes the
  /// replica's names. `lower_case_names` is the replica's lower_case_table_names. The references
  /// must outlive the object.
  SourceStatement(std::string text, const binlog::QueryEvent& query,
                  const binlog::SourceDialect& dialect,
                  const replication::ReplicationFilter& filter,
                  const replication::TableLookup& find_table, bool lower_case_names);

  /// Returns the treatment of the statement. Removes the filtered tables from DROP and other
  /// statements that treat each table separately.
  replication::FilterResult Filter();

  sql::Statement& tree() { return *parsed_.statement; }
  const std::string& text() const { return text_; }
  /// Returns the replica's name of the default database.
  const std::string& schema() const { return schema_; }
  uint64_t sql_mode() const { return sql_mode_; }
  bool has_effect() const { return has_effect_; }
  bool is_complete() const { return query_.error_code == 0 && parsed_.is_last; }

 private:
  void Parse(std::string text);
  std::string LocalName(std::string_view name) const;
  std::string LocalSchema(std::string_view name) const;
  /// Replaces the source's names of the statement's tables with those of the replica.
  void UseLocalNames();

  std::string_view SchemaOf(const sql::TableName& name) const {
    return name.schema.empty() ? schema_ : name.schema;
  }
  replication::FilterResult Check(const sql::TableName& name) const {
    return filter_.Check(SchemaOf(name), name.table);
  }
  bool IsApplied(const sql::TableName& name) const {
    return Check(name) == replication::FilterResult::kApply;
  }
  void RemoveFilteredTables();
  /// Throws if a statement with only filtered targets can change a replicated table.
  void RequireNoIndirectChanges(const std::vector<sql::TableName>& targets) const;

  const binlog::QueryEvent& query_;
  const binlog::SourceDialect& dialect_;
  const replication::ReplicationFilter& filter_;
  const bool lower_case_names_;
  const std::string schema_;
  sql::ParseOptions options_{.sql_mode = query_.sql_mode};
  std::string text_;
  uint64_t sql_mode_ = query_.sql_mode;
  bool has_effect_ = true;
  Arena arena_;
  sql::ParseResult parsed_;
};

}  // namespace sixfold::server
