// Instances started anew by request, one after the other: for a new version or new settings.
//
//   waiting -> draining (new clients are sent elsewhere, transactions may end) -> starting -> ready
//   waiting -> starting, where it is the writer: it hands over, which ends its process
//
// A process that ends gives its idle clients back to the proxy: they go on at another instance, or
// at the next process of this one (docs/operations.md).
#pragma once

#include <functional>
#include <list>
#include <string>

#include "core/base/status.h"
#include "core/control/supervisor/call.h"

namespace sixfold::control {

class Election;
class Instance;

class Reboots {
 public:
  using Answer = std::function<void(const Status&)>;

  /// Another instance becomes the writer, whichever host decides that.
  using Failover = std::function<void(uint64_t patience_ms, const Call::Done& answer)>;

  Reboots(Election& election, Failover failover)
      : election_(election), failover_(std::move(failover)) {}

  /// What could not go on elsewhere gets `patience_ms` to end. Answered when the new process is
  /// ready.
  void Add(Instance& instance, uint64_t patience_ms, Answer answer);
  /// It is removed from the cluster.
  void Forget(const Instance& instance);
  void Poll(uint64_t now_ms);

 private:
  enum class Phase { kWaiting, kDraining, kStarting };
  struct Reboot {
    Instance* instance;
    uint64_t patience_ms;
    Answer answer;
    Phase phase = Phase::kWaiting;
    uint64_t old_pid = 0;
    bool hands_over = false;  // a failover is under way
    uint64_t until_ms = 0;
    Call drain;
  };

  void Begin(Reboot& reboot, uint64_t now_ms);
  void Finish(const Status& status);

  Election& election_;
  const Failover failover_;
  std::list<Reboot> queue_;  // the first one is under way
};

}  // namespace sixfold::control
