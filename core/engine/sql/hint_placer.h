// HintPlacer attaches the optimizer hints of one statement to the query blocks they apply to.
//
// The parser registers each query block. Once the statement is complete, HintPlacer parses the hint
// comments and raises the same warnings as MySQL:
// - ER_WARN_UNKNOWN_QB_NAME (3127) for a query block that does not exist;
// - ER_WARN_CONFLICTING_HINT (3126) for a hint that conflicts with an earlier one;
// - ER_UNRESOLVED_HINT_NAME (3128) for a table that is not in the block.
//
// Index and variable names are not checked here; the code that applies a hint looks them up.
//
// Query blocks are named select#1, select#2, and so on. The statement's top-level block comes
// first, and the others follow in the order in which they are written. Hints are processed for
// inner blocks before the enclosing block, and a name assigned by QB_NAME is visible only to hints
// that are processed after it.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/engine/sql/ast/hints.h"
#include "core/engine/sql/ast/statement.h"
#include "core/engine/sql/parser.h"

namespace sixfold::sql {

/// Collects the query blocks of one statement and resolves their hints. The text, the arena and the
/// warning list must outlive this object.
class HintPlacer {
 public:
  /// Specifies whether the statement runs immediately or is stored in a view or stored program. For
  /// a stored statement, unresolved table names in hints produce no warning at this stage.
  enum class Use : uint8_t { kImmediate, kStored };

  HintPlacer(std::string_view text, const ParseOptions& options, Arena* arena,
             List<ParseWarning>* warnings)
      : text_(text), options_(options), arena_(arena), warnings_(warnings) {}

  /// Registers a SELECT block. Call this after the whole block has been parsed.
  void AddSelect(QuerySpecification* select);
  /// Records the byte offset of the statement's INSERT, REPLACE, UPDATE or DELETE keyword.
  void SetDmlKeyword(uint32_t keyword) { dml_keyword_ = keyword; }
  /// Parses the hint comments of all registered blocks and stores each valid hint in the block or
  /// statement that it applies to. Invalid hints are dropped. Call this once.
  void Place(Statement* statement, Use use);

 private:
  /// A query block that may have hints.
  struct Block {
    uint32_t begin = 0;  // The offset of the block's first keyword.
    /// The member of the syntax tree that receives the block's hints.
    OptimizerHints** hints = nullptr;
    const TableReference* from = nullptr;
    std::string_view target;  // The target table of an INSERT.
    std::string_view name;    // The name assigned by QB_NAME.
    /// The hints written in this block's comment.
    List<OptimizerHint> written_hints;
  };

  /// Parses the hint comment that follows the keyword at the byte offset `keyword`.
  List<OptimizerHint> HintsAfter(uint32_t keyword);
  /// Adds the top-level query block of an INSERT, REPLACE, UPDATE or DELETE statement.
  void AddDmlBlock();
  /// Fills `numbered_` and parses the hint comment of each block.
  void NumberBlocks();
  Block* FindBlock(std::string_view name) const;
  std::string_view NameOf(const Block& block) const;
  /// Stores a hint that was written in the block `where` in the block or statement that it applies
  /// to.
  void PlaceHint(const OptimizerHint& hint, Block* where);
  /// Stores a hint in the block that it names with @block, or in `where` if it names none.
  void PlaceInBlock(OptimizerHint hint, Block* where);
  /// Applies a QB_NAME hint.
  void NameBlock(const OptimizerHint& hint, Block* block);
  /// Appends `hint` to `*hints`, or warns if it conflicts with an earlier hint or there are too
  /// many.
  void AddHint(const OptimizerHint& hint, OptimizerHints** hints);
  /// Removes the hints of `block` that name an unknown table.
  void DropUnresolved(const Block& block);
  /// Returns true if all tables that `hint` names exist in their query blocks. Warns if one does
  /// not.
  bool Resolves(const OptimizerHint& hint, const Block& block);
  bool ResolvesJoinOrder(const OptimizerHint& hint, const Block& block);
  void Warn(ErrorCode code, std::string_view message);
  static bool HasTable(const Block& block, std::string_view alias);

  const std::string_view text_;
  const ParseOptions options_;
  Arena* const arena_;
  List<ParseWarning>* const warnings_;
  Statement* statement_ = nullptr;
  Use use_ = Use::kImmediate;
  /// The offset passed to SetDmlKeyword().
  uint32_t dml_keyword_ = 0;
  std::vector<Block> blocks_;     // The blocks in the order in which their parsing finished.
  std::vector<Block*> numbered_;  // The blocks in order of their numbers, select#1 first.
};

}  // namespace sixfold::sql
