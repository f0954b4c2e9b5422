#include "core/engine/exec/ddl/table/fulltext_keys.h"

#include <algorithm>

#include "core/engine/catalog/definitions.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

bool IsFulltextIndexable(const types::DataType& type, const types::Collation* collation) {
  return type.IsString() && type.collation != nullptr && type.collation == collation &&
         !collation->IsBinary() && collation->charset->mbminlen == 1;
}

}  // namespace

void CheckFulltextPart(const catalog::ColumnDef& column, const catalog::ColumnDef& first) {
  if (!IsFulltextIndexable(column.type, first.type.collation))
    throw MakeError(ErrorCode::kBadFtColumn, column.name);
  if (column.generated && !column.generated_stored) {
    throw MakeError(ErrorCode::kUnsupportedActionOnGeneratedColumn,
                    "Fulltext index on virtual generated column");
  }
}

types::WordLimits WordLimitsOf(SessionContext& session, std::string_view parser) {
  const auto number = [&](std::string_view variable) {
    return static_cast<uint32_t>(session.UnsignedVariable(variable));
  };
  const bool stopwords = number("innodb_ft_enable_stopword") != 0;
  if (parser.empty())
    return {number("innodb_ft_min_token_size"), number("innodb_ft_max_token_size"), stopwords};
  if (!EqualNames(parser, "ngram")) throw MakeError(ErrorCode::kFunctionNotDefined, parser);
  return {number("ngram_token_size"), number("ngram_token_size"), stopwords, /*ngrams=*/true};
}

void CheckFulltextTable(const catalog::TableDef& table) {
  constexpr std::string_view kColumn = "FTS_DOC_ID", kIndex = "FTS_DOC_ID_INDEX";
  if (table.engine != "InnoDB") return;
  const bool searched = std::any_of(table.indexes.begin(), table.indexes.end(),
                                    [](const auto& index) { return index.is_fulltext(); });
  if (searched && table.temporary) throw MakeError(ErrorCode::kInnodbNoFtTempTable);
  for (const catalog::ColumnDef& column : table.columns) {
    if (!EqualNames(column.name, kColumn)) continue;
    const types::DataType& type = column.type;
    if (column.name != kColumn || type.id != types::TypeId::kBigInt || !type.is_unsigned ||
        type.nullable)
      throw MakeError(searched ? ErrorCode::kInnodbFtWrongDocidColumn : ErrorCode::kWrongColumnName,
                      column.name);
  }
  if (!searched) return;
  for (const catalog::IndexDef& index : table.indexes) {
    if (!EqualNames(index.name, kIndex)) continue;
    if (index.name != kIndex || !index.unique() || index.parts.size() != 1 ||
        index.parts[0].descending || table.columns[index.parts[0].column].name != kColumn)
      throw MakeError(ErrorCode::kInnodbFtWrongDocidIndex, index.name);
  }
}

void ResolveFulltextIndexKinds(catalog::TableDef* table) {
  using catalog::IndexKind;
  const bool plain = !table->temporary && !table->partitioning.active() && !table->merge.active;
  for (catalog::IndexDef& index : table->indexes) {
    if (!index.is_fulltext() || index.id != IndexId()) continue;
    // Definitions created before FULLTEXT indexes stored entries may have columns of any type.
    const types::Collation* collation = table->columns[index.parts[0].column].type.collation;
    const bool fits =
        std::all_of(index.parts.begin(), index.parts.end(), [&](const catalog::KeyPart& part) {
          return IsFulltextIndexable(table->columns[part.column].type, collation);
        });
    index.kind = plain && fits ? IndexKind::kFulltext : IndexKind::kUnbuiltFulltext;
  }
}

}  // namespace sixfold::exec
