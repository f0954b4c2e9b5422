// CatalogView: schemas, tables and views as the current statement sees them (definitions at S;
// cached while the volume's catalog LSN stands). Names compare as MySQL with
// lower_case_table_names=0 does: case-sensitively.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/catalog/accounts.h"
#include "core/catalog/definitions.h"
#include "core/catalog/histogram.h"
#include "core/types/geometry/reference_systems.h"

namespace sixfold::txn {

struct KeyBound;

class CatalogView {
 public:
  virtual ~CatalogView() = default;
  virtual catalog::SchemaPtr FindSchema(std::string_view schema) = 0;  // null: none
  virtual catalog::TablePtr FindTable(
      std::string_view schema, std::string_view table) = 0;  // null: none; temporary ones first
  /// The same without temporary ones: what views read.
  virtual catalog::TablePtr FindPermanentTable(std::string_view schema, std::string_view table) {
    return FindTable(schema, table);
  }
  virtual catalog::ViewPtr FindView(std::string_view schema,
                                    std::string_view view) = 0;  // null: none
  virtual catalog::RoutinePtr FindRoutine(std::string_view schema, catalog::RoutineType type,
                                          std::string_view name) = 0;              // null: none
  virtual std::vector<catalog::SchemaPtr> ListSchemas() = 0;                       // by name
  virtual std::vector<catalog::TablePtr> ListTables(std::string_view schema) = 0;  // by name
  virtual std::vector<catalog::ViewPtr> ListViews(std::string_view schema) = 0;    // by name
  virtual std::vector<catalog::EventPtr> ListEvents(std::string_view schema) = 0;  // by name
  /// When the event last ran (µs since 1970); 0: never.
  virtual int64_t EventRun(const catalog::EventDef& event) = 0;
  virtual std::vector<catalog::RoutinePtr> ListRoutines(std::string_view schema) = 0;
  /// Built-in ones and those that statements defined; null: none.
  virtual geometry::ReferenceSystemPtr FindReferenceSystem(uint32_t srid) = 0;
  /// Those that statements defined, by SRID.
  virtual std::vector<geometry::ReferenceSystemPtr> ListReferenceSystems() = 0;
  virtual catalog::TablespacePtr FindTablespace(std::string_view name) = 0;  // null: none
  virtual std::vector<catalog::TablespacePtr> ListTablespaces() = 0;         // by name
  /// All accounts and roles at the latest LSN (privileges are never read from an old snapshot).
  /// Never null.
  virtual catalog::AccountSetPtr Accounts() = 0;
  /// Estimated rows of a table, for the planner and information_schema.
  virtual uint64_t EstimatedRows(const catalog::TableDef& table) = 0;
  /// Estimated rows that are equal in the first `parts` columns of an index; 0: unknown.
  virtual double RowsPerKey(const catalog::TableDef& table, const catalog::IndexDef& index,
                            size_t parts) = 0;
  /// Estimated entries of an index (its ordinal) between the bounds; nothing: unknown.
  virtual std::optional<double> RowsInRange(const catalog::TableDef& table, uint32_t index,
                                            const KeyBound& lower, const KeyBound& upper) = 0;
  /// How the column's values spread; null: nobody has asked for it, or the column has another type
  /// since.
  virtual std::shared_ptr<const catalog::Histogram> Histogram(const catalog::TableDef& table,
                                                              const catalog::ColumnDef& column) = 0;
};

}  // namespace sixfold::txn
