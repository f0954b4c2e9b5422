// Lists the errors of the Data API. AWS SDKs repeat a request whose HTTP status is 500 or higher,
// so such a status is used only if no statement has been sent to the database.
#pragma once

#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {

inline constexpr ErrorCode kBadRequest{"BadRequestException"};
inline constexpr ErrorCode kDatabaseError{"DatabaseErrorException"};
inline constexpr ErrorCode kDatabaseNotFound{"DatabaseNotFoundException", 404};
inline constexpr ErrorCode kDatabaseUnavailable{"DatabaseUnavailableException", 504};
inline constexpr ErrorCode kHttpEndpointNotEnabled{"HttpEndpointNotEnabledException"};
inline constexpr ErrorCode kInvalidResourceState{"InvalidResourceStateException"};
inline constexpr ErrorCode kInvalidSecret{"InvalidSecretException"};
inline constexpr ErrorCode kSecretsError{"SecretsErrorException"};
inline constexpr ErrorCode kStatementTimeout{"StatementTimeoutException"};
inline constexpr ErrorCode kTransactionNotFound{"TransactionNotFoundException", 404};
inline constexpr ErrorCode kUnsupportedResult{"UnsupportedResultException"};

}  // namespace sixfold::rds
