#include "core/engine/replication/alter_effects.h"

#include <algorithm>

#include "core/engine/replication/row_placement.h"
#include "core/engine/sql/token_editor.h"
#include "core/engine/types/names.h"

namespace sixfold::replication {
namespace {

using sql::AlterAction;

bool StartsNumbering(const sql::AlterItem& item, const catalog::TableDef& table) {
  if (std::ranges::any_of(item.columns,
                          [](const auto* column) { return IsAutoIncrement(*column); }))
    return true;
  if (item.column == nullptr || !IsAutoIncrement(*item.column)) return false;
  if (item.action == AlterAction::kAddColumn) return true;
  const catalog::ColumnDef* old = table.FindColumn(
      item.action == AlterAction::kChangeColumn ? item.old_name : item.column->name);
  return old != nullptr && !old->auto_increment;
}

bool ResetsCounter(const sql::AlterItem& item, const catalog::TableDef& table) {
  if (item.action == AlterAction::kOption)
    return item.option.kind == sql::TableOptionKind::kAutoIncrement;
  const catalog::ColumnDef* dropped =
      item.action == AlterAction::kDropColumn ? table.FindColumn(item.old_name) : nullptr;
  return dropped != nullptr && dropped->auto_increment;
}

}  // namespace

AlterEffects AlterEffects::Of(const sql::AlterTableStatement& alter,
                              const catalog::TableDef& table) {
  using enum sql::AlterAction;
  AlterEffects effects;
  bool keeps_counter = table.AutoIncrementColumn() >= 0;
  const bool can_copy = alter.items.size() > 1 || alter.algorithm == sql::DdlAlgorithm::kCopy;
  for (const sql::AlterItem* item : alter.items) {
    const AlterAction action = item->action;
    if (action == kTruncatePartition || action == kExchangePartition || action == kDropPartition)
      effects.changes_different_rows |= PartitionsCanDiffer(table, item->partitions);
    effects.numbers_rows |= StartsNumbering(*item, table);
    effects.sorts_rows |= action == kOrderBy;
    effects.can_detach_children |=
        action == kRenameTable && can_copy && !table.referenced_by.empty();
    keeps_counter &= !ResetsCounter(*item, table);
  }
  effects.continues_counter = effects.numbers_rows && keeps_counter;
  return effects;
}

bool IsAutoIncrement(const sql::ColumnDefinition& column) {
  return column.auto_increment || column.type.keyword == sql::TypeKeyword::kSerial;
}

std::string_view UnrepeatableDefaultFunction(const sql::ColumnDefinition& column,
                                             std::string_view text, uint64_t sql_mode) {
  constexpr std::string_view kUnsafeFunctions[] = {
      "aes_decrypt", "aes_encrypt", "current_role", "current_user", "rand",   "random_bytes",
      "sysdate",     "user",        "uuid",         "uuid_short",   "version"};
  if (column.default_value == nullptr) return {};
  const sql::TokenEditor tokens(text, column.default_value->span, sql_mode);
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (!tokens.Is(i + 1, "(")) continue;
    for (const std::string_view function : kUnsafeFunctions)
      if (EqualNames(tokens.Unquoted(i), function)) return function;
  }
  return {};
}

}  // namespace sixfold::replication
