// Makes and removes readers as the load asks for it (auto_scaling.h). Of several hosts all look, so
// that cooldowns hold whichever decides next, and the one that decides acts.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/control/scaling/auto_scaling.h"
#include "core/control/supervisor/instance_list.h"

namespace sixfold::control {

class Election;

class ReaderScaling {
 public:
  /// Makes these the readers that auto scaling has made, on all hosts; other instances stay.
  using SetReaders =
      std::function<void(const std::vector<InstanceConfig>& readers, const Call::Done& answer)>;

  /// AZs whose storage does not answer.
  using DownAzs = std::function<std::set<std::string>()>;

  /// All live longer.
  ReaderScaling(const Clock& clock, const ClusterConfig& config, const InstanceList& instances,
                const Election& election, OpenCalls& calls, DownAzs down_azs,
                SetReaders set_readers);

  void Poll(uint64_t now_ms, bool decides);
  /// What a ready reader carries on average, in the target's unit.
  double average() const { return scaling_.average(); }

 private:
  void Add(int count);
  void RemoveOne();
  void Settle(const Status& status);

  const Clock& clock_;
  const ClusterConfig& config_;
  const InstanceList& instances_;
  const Election& election_;
  OpenCalls& calls_;
  const DownAzs down_azs_;
  const SetReaders set_readers_;
  bool decided_ = false;  // at the last poll
  AutoScaling scaling_;
};

}  // namespace sixfold::control
