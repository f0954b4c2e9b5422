// Uncompresses events. Both functions allocate their result in `arena`. They throw
// ER_REPLICA_CORRUPT_EVENT (1610) for malformed data, and ER_REPLICA_FATAL_ERROR (13117) if the
// result would be larger than `max_bytes`.
#pragma once

#include <string_view>

#include "core/base/arena.h"

namespace sixfold::binlog {

/// Returns the events in the body of a Transaction_payload event, which MySQL writes if
/// binlog_transaction_compression is on. They have no checksums.
std::string_view UncompressPayload(std::string_view body, size_t max_bytes, Arena* arena);

/// Returns the statement or the rows of an event that MariaDB writes if log_bin_compress is on.
std::string_view UncompressMariaData(std::string_view data, size_t max_bytes, Arena* arena);

}  // namespace sixfold::binlog
