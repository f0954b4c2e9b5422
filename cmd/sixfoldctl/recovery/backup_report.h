// Formats the API's descriptions of backups and snapshots for people.
#pragma once

#include <string>

#include "cmd/sixfoldctl/command/api_request.h"

namespace sixfold::control {

/// Returns the lines about the backup for `sixfoldctl status`, given the response to /v1/status.
/// Returns an empty string if the response does not describe a backup.
std::string BackupSummaryText(const Json& response);

/// Prints the response to /v1/backup: the summary, the warnings and the restorable periods.
void PrintBackupDetails(const Json& response);

/// Prints the response to /v1/backup/contents or /v1/snapshots as tables.
void PrintBackupListing(const Json& response);

}  // namespace sixfold::control
