// Finds in the log the times at which a backtrack or a seeding had replaced only some of the rows.
// The volume then has a marker row (storage/log/system_keys.h), and its state must not be restored.
#pragma once

#include "storage/backup/format/backup_objects.h"

namespace sixfold::storage::backup {

/// Opens a gap in `head` when a commit of `batch` writes a marker, and ends it when one deletes
/// the marker. Repeating this for the same batches has no effect. Fails with DataLoss if a record
/// is malformed.
Status RecordMarkerGaps(const BatchView& batch, Head* head);

}  // namespace sixfold::storage::backup
