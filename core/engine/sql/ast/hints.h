// Syntax tree nodes for optimizer hints, such as /*+ NO_INDEX(t k) JOIN_ORDER(a, b) */, which
// follow the keyword SELECT, INSERT, REPLACE, UPDATE or DELETE (MySQL manual, section 8.9.3).
//
// A hint is stored in the query block (a single SELECT) that it applies to, regardless of where it
// was written. Hints that apply to the whole statement are stored in the statement. Hints that
// caused a warning during parsing are not stored.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/engine/sql/ast/node.h"

namespace sixfold::sql {

/// The kind of a hint. A hint and its NO_ form have the same kind.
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

/// The syntax of a hint's arguments.
enum class HintShape : uint8_t {
  /// [@block] [table, ...]: equivalent to one hint for each table. Without tables, the hint applies
  /// to all tables of the block.
  kEachTable,
  /// [@block] table [index, ...]: equivalent to one hint for each index. Without indexes, the hint
  /// applies to all indexes of the table.
  kEachIndex,
  kIndexes,     // [@block] table [index, …]
  kTableOrder,  // [@block] [table, …]
  kBlock,       // [@block]
  kStrategies,  // [@block] [strategy, …]
  kName,
  kMilliseconds,
  kAssignment,  // name = value
};

/// The name, kind and argument syntax of a hint.
struct HintType {
  std::string_view name;
  HintKind kind;
  HintShape shape;

  /// Returns true for the NO_ form of a hint.
  bool forbids() const { return name.starts_with("NO_"); }
};

/// A table named in a hint, written as table[@block].
struct HintedTable {
  std::string_view alias;
  std::string_view block;
};

/// One hint with its arguments.
struct OptimizerHint {
  const HintType* type = nullptr;
  /// The query block named by @block. After parsing, this is the name of the block that holds the
  /// hint.
  std::string_view block;
  /// The tables. After parsing, only kTableOrder hints have more than one.
  List<HintedTable> tables;
  /// The indexes or strategies, or the name of a query block, resource group or variable.
  List<std::string_view> names;
  std::string_view value;  // The value, as an SQL literal.

  /// Returns the table that the hint applies to, or an empty string unless there is exactly one.
  std::string_view table() const { return tables.size() == 1 ? tables[0].alias : ""; }
};

/// The hints of one query block or statement.
struct OptimizerHints {
  List<OptimizerHint> all;
};

/// Returns the hint of the given kind for `table` or, failing that, the one for the whole block.
/// Returns null if there is neither or if `hints` is null.
const OptimizerHint* FindHint(const OptimizerHints* hints, HintKind kind,
                              std::string_view table = {});

/// Returns the text of `hint` as it appears in MySQL's warnings. The text can be parsed again.
std::string HintText(const OptimizerHint& hint);
/// Returns the message of the warning ER_UNRESOLVED_HINT_NAME (3128) for the hint's table or, if
/// `index` is not empty, for that index of the table.
std::string UnresolvedHintText(const OptimizerHint& hint, std::string_view index = {});

}  // namespace sixfold::sql
