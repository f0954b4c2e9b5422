// Maps MySQL's column types to those of the Data API, which follows MySQL's JDBC driver.
#pragma once

#include "core/rds/data_api/result_sink.h"
#include "core/rds/protocol/json.h"

namespace sixfold::rds {

/// Selects the member of the shape Field that holds the values of a column.
enum class FieldKind { kBoolean, kLong, kDouble, kDecimal, kString, kBlob };

FieldKind FieldKindOf(const ResultColumn& column);
/// Returns the shape ColumnMetadata.
Json ColumnMetadata(const ResultColumn& column);

}  // namespace sixfold::rds
