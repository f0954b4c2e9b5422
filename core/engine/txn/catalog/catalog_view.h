// CatalogView gives a statement read access to the definitions of schemas, tables, views and other
// objects, as of its snapshot. Definitions are cached until the catalog changes. Schema and table
// names are case-sensitive, as in MySQL with lower_case_table_names=0.
//
// The Find functions return null if the object does not exist. The List functions return objects
// sorted by name, unless stated otherwise.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/engine/catalog/accounts.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/catalog/histogram.h"
#include "core/engine/txn/stats/key_distribution.h"
#include "core/engine/types/geometry/reference_systems.h"

namespace sixfold::txn {

class RowSample;
struct KeyBound;

class CatalogView {
 public:
  virtual ~CatalogView() = default;
  virtual catalog::SchemaPtr FindSchema(std::string_view schema) = 0;
  /// Returns the session's temporary table of this name if there is one, otherwise the permanent
  /// table.
  virtual catalog::TablePtr FindTable(std::string_view schema, std::string_view table) = 0;
  /// Finds a table, ignoring temporary tables. Views and foreign keys resolve names this way.
  virtual catalog::TablePtr FindPermanentTable(std::string_view schema, std::string_view table) {
    return FindTable(schema, table);
  }
  virtual catalog::ViewPtr FindView(std::string_view schema, std::string_view view) = 0;
  /// Finds the permanent table that had this name at `lsn`, a result of Transaction::LsnAt(). The
  /// definition has TableDef::as_of set, so its rows and estimates are those of that LSN.
  virtual catalog::TablePtr FindTableAt(std::string_view schema, std::string_view table,
                                        Lsn lsn) = 0;
  /// Finds the view that had this name at `lsn`.
  virtual catalog::ViewPtr FindViewAt(std::string_view schema, std::string_view view, Lsn lsn) = 0;
  virtual catalog::RoutinePtr FindRoutine(std::string_view schema, catalog::RoutineType type,
                                          std::string_view name) = 0;
  virtual std::vector<catalog::SchemaPtr> ListSchemas() = 0;
  virtual std::vector<catalog::TablePtr> ListTables(std::string_view schema) = 0;
  virtual std::vector<catalog::ViewPtr> ListViews(std::string_view schema) = 0;
  virtual std::vector<catalog::EventPtr> ListEvents(std::string_view schema) = 0;
  /// Returns the time of the event's last run in microseconds since 1970, or 0 if it never ran.
  virtual int64_t EventRun(const catalog::EventDef& event) = 0;
  /// Returns the schema's functions, followed by its procedures.
  virtual std::vector<catalog::RoutinePtr> ListRoutines(std::string_view schema) = 0;
  /// Finds a built-in or user-defined spatial reference system.
  virtual geometry::ReferenceSystemPtr FindReferenceSystem(uint32_t srid) = 0;
  /// Returns the user-defined spatial reference systems, sorted by SRID.
  virtual std::vector<geometry::ReferenceSystemPtr> ListReferenceSystems() = 0;
  virtual catalog::TablespacePtr FindTablespace(std::string_view name) = 0;
  virtual std::vector<catalog::TablespacePtr> ListTablespaces() = 0;
  /// Returns all accounts and roles at the latest LSN, because privileges are never read from an
  /// old snapshot. Never returns null.
  virtual catalog::AccountSetPtr Accounts() = 0;
  /// Returns the estimated number of rows in a table, for the planner and information_schema.
  virtual uint64_t EstimatedRows(const catalog::TableDef& table) = 0;
  /// Returns the estimated distribution of the first `parts` columns of an index, or nullopt if it
  /// is unknown. In a partitioned table, a value counts once for each partition that has it.
  virtual std::optional<KeyDistribution> DistributionOf(const catalog::TableDef& table,
                                                        const catalog::IndexDef& index,
                                                        size_t parts) = 0;
  /// Returns the estimated bytes that the index with ordinal `index` takes in one copy of the
  /// volume. The clustered index includes the values that are stored out of row.
  virtual uint64_t IndexBytes(const catalog::TableDef& table, uint32_t index) = 0;
  /// Returns the estimated number of entries between the bounds in the index with ordinal `index`,
  /// or nullopt if it is unknown.
  virtual std::optional<double> RowsInRange(const catalog::TableDef& table, uint32_t index,
                                            const KeyBound& lower, const KeyBound& upper) = 0;
  /// Returns a recent sample of the table's rows, or null if the table cannot be sampled.
  virtual std::shared_ptr<const RowSample> SampleRows(const catalog::TableDef& table) = 0;
  /// Returns a number that changes whenever ANALYZE TABLE runs on this instance.
  virtual uint64_t StatisticsVersion() = 0;
  /// Returns the column's histogram. Returns null if it has none, or if the column's type or
  /// collation has changed since the histogram was built.
  virtual std::shared_ptr<const catalog::Histogram> Histogram(const catalog::TableDef& table,
                                                              const catalog::ColumnDef& column) = 0;
};

}  // namespace sixfold::txn
