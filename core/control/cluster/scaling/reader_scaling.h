// ReaderScaling adds and removes readers as AutoScaling recommends. Every host evaluates the load,
// so that the cooldown periods survive a change of leader, but only the leader acts. All methods
// run on the event loop's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/control/cluster/scaling/auto_scaling.h"
#include "core/control/cluster/scaling/reader_hosts.h"
#include "core/control/host/supervisor/instance_list.h"

namespace sixfold::control {

class Election;

class ReaderScaling {
 public:
  /// Replaces the set of readers that auto scaling has created, on all hosts. Other instances are
  /// not affected.
  using SetReaders =
      std::function<void(const std::vector<InstanceConfig>& readers, const Call::Done& answer)>;

  /// Returns the names of the AZs whose storage daemons are unreachable.
  using DownAzs = std::function<std::set<std::string>()>;

  /// The arguments must outlive the object.
  ReaderScaling(const Clock& clock, const ClusterConfig& config, const InstanceList& instances,
                const Election& election, OpenCalls& calls, DownAzs down_azs,
                FindHostResources find_resources, SetReaders set_readers);

  /// Evaluates the load and, if `is_leader` is true, adds or removes readers. Does nothing while
  /// the cluster has no writer.
  void Poll(uint64_t now_ms, bool is_leader);
  /// Returns the average load of a ready reader, as a CPU percentage or a number of connections,
  /// depending on the configured metric.
  double average() const { return scaling_.average(); }

 private:
  void Add(int count);
  void RemoveOne();
  /// Logs a failure, and delays the next evaluation after a change.
  void FinishChange(const Status& status);

  const Clock& clock_;
  const ClusterConfig& config_;
  const InstanceList& instances_;
  const Election& election_;
  OpenCalls& calls_;
  const DownAzs down_azs_;
  const FindHostResources find_resources_;
  const SetReaders set_readers_;
  bool was_leader_ = false;  // As of the previous poll.
  AutoScaling scaling_;
};

}  // namespace sixfold::control
