// HintPlacer: brings the optimizer hints of one statement to the query blocks they are about.
//
// The parser tells it of each block; once the statement is whole it parses their comments and warns
// as MySQL does: of blocks that are not there (3127), of a hint against an earlier one (3126), of
// tables that are not in the block (3128). Indexes and variables are looked up by who uses a hint.
//
// Blocks are called select#1, select#2 …: the statement's own first, the others as they are
// written. A name from QB_NAME is known from there on, and inner blocks come before the one around
// them.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/sql/ast/hints.h"
#include "core/sql/ast/statement.h"

namespace sixfold::sql {

class HintPlacer {
 public:
  /// A mistake in a stored program's or a view's names shows when that is used, if at all.
  enum class Use : uint8_t { kRunsNow, kStored };

  HintPlacer(std::string_view text, uint64_t sql_mode, Arena* arena, List<ParseWarning>* warnings)
      : text_(text), sql_mode_(sql_mode), arena_(arena), warnings_(warnings) {}

  /// One that was parsed to its end.
  void AddSelect(QuerySpecification* select);
  /// Where the word INSERT, REPLACE, UPDATE or DELETE of the statement begins.
  void AddChange(uint32_t keyword) { change_ = keyword; }
  void Place(Statement* statement, Use use);

 private:
  struct Block {
    uint32_t begin = 0;  // of its first word
    OptimizerHints** hints = nullptr;
    const TableReference* from = nullptr;
    std::string_view target;  // of an INSERT
    std::string_view name;    // from QB_NAME
    List<OptimizerHint> written;
  };

  void AddOwnBlock();
  void NumberBlocks();
  Block* FindBlock(std::string_view name) const;
  std::string_view NameOf(const Block& block) const;
  void PlaceWritten(const OptimizerHint& hint, Block* where);
  void PlaceInBlock(OptimizerHint hint, Block* where);
  void NameBlock(const OptimizerHint& hint, Block* block);
  void Keep(const OptimizerHint& hint, OptimizerHints** hints);
  void DropUnresolved(const Block& block);
  bool Resolves(const OptimizerHint& hint, const Block& block);
  bool ResolvesOrder(const OptimizerHint& hint, const Block& block);
  void Warn(ErrorCode code, std::string_view message);
  static bool HasTable(const Block& block, std::string_view alias);

  const std::string_view text_;
  const uint64_t sql_mode_;
  Arena* const arena_;
  List<ParseWarning>* const warnings_;
  Statement* statement_ = nullptr;
  Use use_ = Use::kRunsNow;
  uint32_t change_ = 0;
  std::vector<Block> blocks_;     // as they ended
  std::vector<Block*> numbered_;  // select#1 first
};

}  // namespace sixfold::sql
