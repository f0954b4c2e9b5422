// WriterWatchdog replaces a writer that does not commit. It runs on each of several hosts, promotes
// only the readers of its own host, and needs neither a leader nor etcd nor the other sixfoldd
// processes. It proposes a failover in these cases:
//
//   silent       Neither the writer nor its host has answered for `writer_silence_ms`.
//   stalled      No writer has confirmed a commit or a probe for `host_timeout_ms`.
//   unreachable  For `host_timeout_ms`, more hosts have reached a reader than the working writer.
//
// The reader then holds a pre-vote among the storage daemons (storage/client/writer/pre_vote.h),
// which rejects a suspicion that is due to a fault of this host.
//
// Invariants
// 1. The hosts take turns in the order of their readers' promotion priorities.
// 2. Each failover after which the writer stalls again doubles the timeout, up to eight times.
// 3. Time in which this process did not run does not count against the writer.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/control/cluster/health/storage_health.h"
#include "core/control/host/peers/topology_store.h"
#include "core/control/host/supervisor/instance.h"

namespace sixfold::control {

class WriterWatchdog {
 public:
  /// Says whether clients reach an instance through another host, unless that is unknown.
  using Reaches =
      std::function<std::optional<bool>(const std::string& host, const Instance& instance)>;

  /// The references must outlive the object.
  WriterWatchdog(const Clock& clock, const ClusterConfig& config, const TopologyStore& store,
                 const StorageHealth& storage, Reaches reaches)
      : clock_(clock),
        config_(config),
        store_(store),
        storage_(storage),
        reaches_(std::move(reaches)) {}

  /// Takes the next step. Call it at every poll, with the values of the Election after its Tick().
  void Poll(const std::vector<Instance*>& instances, uint64_t confirmed_ms, bool may_promote);

 private:
  /// The best reader of this host, and the number of readers that go before it.
  struct Turn {
    Instance* reader = nullptr;
    uint64_t position = 0;
  };
  /// The times, in milliseconds, for which conditions have held without interruption.
  struct Durations {
    uint64_t eligible = 0;  // This host could have promoted a reader.
    uint64_t silent = 0;
    uint64_t stalled = 0;
    uint64_t working = 0;
    uint64_t unreachable = 0;
  };

  Turn TurnAmong(const std::vector<Instance*>& instances, const Instance* writer) const;
  void Measure(const Instance* writer, const Turn& turn, uint64_t confirmed_ms);
  void UpdateBackoff(Epoch newest, uint64_t confirmed_ms);
  /// A host that does not report counts in favor of the writer.
  bool IsReachedByMoreHosts(const Instance& reader, const Instance& writer) const;
  /// Returns the silence after which the host of the best reader acts, or 0 if only a stall counts.
  uint64_t SilenceLimitMs(const Instance* writer) const;
  void Propose(Instance& reader, const messages::PromoteCommand& command, const std::string& cause);

  const Clock& clock_;
  const ClusterConfig& config_;
  const TopologyStore& store_;
  const StorageHealth& storage_;
  const Reaches reaches_;

  uint64_t polled_ms_ = clock_.MonotonicMillis();
  Durations for_ms_;
  Epoch newest_epoch_;
  bool has_seen_writer_ = false;
  unsigned doublings_ = 0;
  Call promotion_;
  uint64_t next_proposal_ms_ = 0;
  std::string last_refusal_;
};

}  // namespace sixfold::control
