#include "core/types/error/diagnostics.h"

#include <algorithm>

#include "core/types/error/error_codes.h"

namespace sixfold::types {

bool Diagnostics::HasFlaw(Severity least) const {
  return std::ranges::any_of(conditions_, [least](const Condition& condition) {
    return condition.severity >= least &&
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
