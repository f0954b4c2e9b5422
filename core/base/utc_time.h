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

/// Converts a time that a user has given to a command. Accepts the forms of ParseUtcTime(), "now",
/// and a period before `now_us`, such as "10 minutes ago" or "1h 30m ago". Its units are seconds,
/// minutes, hours and days. Returns InvalidArgument for anything else.
StatusOr<int64_t> ParseAbsoluteOrRelativeTime(std::string_view text, int64_t now_us);

/// Formats Unix time in microseconds as "2026-03-01T14:30:00.250000Z". A fraction of zero is
/// omitted. ParseUtcTime() returns the same value for the result.
std::string FormatUtcTime(int64_t unix_us);

}  // namespace sixfold
