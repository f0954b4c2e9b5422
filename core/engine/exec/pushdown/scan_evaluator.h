// The entry point of a read server into the SQL engine (see README.md).
#pragma once

#include <string>
#include <string_view>

#include "core/base/clock.h"
#include "core/base/status.h"

namespace sixfold::storage {
class ReadView;
}

namespace sixfold::exec::pushdown {

/// Evaluates `request` on the first keys of [begin, end), and returns the encoded ScanReply.
/// Returns Aborted if the request is malformed, comes from another version, exceeds a limit, or
/// raises a warning or an error. Thread-safe, with one view for each thread.
StatusOr<std::string> EvaluateScan(storage::ReadView& view, std::string_view begin,
                                   std::string_view end, std::string_view request, Clock& clock);

}  // namespace sixfold::exec::pushdown
