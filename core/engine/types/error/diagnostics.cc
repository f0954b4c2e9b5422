#include "core/engine/types/error/diagnostics.h"

#include <algorithm>

#include "core/engine/types/error/error_codes.h"

namespace sixfold::types {

bool Diagnostics::HasValueCondition(Severity min_severity) const {
  return std::ranges::any_of(conditions_, [min_severity](const Condition& condition) {
    return condition.severity >= min_severity &&
           condition.code != ErrorCode::kWarnDeprecatedDatetimeDelimiter &&
           condition.code != ErrorCode::kWarnDeprecatedSuperfluousDelimiter;
  });
}

bool Diagnostics::IsStrictError(ErrorCode code) {
  switch (code) {
    case ErrorCode::kTruncatedWrongValue:
    case ErrorCode::kWrongValueForType:
    case ErrorCode::kWarnDataOutOfRange:
    case ErrorCode::kDivisionByZero:
    case ErrorCode::kTruncatedWrongValueForField:
    case ErrorCode::kWarnDataTruncated:
    case ErrorCode::kDataTooLong:
    case ErrorCode::kBadNullError:
    case ErrorCode::kNoDefaultForField:
    case ErrorCode::kNoDefaultForViewField:
    case ErrorCode::kWarnNullToNotnull:
    case ErrorCode::kCutValueGroupConcat:
    case ErrorCode::kDatetimeFunctionOverflow:
    case ErrorCode::kWarnTooFewRecords:
    case ErrorCode::kInvalidArgumentForLogarithm:
      return true;
    default:
      return false;
  }
}

}  // namespace sixfold::types
