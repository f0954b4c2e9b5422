// LocalMember brings one cluster of this region into the role that the record of its global cluster
// gives it. It configures the replicator and the election, carries out the steps of member_step.h,
// and reports the outcome. All methods run on the event loop's thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/control/fleet/global/global_catalog.h"
#include "core/control/fleet/global/member_reports.h"
#include "core/control/fleet/lifecycle/managed_cluster.h"

namespace sixfold::control {

/// Returns the socket on which a member's replicator serves its log.
std::string ReplicationSocket(const ClusterConfig& cluster);
/// Returns the listener through which it reaches the replicator of the member `key`.
std::string PeerSocket(const ClusterConfig& cluster, const std::string& key);

class LocalMember {
 public:
  /// The references must outlive the object.
  LocalMember(const Clock& clock, GlobalCatalog& catalog, const MemberReports& reports,
              std::string key)
      : clock_(clock), catalog_(catalog), reports_(reports), key_(std::move(key)) {}

  /// Takes the next step. While `record_is_current` is false, no writer is elected, because another
  /// region may have taken over.
  void Reconcile(const GlobalRecord& record, ManagedCluster& cluster, bool record_is_current);
  MemberReport Report(const GlobalRecord& record, ManagedCluster& cluster) const;

 private:
  Status Configure(const GlobalRecord& record, ManagedCluster& cluster);
  Status TakeStep(const GlobalRecord& record, ManagedCluster& cluster);
  /// Returns true once a command may be sent: the writer has stopped, and a member that is being
  /// detached has caught up. Neither is awaited for more than a few seconds.
  bool IsReadyForCommand(const GlobalRecord& record, ManagedCluster& cluster);
  /// Returns true for the first seconds of a failover to this member, while the old primary reports
  /// and has not yet given up its role. Otherwise both would accept writes for a moment.
  bool AwaitsFencing(const GlobalRecord& record) const;
  void Confirm(const GlobalRecord& record, ManagedCluster& cluster);
  void AbandonSwitchover(const GlobalRecord& record, ManagedCluster& cluster);
  Status SaveDivergent(const GlobalRecord& record, ManagedCluster& cluster);
  Status Leave(const GlobalRecord& record, ManagedCluster& cluster);
  void AdvanceStage(const GlobalRecord& record, MemberStage stage);
  std::string StateOf(const GlobalRecord& record, ManagedCluster& cluster) const;
  std::string ProblemOf(const GlobalRecord& record, ManagedCluster& cluster) const;

  const Clock& clock_;
  GlobalCatalog& catalog_;
  const MemberReports& reports_;
  const std::string key_;
  std::shared_ptr<const void> pause_hold_;   // A member does not pause.
  Status failure_;                           // The outcome of the last step.
  std::optional<int64_t> waiting_since_us_;  // Set while IsReadyForCommand() delays a command.
  int64_t last_contact_us_ = 0;              // When the member last heard from a primary.
  bool left_ = false;
};

}  // namespace sixfold::control
