// RowApplier applies rows events, and keeps the TableApplier of each table between them. All events
// up to Finish() run as one statement of the session's transaction.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "core/engine/binlog/decode/rows_event.h"
#include "core/server/replication/replica/column_converter.h"
#include "core/server/replication/replica/filtered_parents.h"

namespace sixfold::server {

class ApplierSession;
class TableApplier;

class RowApplier {
 public:
  /// `session` and `parents` must outlive the object.
  RowApplier(ApplierSession& session, FilteredParents& parents, TypeConversions conversions);
  ~RowApplier();

  /// Applies `event` to the table of its name in the database `schema`. Throws ER_NO_SUCH_TABLE
  /// (1146) and the errors of TableApplier. The transaction must then be rolled back.
  void Apply(const binlog::RowsEvent& event, std::string_view schema);
  /// Skips an event that the filter excludes. Throws like FilteredParents::RequireNoAction().
  void Skip(const binlog::RowsEvent& event, std::string_view schema);
  /// Ends the statement, if one is running. Call it before anything else uses the transaction.
  void Finish();

 private:
  /// Returns true if the session has to check the foreign keys and perform their actions.
  bool NeedsForeignKeys(const binlog::RowsEvent& event, std::string_view schema);
  /// Begins a statement with the settings that `event` needs, unless one is running.
  void UseSettings(const binlog::RowsEvent& event, bool foreign_key_checks);
  void BeginStatement();
  TableApplier& ApplierFor(const binlog::SourceTable& source, std::string_view schema);

  ApplierSession& session_;
  FilteredParents& parents_;
  const TypeConversions conversions_;
  bool in_statement_ = false;
  std::map<std::pair<std::string, std::string>, std::unique_ptr<TableApplier>> tables_;
};

}  // namespace sixfold::server
