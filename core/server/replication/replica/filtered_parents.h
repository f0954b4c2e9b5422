// Handles the foreign keys of replicated tables whose parent tables the filter excludes. A source
// does not log foreign key actions, so the applier cannot repeat those of such a key.
#pragma once

#include <optional>
#include <vector>

#include "core/engine/binlog/decode/rows_event.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/replication/replication_filter.h"
#include "core/engine/txn/catalog/catalog_view.h"

namespace sixfold::server {

class FilteredParents {
 public:
  /// `filter` must outlive the object.
  explicit FilteredParents(const replication::ReplicationFilter& filter) : filter_(filter) {}

  bool can_exist() const { return !filter_.empty(); }

  /// Returns true if `table` has a filtered parent, and a change of this kind has no foreign key
  /// actions that would be lost without the checks.
  bool MustSkipChecks(const catalog::TableDef& table, binlog::RowsEvent::Kind kind) const;

  /// Throws ER_REPLICA_FATAL_ERROR (13117) if `event`, which updates or deletes rows of a filtered
  /// table in `schema`, can have changed a replicated child table, directly or through other tables
  /// of that database. The first call reads all tables.
  void RequireNoAction(txn::CatalogView& catalog, std::string_view schema,
                       const binlog::RowsEvent& event);

  /// Discards the definitions that were read. Call it after DDL.
  void Invalidate() { children_.reset(); }

 private:
  bool HasFilteredParent(const catalog::TableDef& table) const;

  const replication::ReplicationFilter& filter_;
  std::optional<std::vector<catalog::TablePtr>> children_;
};

}  // namespace sixfold::server
