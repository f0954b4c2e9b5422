// Virtual tables written as text, because they are many and mostly empty.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {

struct TableText {
  std::string_view name;
  /// "NAME:type …": u BIGINT UNSIGNED, i INT, f DOUBLE, s seconds, d DATETIME(6), l LONGTEXT,
  /// t VARCHAR(64); in capitals NOT NULL.
  std::string_view columns;
  VirtualFill fill = nullptr;
  VirtualForget forget = nullptr;
};

/// Their specs, which look into what is kept here.
class TextTables {
 public:
  TextTables() = default;
  TextTables(std::string_view schema, std::span<const TableText> tables) { Add(schema, tables); }

  void Add(std::string_view schema, std::span<const TableText> tables);
  std::span<const VirtualTableSpec> specs() const { return specs_; }

 private:
  std::vector<std::unique_ptr<std::vector<VirtualColumn>>> columns_;
  std::vector<VirtualTableSpec> specs_;
};

}  // namespace sixfold::server
