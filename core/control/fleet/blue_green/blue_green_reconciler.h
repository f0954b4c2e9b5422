// BlueGreenReconciler brings the two clusters of a blue/green deployment into the state of its
// record, and carries out a switchover (docs/internals/blue-green.md). Every host runs one for each
// record, so the loss of a host interrupts nothing.
//
// Invariants
// 1. Production's volume decides a switchover that was requested in term T: it stores the first
//    roles of term T + 1 that it accepts. The record only follows that decision.
// 2. The standby is offered the role of production only in the form that production has stored.
// 3. Every command and every change of the record names its term, so those of an outdated or
//    concurrent reconciler have no effect.
//
// All methods run on the loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/task_loop.h"
#include "core/control/host/supervisor/lifetime.h"
#include "core/control/store/resources/blue_green_record.h"

namespace sixfold::control {

using messages::BlueGreenSideStatus;

/// Gives the reconcilers access to the clusters. sixfoldd and the simulator implement it.
class BlueGreenClusters {
 public:
  using Warnings = std::vector<std::string>;

  virtual ~BlueGreenClusters() = default;
  /// Returns true unless the cluster has not been created yet or is being deleted.
  virtual bool Exists(const BlueGreenMember& member) const = 0;
  /// Sends a command to the cluster's writer.
  virtual void Send(const BlueGreenMember& member, const messages::BlueGreenCommand& command,
                    ResultCallback<BlueGreenSideStatus> done) = 0;
  /// Adds the changes that give the record's standby the addresses of its production cluster.
  virtual StatusOr<Warnings> MoveEndpoints(const BlueGreenRecord& record,
                                           StoreTransaction& transaction) = 0;
  /// Runs `done` when the hosts that answer have applied those changes.
  virtual void AwaitEndpoints(const BlueGreenRecord& record,
                              std::function<void(const Warnings& warnings)> done) = 0;
  /// Sends the command to all instances of a cluster, and waits briefly for their answers.
  virtual void Disconnect(const BlueGreenMember& member,
                          const messages::DisconnectClientsCommand& command,
                          std::function<void()> done) = 0;
  /// Reports that the standby has stopped replicating.
  virtual void ReportStoppedReplication(const BlueGreenRecord& record,
                                        const std::string& error) = 0;
};

class BlueGreenReconciler {
 public:
  struct Dependencies {
    TaskLoop& loop;
    const Clock& clock;
    const BlueGreenCatalog& catalog;
    BlueGreenClusters& clusters;
  };

  /// The dependencies must outlive the object.
  BlueGreenReconciler(const Dependencies& dependencies, std::string id);

  /// Starts the next round as soon as possible, because the record has changed.
  void Wake();

  /// Returns a cluster's latest reply, or the reason why there is no recent one.
  StatusOr<BlueGreenSideStatus> StatusOf(const BlueGreenMember& member) const;
  /// Returns what a switchover or a deletion is waiting for, or an empty string.
  const std::string& obstacle() const { return obstacle_; }

 private:
  using Reply = StatusOr<BlueGreenSideStatus>;
  using Next = std::function<void(const Reply& reply)>;

  /// Holds how far this host has got with a switchover. A new host starts from the beginning.
  struct Attempt {
    uint64_t began_ms = 0;
    /// Production's GTIDs at `sampled_ms`. The time that the standby needs for them is its lag.
    std::optional<std::string> sampled_gtids = {};
    uint64_t sampled_ms = 0;
    bool prepares = false;  // The lag is small enough for a pause.
  };

  void BeginRound();
  void EndRound(uint64_t delay_ms);
  /// Shows an obstacle, and ends the round.
  void Wait(std::string_view obstacle);
  void Send(const BlueGreenMember& member, const messages::BlueGreenCommand& command, Next next);
  /// Changes the record unless another host has, and ends the round.
  void Advance(BlueGreenCatalog::Modify modify);

  void Follow();
  void Switch();
  void CatchUp(const BlueGreenSideStatus& production);
  void HandOver(const BlueGreenSideStatus& standby);
  void Abandon(const std::string& reason);
  /// Follows the decision that production has stored.
  void Conclude(const BlueGreenSideStatus& decided);
  void Move();
  bool DeletionAwaitsHosts() const;
  /// Waits until all hosts have moved the endpoints, and then disconnects the standby's clients.
  void AwaitOutdatedHosts();
  void Delete();
  /// Makes a cluster independent. `done` receives true if it is.
  void Release(const BlueGreenMember& member, const std::function<void(bool)>& done);

  const Dependencies parts_;
  const std::string id_;
  BlueGreenRecord record_;  // The record as it was at the start of the round.
  Attempt attempt_;
  std::map<std::string, std::pair<uint64_t, Reply>> replies_;  // By volume, with their times.
  std::string obstacle_;
  bool has_reported_stop_ = false;
  bool is_woken_ = false;
  std::optional<Lifetime> round_;  // Empty between rounds.
  TaskLoop::Timer timer_;
  TaskLoop::Timer disconnection_;
};

/// Keeps a reconciler for each record of the catalog.
class BlueGreenReconcilers {
 public:
  /// The arguments must outlive the object.
  BlueGreenReconcilers(TaskLoop& loop, const Clock& clock, StoreReplica& store,
                       BlueGreenClusters& clusters);

  const BlueGreenCatalog& catalog() const { return catalog_; }
  /// Returns the reconciler of a record of the catalog.
  const BlueGreenReconciler& Of(const BlueGreenRecord& record) const {
    return *reconcilers_.at(record.id);
  }

 private:
  void FollowCatalog();

  BlueGreenCatalog catalog_;
  const BlueGreenReconciler::Dependencies parts_;
  std::map<std::string, std::unique_ptr<BlueGreenReconciler>> reconcilers_;  // By ID.
};

}  // namespace sixfold::control
