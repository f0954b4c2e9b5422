// Describes events for SHOW BINLOG EVENTS.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::binlog {

/// Returns the Info column for a complete event with a checksum. The result is empty for the types
/// that this server does not write.
std::string EventInfo(std::string_view event);

}  // namespace sixfold::binlog
