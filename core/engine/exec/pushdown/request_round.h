// Sends one request for several key ranges at the same time.
#pragma once

#include <string>
#include <vector>

#include "core/engine/exec/pushdown/scan_messages.h"
#include "core/engine/txn/table/key_slice.h"

namespace sixfold::exec::pushdown {

/// Returns the reply of a read server for each of `ranges`. The resume keys of a reply cover the
/// whole rest of its range, including keys that other storage nodes hold. It uses the calling
/// thread and, if the session can borrow them, up to `threads` - 1 others.
std::vector<StatusOr<ScanReply>> SendRound(SessionContext& session, Lsn lsn,
                                           std::vector<txn::KeySlice> ranges, std::string request,
                                           uint32_t threads);

}  // namespace sixfold::exec::pushdown
