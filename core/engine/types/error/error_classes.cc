#include "core/engine/types/error/error_classes.h"

#include "core/engine/types/error/error_codes.h"

namespace sixfold {

bool IsStatementError(ErrorCode code) {
  switch (code) {
    // The statement was interrupted.
    case ErrorCode::kQueryInterrupted:
    case ErrorCode::kQueryTimeout:
    case ErrorCode::kSessionWasKilled:
    case ErrorCode::kServerShutdown:
    // It conflicted with another session.
    case ErrorCode::kLockWaitTimeout:
    case ErrorCode::kLockDeadlock:
    case ErrorCode::kLockNowait:
    case ErrorCode::kLockAborted:
    case ErrorCode::kTableDefChanged:
    // A resource ran out.
    case ErrorCode::kOutOfResources:
    case ErrorCode::kOutOfSortmemory:
    case ErrorCode::kCapacityExceeded:
    case ErrorCode::kLockTableFull:
    case ErrorCode::kDiskFull:
    case ErrorCode::kRecordFileFull:
    // The storage, a file or the connection failed. Storage errors are ER_UNKNOWN_ERROR.
    case ErrorCode::kUnknownError:
    case ErrorCode::kInternalError:
    case ErrorCode::kGetErrno:
    case ErrorCode::kGetErrmsg:
    case ErrorCode::kNotKeyfile:
    case ErrorCode::kCrashedOnUsage:
    case ErrorCode::kIndexCorrupt:
    case ErrorCode::kFileCorrupt:
    case ErrorCode::kCantCreateFile:
    case ErrorCode::kErrorOnRead:
    case ErrorCode::kErrorOnWrite:
    case ErrorCode::kTempFileWriteFailure:
    case ErrorCode::kErrorDuringCommit:
    case ErrorCode::kReadOnlyMode:
    case ErrorCode::kNetReadError:
    case ErrorCode::kNetErrorOnWrite:
      return false;
    default:
      return true;
  }
}

bool IsAccessDenied(ErrorCode code) {
  switch (code) {
    case ErrorCode::kDbaccessDeniedError:
    case ErrorCode::kTableaccessDeniedError:
    case ErrorCode::kColumnaccessDeniedError:
    case ErrorCode::kProcaccessDeniedError:
    case ErrorCode::kSpecificAccessDeniedError:
      return true;
    default:
      return false;
  }
}

}  // namespace sixfold
