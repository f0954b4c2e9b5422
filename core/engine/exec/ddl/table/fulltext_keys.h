// Validates and configures the FULLTEXT indexes of a new table definition.
#pragma once

#include <string_view>

#include "core/engine/exec/plan_names.h"
#include "core/engine/types/text/words.h"
namespace sixfold::catalog {
struct ColumnDef;
struct TableDef;
}  // namespace sixfold::catalog

namespace sixfold::exec {

/// Checks that `column` can be part of a FULLTEXT index whose first column is `first`. Throws
/// ER_BAD_FT_COLUMN (1283) unless it is a nonbinary string with the same collation, in a character
/// set whose shortest character is one byte. Throws ER_UNSUPPORTED_ACTION_ON_GENERATED_COLUMN
/// (3106) if it is a VIRTUAL column.
void CheckFulltextPart(const catalog::ColumnDef& column, const catalog::ColumnDef& first);

/// Returns the tokenizer settings for a new FULLTEXT index, taken from the system variables.
/// `parser` is the name after WITH PARSER, or empty for the default parser. Throws
/// ER_FUNCTION_NOT_DEFINED (1128) for any parser other than ngram.
types::WordLimits WordLimitsOf(SessionContext& session, std::string_view parser);

/// Enforces InnoDB's rules for the column FTS_DOC_ID and the index FTS_DOC_ID_INDEX, which it uses
/// to number documents. If the table has a FULLTEXT index, throws ER_INNODB_FT_WRONG_DOCID_COLUMN
/// (1797) or ER_INNODB_FT_WRONG_DOCID_INDEX (1798) if either is defined incorrectly, and
/// ER_INNODB_NO_FT_TEMP_TABLE (1796) if the table is temporary. Otherwise an incorrect FTS_DOC_ID
/// throws ER_WRONG_COLUMN_NAME (1166).
void CheckFulltextTable(const catalog::TableDef& table);

/// Decides for each new FULLTEXT index (one without an id) whether it will store entries. It stores
/// none, and becomes IndexKind::kUnbuiltFulltext, if the table is temporary, partitioned or a MERGE
/// table, or if a column has an unsuitable type.
void ResolveFulltextIndexKinds(catalog::TableDef* table);

}  // namespace sixfold::exec
