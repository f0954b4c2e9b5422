// Computes the EXPLAIN columns type, possible_keys, key, key_len and ref for an access path.
#include <fmt/ranges.h>

#include <algorithm>

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/join_plan.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

namespace {

uint32_t KeyBytes(const types::DataType& type, uint32_t prefix_length) {
  using types::TypeId;
  uint32_t bytes = type.nullable ? 1 : 0;
  switch (type.id) {
    case TypeId::kTinyInt:
    case TypeId::kYear:
      return bytes + 1;
    case TypeId::kSmallInt:
      return bytes + 2;
    case TypeId::kMediumInt:
    case TypeId::kDate:
      return bytes + 3;
    case TypeId::kInt:
    case TypeId::kFloat:
      return bytes + 4;
    case TypeId::kBigInt:
    case TypeId::kDouble:
      return bytes + 8;
    case TypeId::kTime:
      return bytes + 3 + (type.scale + 1u) / 2;
    case TypeId::kTimestamp:
      return bytes + 4 + (type.scale + 1u) / 2;
    case TypeId::kDatetime:
      return bytes + 5 + (type.scale + 1u) / 2;
    case TypeId::kDecimal:
      return bytes +
             static_cast<uint32_t>(types::Decimal::EncodedBytes(type.precision, type.scale));
    case TypeId::kEnum:
      return bytes + (type.members != nullptr && type.members->size() > 255 ? 2 : 1);
    case TypeId::kBit:
      return bytes + (type.length + 7) / 8;
    case TypeId::kGeometry:
      return bytes + 34;  // As in MySQL: four doubles and a length.
    default:
      break;
  }
  const uint32_t width = type.collation != nullptr ? type.collation->charset->mbmaxlen : 1;
  const uint32_t length = prefix_length != 0 ? prefix_length : type.length;
  const bool fixed = type.id == TypeId::kChar || type.id == TypeId::kBinary;
  return bytes + length * width + (fixed ? 0 : 2);
}

std::string RefText(const Expression* expression) {
  const auto* column = dynamic_cast<const ColumnExpr*>(expression);
  if (column == nullptr || column->table() == nullptr) return "const";
  return column->table()->schema + "." + column->table()->alias + "." +
         column->table()->columns[column->ordinal()].info.name;
}

}  // namespace

void JoinPlanner::ExplainAccess(const catalog::TableDef& table, const AccessChoice& access,
                                const Nest* nest, ExplainStep* explain_row) const {
  for (size_t i = 0; i < table.indexes.size(); i++) {
    const catalog::IndexDef& index = table.indexes[i];
    if (!index.stored() || index.parts.empty()) continue;
    for (const Sarg& sarg : nest->sargs) {
      if (sarg.table->table.get() != &table || sarg.column != index.parts[0].column) continue;
      if (!IndexAllowed(*sarg.table, static_cast<uint32_t>(i))) continue;
      if (!explain_row->possible_keys.empty()) explain_row->possible_keys += ",";
      explain_row->possible_keys += index.name;
      break;
    }
  }
  if (!access.path.branches.empty()) {
    explain_row->access = "index_merge";
    std::vector<std::string_view> names;
    for (const AccessPath& path : access.path.branches) {
      const std::string& name =
          table.indexes[path.match != nullptr ? path.match_index : path.index].name;
      if (!std::ranges::contains(names, name)) names.push_back(name);
    }
    explain_row->key = fmt::format("{}", fmt::join(names, ","));
    if (explain_row->possible_keys.empty()) explain_row->possible_keys = explain_row->key;
    explain_row->extra = fmt::format(
        "Using {}({})", access.path.is_intersection ? "intersect" : "union", explain_row->key);
    return;
  }
  if (access.path.match != nullptr) {
    explain_row->access = "fulltext";
    explain_row->key = table.indexes[access.path.match_index].name;
    if (!explain_row->possible_keys.empty()) explain_row->possible_keys += ",";
    explain_row->possible_keys += explain_row->key;
    explain_row->key_length = "0";
    explain_row->ref = "const";
    return;
  }
  const catalog::IndexDef& index = table.indexes[access.path.index];
  const bool whole_table =
      access.path.parts.empty() && access.path.index == 0 && !access.path.ordered;
  if (whole_table) return;
  explain_row->key = index.name;
  uint32_t bytes = 0;
  bool single = true;
  for (size_t p = 0; p < access.path.parts.size(); p++) {
    const KeyPartAccess& part = access.path.parts[p];
    bytes += KeyBytes(part.type, part.prefix_length);
    single = single && part.single_value;
    if (!single) continue;
    if (!explain_row->ref.empty()) explain_row->ref += ",";
    explain_row->ref += RefText(part.predicates[0][0].lower);
  }
  if (access.path.parts.empty() || access.path.groups || !access.path.alternatives.empty()) {
    bytes = 0;
    for (const catalog::KeyPart& part : index.parts)
      bytes += KeyBytes(table.columns[part.column].key_type(), part.prefix_length);
  }
  explain_row->key_length = std::to_string(bytes);
  if (access.path.groups || !access.path.alternatives.empty()) {
    explain_row->access = "range";
    explain_row->ref.clear();
  } else if (access.path.parts.empty()) {
    explain_row->access = "index";
  } else if (access.path.unique_point) {
    explain_row->access = access.depends_on_tables ? "eq_ref" : "const";
  } else {
    explain_row->access = single ? "ref" : "range";
    if (!single) explain_row->ref.clear();
  }
}

}  // namespace sixfold::plan
