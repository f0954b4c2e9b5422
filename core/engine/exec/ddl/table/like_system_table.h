// Implements CREATE TABLE ... LIKE for a source that is a system table.
#pragma once

#include <optional>

#include "core/engine/exec/ddl/ddl_internal.h"

namespace sixfold::exec {

/// Returns a definition named `name` with the columns of the system table `source`, or nullopt if
/// `source` is not a system table.
///
/// As in MySQL, only the log tables and the information_schema tables that are not views can be
/// copied. Throws ER_WRONG_OBJECT (1347) for a view, ER_WRONG_PERFSCHEMA_USAGE (1683) for a
/// performance_schema table, and ER_RESERVED_TABLESPACE_NAME (3723) for the other tables in
/// `mysql`.
std::optional<catalog::TableDef> LikeSystemTable(SessionContext& session, const DdlName& source,
                                                 const DdlName& name, bool temporary);

}  // namespace sixfold::exec
