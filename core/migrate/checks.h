// Examines the source and the cluster before anything is copied. The findings go to the Report: an
// error prevents the migration, and a warning names something that will be different afterward.
#pragma once

#include "core/migrate/report.h"
#include "core/migrate/request.h"
#include "core/migrate/source_server.h"
#include "core/migrate/state.h"

namespace sixfold::migrate {

/// Reports each selected database that a partial revoke hides from the source account, and throws
/// MigrationError if there is one. Reading the definitions would fail on it or overlook it.
void RequireNoPartialRevokes(Connection& source, const Request& request, Report& report);

/// Checks that the source's account can see all objects and take a snapshot.
void CheckSourcePrivileges(Connection& source, const Request& request, Report& report);

/// Checks the source's version, the privileges of its account, and its binary log if that is
/// needed.
void CheckSource(Connection& source, const SourceServer& server, const Request& request,
                 Report& report);

/// Checks that the cluster accepts the rows, and that the migration would replace no data.
void CheckTarget(Connection& target, const Definitions& definitions, const MigrationState& state,
                 Report& report);

/// Warns about the settings in which the cluster differs from the source and that applications
/// notice.
void CheckSettings(const SourceServer& server, Connection& target, Report& report);

/// Warns if there are events and the clocks of the two sides differ.
void CheckClocks(Connection& source, Connection& target, const Definitions& definitions,
                 Report& report);

/// Checks that no foreign key action reaches a migrated table from one that is not migrated.
void CheckCascades(const Definitions& definitions, const std::set<ObjectName>& skipped,
                   const Request& request, Report& report);

/// Warns about objects that carry over with a difference, or whose copy affects the source.
void CheckDefinitions(const Definitions& definitions, const Request& request, Report& report);

/// Warns about the databases that have objects in the cluster and are not in `definitions`.
void CheckExtraDatabases(Connection& target, const Definitions& definitions, Report& report);

}  // namespace sixfold::migrate
