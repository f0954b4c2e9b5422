// Time zones by MySQL's names: 'SYSTEM', offsets ('+02:00', -13:59 to +14:00), names of the tz
// database.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/types/temporal/temporal.h"

namespace sixfold::types {

class TimeZone {
 public:
  virtual ~TimeZone() = default;

  /// Null when there is no such zone. Zones live for ever and are shared.
  static const TimeZone* Find(std::string_view name);
  static const TimeZone& Utc();
  static const TimeZone& System();

  /// Of UTC seconds since 1970.
  virtual int64_t OffsetAt(int64_t utc_seconds) const = 0;
  /// The UTC seconds of a local second count since 1970. Of two candidates (clocks set back) the
  /// earlier, but of SYSTEM the later; in a gap (clocks set forward) the gap's end, as MySQL does.
  virtual int64_t ToUtc(int64_t local_seconds) const = 0;

  /// Where TIMESTAMP columns end: 2038-01-19 03:14:07.
  static constexpr int64_t kLastColumnSecond = INT32_MAX;
  /// Where functions and events end: 3001-01-18 23:59:59.
  static constexpr int64_t kLastSecond = 32'536'771'199;

  /// Packed datetimes, local to UTC and back; 0 stays 0. False: not from 1970 to `last_second`.
  bool LocalToTimestamp(int64_t packed_local, int64_t* packed_utc,
                        int64_t last_second = kLastColumnSecond) const;
  int64_t TimestampToLocal(int64_t packed_utc) const;
};

/// Packed UTC datetime of microseconds since 1970, and back.
int64_t DatetimeFromUnixMicros(int64_t micros);
int64_t UnixMicrosOfDatetime(int64_t packed);

}  // namespace sixfold::types
