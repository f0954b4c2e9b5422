// Optimizer hints: /*+ NO_INDEX(t k) JOIN_ORDER(a, b) */ behind SELECT, INSERT, REPLACE, UPDATE or
// DELETE (MySQL's manual, 8.9.3).
//
// In the tree a hint is with the query block it is about, wherever it was written, and those about
// the whole statement are with the statement. What was warned about is not in the tree.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/sql/ast/node.h"

namespace sixfold::sql {

/// A hint and its NO_ form are of one kind.
enum class HintKind : uint8_t {
  kBka,
  kBnl,
  kConditionPushdown,
  kHashJoin,
  kMerge,
  kIcp,
  kMrr,
  kRangeOptimization,
  kIndex,
  kJoinIndex,
  kGroupIndex,
  kOrderIndex,
  kIndexMerge,
  kSkipScan,
  kJoinFixedOrder,
  kJoinOrder,
  kJoinPrefix,
  kJoinSuffix,
  kSemijoin,
  kSubquery,
  kBlockName,
  kMaxExecutionTime,
  kResourceGroup,
  kSetVar,
};

/// What stands between the parentheses.
enum class HintShape : uint8_t {
  kEachTable,   // [@block] [table, …]: one hint for each; none: for all of the block
  kEachIndex,   // [@block] table [index, …]: one hint for each; none: for all of the table
  kIndexes,     // [@block] table [index, …]
  kTableOrder,  // [@block] [table, …]
  kBlock,       // [@block]
  kStrategies,  // [@block] [strategy, …]
  kName,
  kMilliseconds,
  kAssignment,  // name = value
};

struct HintType {
  std::string_view name;
  HintKind kind;
  HintShape shape;

  bool forbids() const { return name.starts_with("NO_"); }
};

/// table[@block]
struct HintedTable {
  std::string_view alias;
  std::string_view block;
};

struct OptimizerHint {
  const HintType* type = nullptr;
  std::string_view block;        // @block; in the tree, the name of the block that has the hint
  List<HintedTable> tables;      // more than one in kTableOrder alone
  List<std::string_view> names;  // indexes, strategies, or the name of a block, group or variable
  std::string_view value;        // as an SQL literal

  /// Empty: it is about no single one.
  std::string_view table() const { return tables.size() == 1 ? tables[0].alias : ""; }
};

struct OptimizerHints {
  List<OptimizerHint> all;
};

/// The hint of that kind about the table, else the one about the whole block. Null: there is none,
/// as where `hints` is null.
const OptimizerHint* FindHint(const OptimizerHints* hints, HintKind kind,
                              std::string_view table = {});

/// As MySQL's warnings spell it, which can be parsed again.
std::string HintText(const OptimizerHint& hint);
/// The text of warning 3128 about a table of the hint's block, or about an index of that table.
std::string UnresolvedHintText(const OptimizerHint& hint, std::string_view index = {});

}  // namespace sixfold::sql
