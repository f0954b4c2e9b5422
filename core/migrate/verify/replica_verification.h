// Carries out `sixfoldctl replica verify`. It changes nothing on either side.
#pragma once

#include "core/migrate/report.h"
#include "core/migrate/request.h"

namespace sixfold::migrate {

/// Compares the objects that the replica's filters include. Throws MigrationError if they differ or
/// cannot be compared.
void VerifyReplica(Request request, Report& report);

}  // namespace sixfold::migrate
