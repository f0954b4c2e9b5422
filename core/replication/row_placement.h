// Tells whether a MySQL or MariaDB server orders and partitions the rows of a table as Sixfold
// does. DDL that depends on this can be replicated, in either direction, only if it does. The
// differences are listed in docs/reference/compatibility.md.
#pragma once

#include <string_view>

#include "core/catalog/definitions.h"
#include "core/sql/ast/ddl.h"

namespace sixfold::replication {

/// Returns true if the other server scans the rows in the order of the clustered index. Otherwise,
/// the order depends on the history of its files.
bool HasKnownRowOrder(const catalog::TableDef& table);

/// Returns true if the partitions or subpartitions with these names can hold other rows on the
/// other server.
bool PartitionsCanDiffer(const catalog::TableDef& table, const sql::List<std::string_view>& names);

/// Returns true if `item` removes or replaces the rows of partitions that can differ.
bool ChangesDifferentRows(const catalog::TableDef& table, const sql::AlterItem& item);

}  // namespace sixfold::replication
