// BlockingCall runs a function that may never return, such as one that writes to a hung disk, for a
// caller that polls. Unlike a BackgroundWorker, it gives each call a thread of its own and waits
// for it only on request. A call therefore delays neither other calls nor the end of its owner.
//
// The function must own everything that it uses, and must tolerate the end of the process at any
// point. The object is not thread-safe.
#pragma once

#include <functional>
#include <memory>

#include "core/base/status.h"

namespace sixfold {

class BlockingCall {
 public:
  /// Starts the function. Must not be called while active().
  void Start(std::function<Status()> function);
  /// Returns false while the function runs, and then true or its error. Requires active().
  StatusOr<bool> Poll();
  /// Blocks until the function has returned, if there is one.
  void Wait() const;
  /// Returns true from Start() until Poll() has returned the outcome.
  bool active() const { return outcome_ != nullptr; }

 private:
  struct Outcome;
  std::shared_ptr<Outcome> outcome_;
};

}  // namespace sixfold
