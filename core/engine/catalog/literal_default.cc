#include "core/engine/catalog/literal_default.h"

#include <fmt/format.h>

#include <cstdlib>

#include "core/engine/types/format.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/temporal/temporal.h"

namespace sixfold::catalog {
namespace {

constexpr size_t kUtcOffsetChars = std::string_view("+08:00").size();

bool HasUtcOffset(const ColumnDef& column) {
  const std::string& text = *column.default_literal;
  if (column.type.id != types::TypeId::kTimestamp || text.size() <= kUtcOffsetChars) return false;
  const char sign = text[text.size() - kUtcOffsetChars];
  return sign == '+' || sign == '-';
}

}  // namespace

std::string EncodeTimestampDefault(int64_t packed_utc, int scale, const types::TimeZone& zone) {
  std::string text;
  if (packed_utc == 0) {
    types::AppendDatetime(packed_utc, scale, &text);
    return text;
  }
  const int64_t utc_us = types::UnixMicrosOfDatetime(packed_utc);
  // A literal cannot express the seconds that some historical offsets have.
  const int64_t minutes = zone.OffsetAt(utc_us / types::kMicrosPerSecond) / 60;
  const int64_t local_us = utc_us + minutes * 60 * types::kMicrosPerSecond;
  types::AppendDatetime(types::DatetimeFromUnixMicros(local_us), scale, &text);
  return fmt::format("{}{}{:02}:{:02}", text, minutes < 0 ? '-' : '+', std::abs(minutes) / 60,
                     std::abs(minutes) % 60);
}

bool ShowsRoundedDefault(const ColumnDef& column) {
  return column.type.id == types::TypeId::kFloat && column.type.scale == types::kNotFixedDecimals;
}

std::string DefaultAsDefined(const ColumnDef& column) {
  const std::string& stored = *column.default_literal;
  if (HasUtcOffset(column)) return stored.substr(0, stored.size() - kUtcOffsetChars);
  if (!ShowsRoundedDefault(column)) return stored;
  std::string text;
  types::AppendFloat(std::strtod(stored.c_str(), nullptr), column.type.scale, &text);
  return text;
}

std::string DefaultInTimeZone(const ColumnDef& column, const types::TimeZone& zone) {
  types::ParsedTemporal parsed;
  if (!HasUtcOffset(column) || !types::ParseDatetime(*column.default_literal, {}, &parsed))
    return DefaultAsDefined(column);
  const int64_t utc_us = types::UnixMicrosOfDatetime(types::PackDatetime(parsed.value)) -
                         parsed.offset_seconds * types::kMicrosPerSecond;
  std::string text;
  types::AppendDatetime(zone.TimestampToLocal(types::DatetimeFromUnixMicros(utc_us)),
                        column.type.scale, &text);
  return text;
}

}  // namespace sixfold::catalog
