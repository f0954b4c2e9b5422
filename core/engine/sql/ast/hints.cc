#include "core/engine/sql/ast/hints.h"

#include "core/engine/sql/printer.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {
namespace {

std::string HintedTablesText(const OptimizerHint& hint) {
  std::string text;
  for (const HintedTable& table : hint.tables) {
    if (!text.empty()) text += ',';
    text += PrintIdentifier(table.alias);
    if (!table.block.empty()) text += '@' + PrintIdentifier(table.block);
  }
  return text;
}

std::string HintedNamesText(const OptimizerHint& hint) {
  const bool quoted = hint.type->shape != HintShape::kStrategies;
  std::string text;
  for (const std::string_view name : hint.names) {
    text += text.empty() ? " " : ", ";
    text += quoted ? PrintIdentifier(name) : std::string(name);
  }
  return text;
}

std::string HintArgumentsText(const OptimizerHint& hint) {
  switch (hint.type->shape) {
    case HintShape::kEachTable:
    case HintShape::kEachIndex:
      return HintedTablesText(hint) + HintedNamesText(hint) + ' ';
    case HintShape::kIndexes:
    case HintShape::kStrategies:
      return HintedTablesText(hint) + ' ' + HintedNamesText(hint);
    case HintShape::kTableOrder:
    case HintShape::kBlock:
      return ' ' + HintedTablesText(hint);
    case HintShape::kName:
      return PrintIdentifier(hint.names[0]);
    case HintShape::kAssignment:
      return fmt::format("{}={}", hint.names[0], hint.value);
    case HintShape::kMilliseconds:
      break;
  }
  return std::string(hint.value);
}

}  // namespace

const OptimizerHint* FindHint(const OptimizerHints* hints, HintKind kind, std::string_view table) {
  if (hints == nullptr) return nullptr;
  const OptimizerHint* for_all = nullptr;
  for (const OptimizerHint& hint : hints->all) {
    if (hint.type->kind != kind) continue;
    if (hint.table() == table) return &hint;
    if (hint.tables.empty()) for_all = &hint;
  }
  return for_all;
}

std::string HintText(const OptimizerHint& hint) {
  return fmt::format("{}({}){}", hint.type->name, HintArgumentsText(hint),
                     hint.type->shape == HintShape::kAssignment ? " " : "");
}

std::string UnresolvedHintText(const OptimizerHint& hint, std::string_view index) {
  std::string name = PrintIdentifier(hint.table()) + '@' + PrintIdentifier(hint.block);
  if (!index.empty()) name += ' ' + PrintIdentifier(index);
  return FormatError(ErrorCode::kUnresolvedHintName, name, hint.type->name);
}

}  // namespace sixfold::sql
