// Parses and formats the timestamps that users type and read.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold {

/// Converts a timestamp to Unix time in microseconds. Accepts the ISO 8601 form
/// "2026-03-01T14:30:00Z" and the MySQL form "2026-03-01 14:30:00", both with an optional fraction
/// of a second and an optional "Z", "UTC" or offset such as "+02:00". A timestamp without a zone is
/// in UTC. Returns InvalidArgument for anything else, including years before 1970.
StatusOr<int64_t> ParseUtcTime(std::string_view text);

/// Formats Unix time in microseconds as "2026-03-01T14:30:00.250000Z". A fraction of zero is
/// omitted. ParseUtcTime() returns the same value for the result.
std::string FormatUtcTime(int64_t unix_us);

}  // namespace sixfold
