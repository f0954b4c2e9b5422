// WholeAzWait repeats a read of the backtrack window that needs all storage nodes of one AZ.
//
// Nodes may be starting or briefly behind, which is worth a wait of 3 s. Once that has failed, the
// outage is known, and later reads give up after 0.1 s. Thread-safe.
#pragma once

#include <absl/functional/function_ref.h>

#include <atomic>

#include "core/base/clock.h"
#include "core/base/status.h"

namespace sixfold::storage {

class WholeAzWait {
 public:
  /// Calls `read` until it returns anything but Unavailable, or until the time is up.
  Status Run(const Clock& clock, absl::FunctionRef<void(uint64_t us)> sleep,
             absl::FunctionRef<Status()> read);

 private:
  std::atomic<uint64_t> outage_until_ms_ = 0;
};

}  // namespace sixfold::storage
