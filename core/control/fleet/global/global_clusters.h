// GlobalClusters runs this region's part of all global clusters. A region is one deployment. The
// class polls a LocalMember for each member among its clusters, and keeps the gateway's routes and
// the peers up to date. GlobalService changes the records.
//
// Without records and peers it has no timer, thread or socket. All methods run on the event loop's
// thread.
#pragma once

#include <map>
#include <string>

#include "core/control/fleet/global/local_member.h"
#include "core/control/fleet/global/peer_regions.h"
#include "core/control/fleet/global/route_builder.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"

namespace sixfold::control {

class GlobalClusters {
 public:
  /// `clusters` must outlive the object. Nothing starts before the event loop's next round.
  explicit GlobalClusters(RuntimeClusters& clusters);

  /// Applies a change of the section `region`. Returns an error if the gateway cannot be opened.
  Status ApplyConfig();
  /// Stops changing the clusters, which are being stopped.
  void Stop();

  const std::string& region() const { return clusters_.owner().region.name; }
  /// Returns the volume of a cluster of this region. Returns NotFound if there is no such cluster,
  /// and Unavailable if that is not known yet.
  StatusOr<std::string> VolumeOf(const std::string& cluster) const;

  RuntimeClusters& clusters() const { return clusters_; }
  GlobalCatalog& catalog() { return catalog_; }
  const MemberReports& reports() const { return reports_; }
  PeerRegions& peers() { return peers_; }
  RouteBuilder& routes() { return routes_; }

 private:
  bool IsIdle() const;
  /// Polls in the loop's next round, and often for a while after that.
  void Hurry();
  void Schedule(uint64_t delay_us);
  void Poll();
  void PollRecord(const GlobalRecord& record);
  void PollMember(const GlobalRecord& record, const std::string& key);
  void ReconcileRunningMember(const GlobalRecord& record, const std::string& key,
                              ManagedCluster& cluster);
  /// Changes a member in the record, unless another change is being stored.
  void ChangeMember(const GlobalRecord& record, const std::string& key,
                    const std::function<void(GlobalMember&)>& change);
  void PollEndpoint(const GlobalRecord& record);

  RuntimeClusters& clusters_;
  GlobalCatalog catalog_;
  MemberReports reports_;
  PeerRegions peers_;
  RouteBuilder routes_;
  std::map<std::string, LocalMember> members_;  // By key.
  bool records_are_current_ = false;            // True once the peers have been asked for theirs.
  bool status_files_due_ = false;
  uint64_t next_status_files_ms_ = 0;
  uint64_t busy_until_ms_ = 0;
  bool stopped_ = false;
  EventLoop::Watch poll_;
};

}  // namespace sixfold::control
