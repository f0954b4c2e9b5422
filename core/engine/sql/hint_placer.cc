#include "core/engine/sql/hint_placer.h"

#include <algorithm>
#include <utility>

#include "core/base/work_monitor.h"
#include "core/engine/sql/hint_parser.h"
#include "core/engine/sql/name_case.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::sql {
namespace {

std::string DefaultBlockName(size_t number) { return fmt::format("select#{}", number); }

/// Returns the address of the hints of the query's first SELECT. Returns null if `query` is null or
/// begins with TABLE or VALUES.
const OptimizerHints* const* HintsOfFirstSelect(const QueryExpression* query) {
  const QueryBody* body = query == nullptr ? nullptr : query->body;
  for (;;) {
    if (const auto* operation = TryAs<SetOperation>(body)) {
      body = operation->left;
    } else if (const auto* inner = TryAs<ParenthesizedQuery>(body)) {
      body = inner->query->body;
    } else {
      const auto* select = TryAs<QuerySpecification>(body);
      return select == nullptr ? nullptr : &select->hints;
    }
  }
}

std::string_view AliasInFrom(const TableReference& table) {
  if (const auto* base = TryAs<BaseTable>(&table))
    return base->alias.empty() ? base->name.table : base->alias;
  if (const auto* derived = TryAs<DerivedTable>(&table)) return derived->alias;
  return As<JsonTable>(table).alias;
}

/// Returns true if the hints have an index in common. A hint that names no index covers them all.
bool ShareAnIndex(const OptimizerHint& a, const OptimizerHint& b) {
  if (a.names.empty() || b.names.empty()) return true;
  return std::ranges::find_first_of(a.names, b.names, EqualNames) != a.names.end();
}

bool ChoosesIndexes(HintKind kind) {
  return kind == HintKind::kIndex || kind == HintKind::kJoinIndex ||
         kind == HintKind::kGroupIndex || kind == HintKind::kOrderIndex;
}

bool HintsConflict(const OptimizerHint& earlier, const OptimizerHint& later) {
  CountWork();
  const HintKind first = earlier.type->kind, second = later.type->kind;
  const bool same_table = earlier.table() == later.table();
  switch (later.type->shape) {
    case HintShape::kEachTable:
      return first == second && (same_table || earlier.tables.empty());
    case HintShape::kEachIndex:
      return first == second && same_table &&
             (earlier.names.empty() || (!later.names.empty() && ShareAnIndex(earlier, later)));
    case HintShape::kIndexes:
      if (!same_table || first == second) return same_table;
      return (first == HintKind::kIndex || second == HintKind::kIndex) && ChoosesIndexes(first) &&
             ChoosesIndexes(second) && ShareAnIndex(earlier, later);
    case HintShape::kTableOrder:
      return first == HintKind::kJoinFixedOrder ||
             (first == second && first != HintKind::kJoinOrder);
    case HintShape::kBlock:
      return first == second || earlier.type->shape == HintShape::kTableOrder;
    case HintShape::kStrategies:
      return earlier.type->shape == HintShape::kStrategies;
    case HintShape::kAssignment:
      return first == second && EqualNames(earlier.names[0], later.names[0]);
    case HintShape::kName:
    case HintShape::kMilliseconds:
      break;
  }
  return first == second;
}

/// Splits a hint that lists several tables or indexes into one hint for each, if its type treats
/// them independently. Returns any other hint unchanged.
std::vector<OptimizerHint> SplitHint(const OptimizerHint& hint, Arena* arena) {
  std::vector<OptimizerHint> singles;
  if (hint.type->shape == HintShape::kEachTable) {
    for (const HintedTable& table : hint.tables)
      singles.emplace_back(OptimizerHint{hint.type, hint.block}).tables.Add(arena, table);
  } else if (hint.type->shape == HintShape::kEachIndex) {
    for (const std::string_view index : hint.names) {
      OptimizerHint& single = singles.emplace_back(OptimizerHint{hint.type, hint.block});
      single.tables.Add(arena, hint.tables[0]);
      single.names.Add(arena, index);
    }
  }
  if (singles.empty()) singles.push_back(hint);
  return singles;
}

}  // namespace

void HintPlacer::AddSelect(QuerySpecification* select) {
  blocks_.push_back({select->span.begin, &select->hints, select->from});
}

