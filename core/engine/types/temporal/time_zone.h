// Provides time zones under the names that MySQL accepts: 'SYSTEM', offsets from '-13:59' to
// '+14:00', and the names in the tz database.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/engine/types/temporal/temporal.h"

namespace sixfold::types {

/// Converts between UTC and the local time of one zone. The class is thread-safe.
class TimeZone {
 public:
  virtual ~TimeZone() = default;

  /// Returns the zone with the given name, or null if there is none. Zones are shared and are never
  /// destroyed.
  static const TimeZone* Find(std::string_view name);
  static const TimeZone& Utc();
  static const TimeZone& System();

  /// Returns the zone's offset from UTC, in seconds, at the given Unix time.
  virtual int64_t OffsetAt(int64_t utc_seconds) const = 0;
  /// Converts local seconds since 1970 to Unix time, as MySQL does. If the local time occurs twice
  /// because clocks were set back, returns the earlier time, except that the SYSTEM zone returns
  /// the later one. If it was skipped because clocks were set forward, returns the end of the gap.
  virtual int64_t ToUtc(int64_t local_seconds) const = 0;

  /// The latest time that a TIMESTAMP column can hold: 2038-01-19 03:14:07 UTC.
  static constexpr int64_t kLastColumnSecond = INT32_MAX;
  /// The latest time that functions and events support: 3001-01-18 23:59:59 UTC.
  static constexpr int64_t kLastSecond = 32'536'771'199;

  /// Converts a packed local datetime to UTC. The zero datetime stays zero. Returns false if the
  /// Unix time of the result is not between 1 and `last_second`.
  bool LocalToTimestamp(int64_t packed_local, int64_t* packed_utc,
                        int64_t last_second = kLastColumnSecond) const;
  /// Converts a packed UTC datetime to local time. The zero datetime stays zero.
  int64_t TimestampToLocal(int64_t packed_utc) const;
};

/// Converts microseconds since the Unix epoch to a packed UTC datetime.
int64_t DatetimeFromUnixMicros(int64_t micros);
/// Converts a packed UTC datetime to microseconds since the Unix epoch.
int64_t UnixMicrosOfDatetime(int64_t packed);

}  // namespace sixfold::types
