// Tells whether a MySQL or MariaDB server orders and partitions the rows of a table as Sixfold
// does. DDL that depends on this can be replicated, in either direction, only if it does. The
// differences are listed in docs/reference/compatibility.md.
#pragma once

#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "core/engine/sql/ast/node.h"

namespace sixfold::replication {

/// Returns false only for null, and for the collations that are known to sort as on the other
/// server: the binary ones, those of latin1 and ascii, and most of Unicode's.
bool CanSortDifferently(const types::Collation* collation);

/// Returns true if the clustered index or the partitions give the rows another order there.
bool OrdersRowsDifferently(const catalog::TableDef& table);

/// Returns true if the other server scans the rows in the order of the clustered index. Otherwise,
/// the order depends on the history of its files.
bool HasKnownRowOrder(const catalog::TableDef& table);

/// Returns true if the partitions or subpartitions with these names can hold other rows on the
/// other server.
bool PartitionsCanDiffer(const catalog::TableDef& table, const sql::List<std::string_view>& names);

}  // namespace sixfold::replication
