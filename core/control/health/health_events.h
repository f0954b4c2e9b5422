// Turns changes of a cluster's health into events, that is, into lines of sixfoldd's log.
//
// A problem of a copy is logged at once. Any other reason is logged when it has lasted for two
// seconds, so that a reboot or a failover does not fill the list of events. Nothing is logged
// while the cluster starts.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "core/control/health/health.h"

namespace sixfold::control {

class HealthEvents {
 public:
  HealthEvents(std::string cluster, uint64_t started_ms)
      : cluster_(std::move(cluster)), started_ms_(started_ms) {}

  /// Returns true if it is time for the next periodic call of Record().
  bool Due(uint64_t now_ms) const { return now_ms >= recorded_ms_ + kIntervalMs; }
  /// Logs the differences between `health` and what was logged before.
  void Record(const Health& health, uint64_t now_ms);

 private:
  static constexpr uint64_t kIntervalMs = 250;
  using Key = std::pair<ReasonKind, std::string>;
  struct Known {
    uint64_t since_ms = 0;
    bool logged = false;
    std::string state;
  };

  void LogNewReasons(const Health& health, uint64_t now_ms);
  void LogResolvedReasons(const Health& health);
  void LogState(const Health& health);

  const std::string cluster_;
  const uint64_t started_ms_;
  uint64_t recorded_ms_ = 0;
  bool starting_ = true;
  std::map<Key, Known> known_;
  std::string_view logged_state_ = "ok";
};

}  // namespace sixfold::control
