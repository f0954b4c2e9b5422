// A compact text notation for defining virtual tables, used because there are many of them and most
// are empty.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {

/// The definition of a virtual table whose columns are given as text.
struct TableText {
  std::string_view name;
  /// The columns, as a space-separated list of "NAME:type". The type is one letter, and an
  /// upper-case letter makes the column NOT NULL:
  ///
  ///   u  BIGINT UNSIGNED    s  seconds (DOUBLE with six decimals)    l  LONGTEXT
  ///   i  INT                d  DATETIME(6)                           t  VARCHAR(64)
  ///   f  DOUBLE
  std::string_view columns;
  VirtualFill fill = nullptr;
  VirtualTruncate on_truncate = nullptr;
};

/// Converts TableText definitions into VirtualTableSpecs, and owns the column lists that the specs
/// point to.
class TextTables {
 public:
  TextTables() = default;
  TextTables(std::string_view schema, std::span<const TableText> tables) { Add(schema, tables); }

  /// Parses and adds `tables`. Their strings and `schema` are not copied and must outlive this
  /// object.
  void Add(std::string_view schema, std::span<const TableText> tables);
  std::span<const VirtualTableSpec> specs() const { return specs_; }

 private:
  std::vector<std::unique_ptr<std::vector<VirtualColumn>>> columns_;
  std::vector<VirtualTableSpec> specs_;
};

}  // namespace sixfold::server
