// FULLTEXT keys of new definitions.
#pragma once

#include <string_view>

#include "core/exec/plan_names.h"
#include "core/types/text/words.h"
namespace sixfold::catalog {
struct ColumnDef;
struct TableDef;
}  // namespace sixfold::catalog

namespace sixfold::exec {

/// Throws 1283 unless words of the column can be compared as those of the key's first one, 3106
/// for a VIRTUAL one.
void CheckFulltextPart(const catalog::ColumnDef& column, const catalog::ColumnDef& first);

/// Which words a new key holds. `parser`: as written behind WITH PARSER; 1128 for one that is not
/// there.
types::WordLimits WordLimitsOf(SessionContext& session, std::string_view parser);

/// InnoDB numbers the documents in a column FTS_DOC_ID with a key of its own. Throws 1797 and 1798
/// for tables with a FULLTEXT key that have something else under these names, 1796 for
/// temporary ones.
void CheckFulltextTable(const catalog::TableDef& table);

/// Whether they hold entries, of keys without an id: their entries are still to be written.
void SettleFulltextKeys(catalog::TableDef* table);

}  // namespace sixfold::exec
