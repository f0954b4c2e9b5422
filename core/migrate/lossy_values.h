// Finds what the source cannot hand over exactly through SQL, so that it is never lost silently.
#pragma once

#include "core/migrate/report.h"
#include "core/migrate/schema_writer.h"
#include "core/migrate/workers.h"

namespace sixfold::migrate {

/// Returns the tables that use a four-byte character in a member of an ENUM or SET or in a default
/// value, if SHOW CREATE TABLE prints a question mark for it. Warns about the other question marks.
ObjectProblems FindHiddenCharacters(Connection& source, const Definitions& definitions,
                                    Report& report);

/// Warns about the JSON documents of MySQL 5.7 that differ from their own text, because they hold a
/// value of a SQL type such as DECIMAL, DATETIME or BLOB. The workers must be in a SourceSnapshot.
void WarnAboutTypedJson(Workers& workers, TableList tables, Report& report);

}  // namespace sixfold::migrate
