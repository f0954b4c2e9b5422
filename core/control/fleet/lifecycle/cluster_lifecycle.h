// ClusterLifecycle offers the operations on clusters that every API shares, with their
// validation and error messages. A request that is refused has changed nothing. One that is
// accepted returns the record of a long operation of the deployment.
//
// On several hosts any host accepts the requests, which fail with Unavailable while etcd is. All
// methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/base/runtime/blocking_calls.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/store/operations/backup_jobs.h"

namespace sixfold::control {

inline constexpr char kEmptyOrigin[] = "empty";
inline constexpr char kDeleteClusterKind[] = "delete_cluster";

struct NewClusterRequest {
  std::string id;
  std::string source;  // The cluster to inherit from. Default: SpecCatalog::default_id().
  /// Default: `deletion_protection` of the first cluster.
  std::optional<bool> deletion_protection;
  bool inherit_all = true;                       // See ClusterOverrides.
  ClusterPatch config = ClusterPatch::object();  // The overrides.
  /// If true, a restored cluster does not inherit the additional storage nodes of its source.
  bool first_nodes_only = false;
  std::string volume = {};  // The UUID of the new volume. Default: a random one.

  // Restore() and StartClone() set the remaining members.
  std::string origin = kEmptyOrigin;
  JsonObject origin_parameters = {};
  std::string clone_group = {};
  NodeShares node_shares = {};
  std::function<Status(const ClusterConfig&)> check_space = {};  // It runs on another thread.
};

struct ModifyClusterRequest {
  std::string id;
  std::optional<bool> deletion_protection;
  ClusterPatch config = ClusterPatch::object();
  bool dry_run = false;  // If true, the change is only checked and described.
};

struct ModifiedCluster {
  nlohmann::ordered_json cluster;  // The result of SummarizeCluster().
  ChangeSummary changes;
};

/// Selects what to restore. Exactly one of the first three members must be set.
struct RestorePoint {
  std::optional<std::string> snapshot;
  std::optional<int64_t> time_us;
  bool latest = false;
  std::string url;            // Default: the backup location of the source.
  std::string backup_source;  // A cluster ID or volume ID in that location. Default: the source.
};

struct DeleteClusterRequest {
  std::string id;
  std::string final_snapshot;  // Required unless `skip_final_snapshot` is set.
  bool skip_final_snapshot = false;
};

/// Returns InvalidArgument unless `text` can name a cluster or a snapshot. `what` says which.
Status CheckIdentifier(std::string_view what, const std::string& text);

class ClusterLifecycle {
 public:
  using Started = ResultCallback<OperationRecord>;

  /// The references must outlive the object.
  ClusterLifecycle(RuntimeClusters& clusters, Operations& operations);

  /// Makes an origin available to Create(). Call it before the event loop runs.
  void AddOrigin(VolumeOrigin origin);
  /// Adds a function that can refuse the deletion or renaming of the cluster with the given ID.
  void AddDeletionCheck(std::function<Status(const std::string& id)> check) {
    deletion_checks_.push_back(std::move(check));
  }
  /// Returns AlreadyExists if another deployment or an operation uses a cluster ID.
  Status CheckIdIsFree(const std::string& id) const;

  RuntimeClusters& clusters() { return clusters_; }

  /// Returns a JSON array that describes all clusters, beginning with the first.
  void List(const ResultCallback<nlohmann::ordered_json>& done);
  /// Returns a JSON object that describes a cluster, or with kDefaultsId the defaults.
  void Describe(const std::string& id, const ResultCallback<nlohmann::ordered_json>& done);
  /// Creates a cluster. It is listed by the time that `done` runs.
  void Create(const NewClusterRequest& request, const Started& done);
  /// Creates a cluster from a backup, after checking the restore point and the disk space.
  void Restore(NewClusterRequest request, const RestorePoint& point, const Started& done);
  void Stop(const std::string& id, const Started& done);
  void Start(const std::string& id, const Started& done);
  /// Changes the ID of a cluster. A running cluster restarts, and keeps its addresses.
  void Rename(const std::string& id, const std::string& new_id, const Started& done);
  void Delete(const DeleteClusterRequest& request, const Started& done);
  /// Changes the configuration and the deletion protection of a cluster.
  void Modify(const ModifyClusterRequest& request, const ResultCallback<ModifiedCluster>& done);

 private:
  StatusOr<nlohmann::ordered_json> Summary(const std::string& id) const;
  /// Runs `done` with the reason why the request does not apply to the cluster, or with OK.
  void CheckCanModify(const ModifyClusterRequest& request, const StatusCallback& done);
  void SetDeletionProtection(const ModifyClusterRequest& request, const StatusCallback& done);
  /// Runs `next` with the newest record of a run-time cluster, or with the reason why there is
  /// none.
  void WithRecord(const std::string& id, ResultCallback<ClusterRecord> next);
  Status AddRenaming(const ClusterRecord& read, const std::string& new_id,
                     StoreTransaction& transaction) const;
  void Switch(const std::string& id, const std::string& kind, const Started& done);
  /// Returns the configuration that a new cluster would have on this host, if it can be created.
  StatusOr<ClusterConfig> CheckNewCluster(const NewClusterRequest& request) const;
  /// Checks the mounts of this host and the parameters for a new cluster.
  void CheckResources(const NewClusterRequest& request, const ClusterConfig& cluster,
                      const StatusCallback& done);
  StatusOr<OperationRecord> StartCreation(const NewClusterRequest& request);
  NodeShares ChooseNodesForRestore(const NewClusterRequest& request) const;
  void PlanRestore(const std::string& source, const BackupJobRequest& request, bool resumes_source,
                   const ResultCallback<JsonObject>& done);
  /// Checks that a deletion would remove no snapshot, and that its final snapshot can be taken.
  void CheckSnapshots(const DeleteClusterRequest& request, StatusCallback done);
  /// Runs a short job with the configuration of a cluster, which need not be running.
  void RunJob(const std::string& id, const BackupJobRequest& request,
              ResultCallback<JsonObject> done);
  Status RunDeletionChecks(const std::string& id) const;
  std::string SourceOf(const NewClusterRequest& request) const;

  RuntimeClusters& clusters_;
  Operations& operations_;
  ShortJobs short_jobs_;
  BlockingCalls mount_checks_{clusters_.loop()};
  std::vector<std::function<Status(const std::string& id)>> deletion_checks_;
};

}  // namespace sixfold::control
