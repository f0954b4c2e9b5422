// ReaderScaling adds and removes readers as ScalingPolicy recommends. Every host evaluates the
// load, so that the cooldown periods survive a change of leader, but only the leader acts. All
// methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/control/cluster/scaling/scaling_policy.h"
#include "core/control/host/peers/host_report.h"
#include "core/control/host/supervisor/instance_list.h"

namespace sixfold::control {

class Election;

/// Returns the resources of a host, or nothing if it is unreachable.
using FindHostResources = std::function<std::optional<HostResources>(const std::string& host)>;

class ReaderScaling {
 public:
  /// Replaces the set of readers that auto scaling has created, on all hosts. Other instances are
  /// not affected.
  using SetReaders =
      std::function<void(const std::vector<InstanceConfig>& readers, const Call::Done& answer)>;

  /// Returns the names of the AZs whose storage daemons are unreachable.
  using DownAzs = std::function<std::set<std::string>()>;

  struct Dependencies {
    const Clock& clock;
    const ClusterConfig& config;
    const InstanceList& instances;
    const Election& election;
    OpenCalls& calls;
    DownAzs down_azs;
    FindHostResources find_resources;
    SetReaders set_readers;
  };

  /// The dependencies must outlive the object.
  explicit ReaderScaling(Dependencies dependencies) : parts_(std::move(dependencies)) {}

  /// Evaluates the load and, if `is_leader` is true, adds or removes readers. Does nothing while
  /// the cluster has no writer.
  void Poll(uint64_t now_ms, bool is_leader);
  /// Returns the average load of a ready reader, as a CPU percentage or a number of connections,
  /// depending on the configured metric.
  double average() const { return average_; }

 private:
  struct Usage {
    uint64_t at_ms;
    uint64_t pid;
    uint64_t cpu_ms;
  };

  /// Returns the instance's load in the unit of average(), or nullopt if it is not known yet.
  std::optional<double> LoadOf(const Instance& instance);
  std::optional<double> CpuPercent(const Instance& instance);
  /// Returns the number of readers to add or, if negative, to remove. Returns 0 before `next_ms_`.
  int Evaluate(uint64_t now_ms);
  void Add(int count);
  void RemoveOne();
  /// Logs a failure, and delays the next evaluation after a change.
  void FinishChange(const Status& status);

  const Dependencies parts_;
  bool was_leader_ = false;  // As of the previous poll.
  ScalingPolicy policy_;
  std::map<std::string, std::deque<Usage>> usages_;  // Recent samples, by instance id.
  uint64_t next_ms_ = 0;
  double average_ = 0;
};

}  // namespace sixfold::control