void HintPlacer::Place(Statement* statement, Use use) {
  statement_ = statement;
  use_ = use;
  AddDmlBlock();
  NumberBlocks();
  for (Block& block : blocks_) {
    for (const OptimizerHint& hint : block.written_hints) PlaceHint(hint, &block);
  }
  for (const Block* block : numbered_) DropUnresolved(*block);
}

List<OptimizerHint> HintPlacer::HintsAfter(uint32_t keyword) {
  List<OptimizerHint> hints = ParseHints(text_, keyword, options_.sql_mode, arena_, warnings_);
  if (!options_.lower_case_names) return hints;
  for (OptimizerHint& hint : hints) {
    for (HintedTable& table : hint.tables) table.alias = LowerCaseName(table.alias, arena_);
  }
  return hints;
}

/// Adds the top-level block of an INSERT, REPLACE, UPDATE or DELETE statement. INSERT ... SELECT
/// forms a single block that has two hint comments.
void HintPlacer::AddDmlBlock() {
  Block own{dml_keyword_, &statement_->hints};
  if (const auto* update = TryAs<UpdateStatement>(statement_)) {
    own.from = update->tables;
  } else if (const auto* remove = TryAs<DeleteStatement>(statement_)) {
    own.from = remove->tables;
  } else if (const auto* insert = TryAs<InsertStatement>(statement_)) {
    own.target = insert->table.table;
    const auto select =
        std::ranges::find(blocks_, HintsOfFirstSelect(insert->query), &Block::hints);
    if (select != blocks_.end()) {
      select->target = own.target;
      select->written_hints = HintsAfter(dml_keyword_);
      return;
    }
  } else {
    return;
  }
  blocks_.push_back(own);
}

/// Numbers the blocks and parses their hint comments.
void HintPlacer::NumberBlocks() {
  for (Block& block : blocks_) numbered_.push_back(&block);
  std::ranges::sort(numbered_, {}, &Block::begin);
  for (Block* block : numbered_) {
    for (const OptimizerHint& hint : HintsAfter(block->begin))
      block->written_hints.Add(arena_, hint);
  }
  // Blocks in a WITH clause precede the top-level block in the text, so move it to the front.
  const auto* select = TryAs<SelectStatement>(statement_);
  const auto* own = select != nullptr ? HintsOfFirstSelect(select->query) : &statement_->hints;
  std::stable_partition(numbered_.begin(), numbered_.end(), [own](const Block* block) {
    return block->hints == own || !block->target.empty();
  });
}

HintPlacer::Block* HintPlacer::FindBlock(std::string_view name) const {
  CountWork(numbered_.size());
  for (size_t i = 0; i < numbered_.size(); ++i) {
    if (EqualNames(numbered_[i]->name, name) || EqualNames(DefaultBlockName(i + 1), name))
      return numbered_[i];
  }
  return nullptr;
}

std::string_view HintPlacer::NameOf(const Block& block) const {
  if (!block.name.empty()) return block.name;
  const auto number = std::ranges::find(numbered_, &block) - numbered_.begin() + 1;
  return arena_->Copy(DefaultBlockName(static_cast<size_t>(number)));
}

void HintPlacer::PlaceHint(const OptimizerHint& hint, Block* where) {
  switch (hint.type->kind) {
    case HintKind::kBlockName:
      return NameBlock(hint, where);
    case HintKind::kMaxExecutionTime:
      if (use_ == Use::kStored || statement_->kind != Statement::Kind::kSelect ||
          where != numbered_.front()) {
        constexpr ErrorCode kCode = ErrorCode::kWarnUnsupportedMaxExecutionTime;
        return Warn(kCode, FormatError(kCode));
      }
      return AddHint(hint, &statement_->hints);
    case HintKind::kResourceGroup:
    case HintKind::kSetVar:
      return AddHint(hint, &statement_->hints);
    default:
      for (const OptimizerHint& single : SplitHint(hint, arena_)) PlaceInBlock(single, where);
  }
}

