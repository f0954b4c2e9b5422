#include "core/engine/types/error/error_classes.h"

#include <gtest/gtest.h>

#include "core/engine/types/error/error_codes.h"

namespace sixfold {
namespace {

TEST(ErrorClasses, InterruptionsAndFailuresAreNotStatementErrors) {
  for (const ErrorCode code :
       {ErrorCode::kQueryInterrupted, ErrorCode::kQueryTimeout, ErrorCode::kLockWaitTimeout,
        ErrorCode::kLockDeadlock, ErrorCode::kOutOfResources, ErrorCode::kUnknownError}) {
    EXPECT_FALSE(IsStatementError(code)) << LookUpError(code).symbol;
    EXPECT_FALSE(IsAccessDenied(code)) << LookUpError(code).symbol;
  }
}

TEST(ErrorClasses, MissingPrivilegesAreStatementErrors) {
  EXPECT_TRUE(IsAccessDenied(ErrorCode::kTableaccessDeniedError));
  EXPECT_TRUE(IsStatementError(ErrorCode::kTableaccessDeniedError));
  EXPECT_TRUE(IsStatementError(ErrorCode::kViewInvalid));
  EXPECT_FALSE(IsAccessDenied(ErrorCode::kViewInvalid));
}

}  // namespace
}  // namespace sixfold
