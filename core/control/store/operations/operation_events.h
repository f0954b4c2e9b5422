// Turns the long operations of a cluster, such as restores and snapshots, into events.
#pragma once

#include "core/control/monitoring/events/event_history.h"
#include "core/control/store/operations/operation_record.h"

namespace sixfold::control {

/// Records the event, if any, for an operation that has just been started or has just finished.
void RecordOperationEvent(EventHistory& events, const OperationRecord& operation);

}  // namespace sixfold::control
