// GlobalService offers the operations on global clusters that every API shares, with their
// validation and error messages. A request changes the record; the members then follow it, also
// after a crash. The operation that a request returns only reports the progress.
//
// Any region accepts any request, except that a cluster is added in its own region. All methods run
// on the event loop's thread.
#pragma once

#include <string>

#include "core/control/fleet/global/record_edits.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

namespace sixfold::control {

class GlobalClusters;

struct AddMemberRequest {
  std::string global_cluster;
  NewClusterRequest cluster;  // Only the ID is used if the cluster exists.
  bool existing = false;
  bool replace_data = false;  // Confirms that an existing cluster loses its data as a secondary.
  TextMap annotations = {};
};

struct MemberRequest {
  std::string global_cluster;
  std::string cluster;  // It may be empty for a failover, which then chooses the best secondary.
  std::string region;   // It may be empty if no other member has this cluster ID.
};

class GlobalService {
 public:
  using Started = ResultCallback<OperationRecord>;
  /// Receives the object `GlobalCluster` of docs/openapi.yaml.
  using Described = ResultCallback<nlohmann::ordered_json>;

  /// Registers the kinds of operations. The arguments must outlive the object.
  GlobalService(GlobalClusters& global, ClusterLifecycle& lifecycle, Operations& operations);

  GlobalClusters& clusters() const { return global_; }
  StatusOr<nlohmann::ordered_json> Describe(const std::string& id) const;

  /// Creates a global cluster, whose ID is required. The cluster `source` of this region becomes
  /// its primary, unless `source` is empty.
  void Create(const GlobalClusterChanges& settings, const std::string& source,
              const Described& done);
  void Modify(const std::string& id, const GlobalClusterChanges& changes, const Described& done);
  /// Deletes a global cluster that has no members.
  void Delete(const std::string& id, const StatusCallback& done);

  /// Adds a cluster of this region: as the primary if there are no members, and else as a
  /// secondary.
  void AddMember(const AddMemberRequest& request, const Started& done);
  /// Makes a member a standalone, writable cluster. The primary must be the last one. With `force`,
  /// the member is removed at once, and is promoted whenever its region learns of that.
  void Detach(const MemberRequest& request, bool force, const Started& done);
  /// Makes a secondary the primary. A switchover exchanges the roles without losing a commit. A
  /// failover needs no primary, and loses the commits that the secondary has not received.
  void ChangePrimary(const MemberRequest& request, PrimaryChange change, const Started& done);

 private:
  /// Returns the member entry for a cluster of this region that can join a global cluster.
  StatusOr<GlobalMember> NewMember(const std::string& cluster) const;
  /// Returns FailedPrecondition if an existing cluster is not running, or must keep its data.
  Status CheckCanJoin(const std::string& cluster, bool loses_data) const;
  /// Returns FailedPrecondition if it is known that the primary cannot seed a secondary now.
  Status CheckPrimaryCanSeed(const GlobalRecord& record) const;
  void RecordMember(const std::string& uuid, const AddMemberRequest& request, const Started& done);
  /// Records the switchover or failover that this or another region has asked for.
  void RecordPrimaryChange(const std::string& request, const StatusCallback& done);
  /// Returns a callback that stores the address of an endpoint and then describes the result.
  StatusCallback ThenSetEndpoint(const std::string& uuid, const std::string& address,
                                 const Described& done);
  /// Returns a callback that starts an operation.
  StatusCallback ThenFollow(const std::string& kind, const std::string& uuid,
                            const std::string& key, const Started& done);
  Status CheckIsNoMember(const std::string& cluster) const;

  GlobalClusters& global_;
  ClusterLifecycle& lifecycle_;
  Operations& operations_;
};

}  // namespace sixfold::control
