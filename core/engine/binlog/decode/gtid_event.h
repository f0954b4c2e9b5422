// Decodes the event with which a transaction of MySQL starts.
#pragma once

#include <string_view>

#include "core/engine/binlog/event.h"
#include "core/engine/binlog/origin.h"

namespace sixfold::binlog {

/// Decodes the body of a Gtid, Anonymous_Gtid or tagged GTID event. Throws ER_REPLICA_CORRUPT_EVENT
/// (1610), or ER_REPLICA_FATAL_ERROR (13117) for the event of a later version of MySQL.
Origin DecodeGtidEvent(const EventHeader& header, std::string_view body);

}  // namespace sixfold::binlog
