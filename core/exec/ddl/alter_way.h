// The cheapest way from a table's definition to the next, and whether it is one that ALGORITHM and
// LOCK allow.
#pragma once

#include "core/exec/ddl/alter_items.h"
#include "core/txn/catalog_writer.h"

namespace sixfold::exec {

enum class AlterWay : uint8_t {
  kInstant,  // only the definition changes
  kBuild,    // new indexes are filled from the stored rows
  kCopy,     // a new table gets converted rows and takes the old one's name
};

/// Throws 1845 and 1846 for what cannot be done as it was asked.
AlterWay ChooseWay(SessionContext& session, const Alteration& change);
txn::BuildOptions AskedOfBuild(SessionContext& session, const Alteration& change);
/// Whether the client is told the number of rows that were copied.
bool TellsCopiedRows(SessionContext& session, const Alteration& change);
/// Values that a foreign key goes by may come out of the copy changed.
bool ConvertsForeignKeys(const catalog::TableDef& from, const catalog::TableDef& to);

}  // namespace sixfold::exec
