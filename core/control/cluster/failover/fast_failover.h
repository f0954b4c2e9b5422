// FastFailover replaces a writer whose host has been lost, without waiting for the leader or for
// etcd. Both may have been on that host, and electing their successors takes seconds.
//
// Every sixfoldd of a multi-host cluster runs these steps by itself:
// 1. It notices that the writer's host has not replied for `writer_silence_ms`.
// 2. It determines the best reader on the other hosts. Only that reader's host continues. If the
//    silence lasts, the hosts of the next readers follow one after another.
// 3. It asks the storage daemons how long the writer has been silent, and promotes the reader if
//    the daemons of two AZs, which hold a write quorum, confirm the silence.
// 4. Once an instance reports a higher epoch, every host names it as the writer in a provisional
//    topology record. The leader stores the definitive record as soon as it can.
//
// A writer that either of those two AZs hears is never replaced, so a broken link between two
// sixfoldd processes causes no failover. Data safety does not depend on this class: if it promotes
// a reader needlessly, or two hosts promote one each, the copies fence the older epoch.
//
// All methods run on the event loop's thread.
#pragma once

#include <array>
#include <functional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/topology_store.h"
#include "core/control/host/supervisor/instance.h"

namespace sixfold::control {

class FastFailover {
 public:
  /// Sends a request to the first storage node of an AZ.
  using CallStorage = std::function<Call(const AzConfig& az, const std::string& request,
                                         uint64_t timeout_ms, Call::Done done)>;

  /// The references must outlive the object.
  FastFailover(const Clock& clock, const ClusterConfig& config, TopologyStore& store,
               CallStorage call_storage)
      : clock_(clock), config_(config), store_(store), call_storage_(std::move(call_storage)) {}

  /// Takes the next step. Call it at every poll, after `instances` have been polled. If
  /// `may_promote` is false, it only follows a promotion by another host.
  void Poll(const std::vector<Instance*>& instances, bool may_promote);

 private:
  /// Returns true if the host of `writer` has not replied for `writer_silence_ms`.
  bool IsHostSilent(const Instance& writer);
  /// Puts a provisional record into effect if an instance has become the writer of a newer epoch.
  /// Returns true if it did.
  bool FollowNewWriter(const std::vector<Instance*>& instances, const std::string& lost_host);
  /// Returns the reader of this host whose turn it is, or null.
  Instance* ChooseTarget(const std::vector<Instance*>& instances,
                         const std::string& lost_host) const;
  /// Repeats the inquiries that are due, and returns true if two AZs confirm the silence.
  bool StorageConfirmsSilence(Epoch epoch);
  void Promote(Instance& target);

  const Clock& clock_;
  const ClusterConfig& config_;
  TopologyStore& store_;
  const CallStorage call_storage_;

  uint64_t polled_ms_ = 0;
  uint64_t writer_seen_ms_ = 0;  // Instance::seen_ms() of the writer at the last poll.
  /// The time since then, without the periods in which this process did not run.
  uint64_t host_silent_ms_ = 0;

  Epoch working_epoch_;  // The epoch in which the writer's last report showed it in that role.

  /// The inquiry at the storage daemon of one AZ, which is repeated while the host is silent.
  struct Inquiry {
    Call call;
    uint64_t sent_ms = 0;
    Epoch silent_epoch;  // The epoch whose silence the last reply confirmed, or 0.
  };
  std::array<Inquiry, 3> inquiries_;

  Epoch replaced_epoch_;  // The last epoch whose writer this host has tried to replace.
  Call promotion_;
};

}  // namespace sixfold::control
