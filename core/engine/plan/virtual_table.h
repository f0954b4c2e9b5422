// Defines virtual tables, whose rows are generated on demand: those of information_schema and
// performance_schema, and some of the mysql schema. core/server fills the registry. The executor
// scans a virtual table like any other table, except that it has no indexes.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::plan {

class SessionContext;

/// A value that the planner found for a column in a condition `WHERE column = constant`. Fill() may
/// use it to generate fewer rows, for example for one schema or table only. The executor still
/// applies the condition.
struct VirtualScanHint {
  uint32_t column;
  std::string_view text;
  /// If set, this replaces `text`. It tests a value against any other condition on the column.
  std::function<bool(std::string_view)> accepts;
};

/// Receives one row with all columns in definition order, and copies the values.
using RowReceiver = std::function<void(std::span<const types::Value>)>;

/// A table whose rows are generated each time that it is scanned.
class VirtualTable {
 public:
  virtual ~VirtualTable() = default;
  virtual const catalog::TablePtr& definition() const = 0;
  /// Returns true if MySQL implements this table as a view over its data dictionary.
  virtual bool is_view() const = 0;
  /// Returns true if, given values for these columns, Fill() takes time only for the matching rows.
  virtual bool FindsRowsBy(std::span<const uint32_t> columns) const { return false; }
  /// Generates the rows and passes each to `receive`. `read` lists the ordinals of the columns that
  /// the statement uses. The other columns may hold any value.
  virtual void Fill(SessionContext& session, std::span<const VirtualScanHint> hints,
                    std::span<const uint32_t> read, const RowReceiver& receive) const = 0;
};

/// The registry of virtual tables and built-in views.
class VirtualTables {
 public:
  virtual ~VirtualTables() = default;
  /// Returns the virtual table, or null if there is none. Schema and table names are compared
  /// case-insensitively, as they are for information_schema.
  virtual const VirtualTable* Find(std::string_view schema, std::string_view table) const = 0;
  virtual std::vector<const VirtualTable*> List(std::string_view schema) const = 0;
  /// Returns a built-in view, such as one of the sys schema, or null if there is none. Built-in
  /// views have version 0.
  virtual catalog::ViewPtr FindView(std::string_view schema, std::string_view view) const = 0;
  virtual std::vector<catalog::ViewPtr> ListViews(std::string_view schema) const = 0;

  /// Returns true if a virtual table or built-in view has this name.
  bool Has(std::string_view schema, std::string_view name) const {
    return Find(schema, name) != nullptr || FindView(schema, name) != nullptr;
  }
};

}  // namespace sixfold::plan
