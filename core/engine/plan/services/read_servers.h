// Defines ReadServers, through which an instance without local storage has parts of a query
// evaluated next to the data (core/engine/exec/pushdown).
#pragma once

#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/status.h"

namespace sixfold::plan {

/// The result of a request for a prefix of a key range.
struct PartialEvaluation {
  std::string result;
  std::string resume_key;  // The start of the keys that remain, or empty if there are none.
};

/// Sends requests to the read servers of the cluster. Thread-safe.
class ReadServers {
 public:
  virtual ~ReadServers() = default;

  /// Has `request` evaluated on the first keys of [begin, end) at `lsn`, and waits for the result.
  /// The caller must keep a snapshot at `lsn` registered. Any error leaves it to the caller to read
  /// the rows itself.
  virtual StatusOr<PartialEvaluation> Evaluate(Lsn lsn, std::string_view begin,
                                               std::string_view end, std::string_view request) = 0;
};

}  // namespace sixfold::plan
