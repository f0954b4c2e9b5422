// Encodes and displays the literal defaults that are not displayed as they are stored.
//
// The default of a FLOAT column is stored with all its digits, and displayed with six.
//
// The default of a TIMESTAMP column is a point in time, so ColumnDef::default_literal holds it with
// the UTC offset of the session that defined it: '2020-03-04 12:00:00+08:00'. The zero date has no
// offset. Neither has a default that an earlier release stored; it is read in the time zone of each
// session.
#pragma once

#include <string>
#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::catalog {

/// Returns true for a FLOAT column without a fixed number of decimals.
bool ShowsRoundedDefault(const ColumnDef& column);
/// Returns the literal for a packed UTC datetime with `scale` fractional digits.
std::string EncodeTimestampDefault(int64_t packed_utc, int scale, const types::TimeZone& zone);
/// Returns the column's literal default as it was defined, without a UTC offset. The column may be
/// of any type, and must have a literal default.
std::string DefaultAsDefined(const ColumnDef& column);
/// Returns the column's literal default, converted to `zone` if the column is a TIMESTAMP. The
/// column must have a literal default.
std::string DefaultInTimeZone(const ColumnDef& column, const types::TimeZone& zone);

}  // namespace sixfold::catalog
