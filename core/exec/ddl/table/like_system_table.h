// CREATE TABLE … LIKE of a table that comes with the server.
#pragma once

#include <optional>

#include "core/exec/ddl/ddl_internal.h"

namespace sixfold::exec {

/// A definition with its columns, under `name`; nothing where `source` is no such table. As in
/// MySQL that works for the log tables and those of information_schema that are no views; the
/// others throw 1347 (views), 1683 (performance_schema) and 3723 (mysql).
std::optional<catalog::TableDef> LikeSystemTable(SessionContext& session, const DdlName& source,
                                                 const DdlName& name, bool temporary);

}  // namespace sixfold::exec