void HintPlacer::PlaceInBlock(OptimizerHint hint, Block* where) {
  if (hint.type->shape != HintShape::kTableOrder && hint.block.empty() && !hint.tables.empty())
    hint.block = std::exchange(hint.tables[0].block, {});
  Block* block = hint.block.empty() ? where : FindBlock(hint.block);
  if (block == nullptr) {
    constexpr ErrorCode kCode = ErrorCode::kWarnUnknownQbName;
    return Warn(kCode, FormatError(kCode, PrintIdentifier(hint.block), hint.type->name));
  }
  if (hint.type->kind == HintKind::kIndexMerge && !hint.type->forbids() && hint.names.size() == 1) {
    constexpr ErrorCode kCode = ErrorCode::kWarnInvalidHint;
    return Warn(kCode, FormatError(kCode, HintText(hint)));
  }
  AddHint(hint, block->hints);
}

void HintPlacer::NameBlock(const OptimizerHint& hint, Block* block) {
  if (!block->name.empty() || FindBlock(hint.names[0]) != nullptr) {
    constexpr ErrorCode kCode = ErrorCode::kWarnConflictingHint;
    return Warn(kCode, FormatError(kCode, HintText(hint)));
  }
  block->name = hint.names[0];
  AddHint(hint, block->hints);
}

void HintPlacer::AddHint(const OptimizerHint& hint, OptimizerHints** hints) {
  if (*hints == nullptr) *hints = arena_->New<OptimizerHints>();
  constexpr size_t kMaxHints = 512;  // Limits the quadratic cost of the conflict check for a block.
  const auto conflicts = [&](const OptimizerHint& earlier) { return HintsConflict(earlier, hint); };
  if ((*hints)->all.size() >= kMaxHints || std::ranges::any_of((*hints)->all, conflicts)) {
    constexpr ErrorCode kCode = ErrorCode::kWarnConflictingHint;
    return Warn(kCode, FormatError(kCode, HintText(hint)));
  }
  (*hints)->all.Add(arena_, hint);
}

void HintPlacer::DropUnresolved(const Block& block) {
  if (*block.hints == nullptr) return;
  const std::string_view name = NameOf(block);
  List<OptimizerHint> resolved;
  for (OptimizerHint hint : (*block.hints)->all) {
    hint.block = name;
    if (Resolves(hint, block)) resolved.Add(arena_, hint);
  }
  (*block.hints)->all = resolved;
}

bool HintPlacer::Resolves(const OptimizerHint& hint, const Block& block) {
  if (hint.type->shape == HintShape::kTableOrder) return ResolvesJoinOrder(hint, block);
  if (hint.tables.empty() || HasTable(block, hint.table())) return true;
  if (hint.type->shape != HintShape::kEachIndex || hint.names.empty())
    Warn(ErrorCode::kUnresolvedHintName, UnresolvedHintText(hint));
  for (const std::string_view index : hint.names)
    Warn(ErrorCode::kUnresolvedHintName, UnresolvedHintText(hint, index));
  return false;
}

bool HintPlacer::ResolvesJoinOrder(const OptimizerHint& hint, const Block& block) {
  for (const HintedTable& table : hint.tables) {
    const Block* home = table.block.empty() ? &block : FindBlock(table.block);
    if (home != nullptr && HasTable(*home, table.alias)) continue;
    std::string name = PrintIdentifier(table.alias);
    if (!table.block.empty()) name += '@' + PrintIdentifier(table.block);
    Warn(ErrorCode::kUnresolvedHintName,
         FormatError(ErrorCode::kUnresolvedHintName, name, hint.type->name));
    return false;
  }
  return true;
}

void HintPlacer::Warn(ErrorCode code, std::string_view message) {
  if (use_ == Use::kStored && code == ErrorCode::kUnresolvedHintName) return;
  warnings_->Add(arena_, {code, arena_->Copy(message)});
}

bool HintPlacer::HasTable(const Block& block, std::string_view alias) {
  // Iterate instead of recursing, because joins can be nested very deeply.
  std::vector<const TableReference*> left;
  if (block.from != nullptr) left.push_back(block.from);
  while (!left.empty()) {
    const TableReference* table = left.back();
    left.pop_back();
    if (const auto* join = TryAs<JoinTable>(table)) {
      left.insert(left.end(), {join->left, join->right});
    } else if (AliasInFrom(*table) == alias) {
      return true;
    }
  }
  return alias == block.target;
}

}  // namespace sixfold::sql
