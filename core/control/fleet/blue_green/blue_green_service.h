// BlueGreenService offers the operations on blue/green deployments that every API shares. It checks
// a request and stores it in the deployment's record, where the reconcilers of all hosts find it.
// The operation that it returns reports the progress (blue_green_tasks.h).
//
// A deployment is named by its name or its ID. All methods run on the event loop's thread.
#pragma once

#include <map>
#include <string>

#include "core/control/fleet/blue_green/member_clusters.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

namespace sixfold::control {

struct CreateBlueGreenRequest {
  std::string name;
  std::string source;    // The blue cluster. Default: SpecCatalog::default_id().
  std::string green_id;  // Default: the ID of the source, "-green-" and six random letters.
  ClusterPatch config = ClusterPatch::object();  // The differences of the green cluster.
  std::map<std::string, std::string> tags = {};
};

struct SwitchoverRequest {
  static constexpr uint64_t kDefaultTimeoutS = 300;

  std::string name;
  bool to_green = true;
  uint64_t timeout_s = kDefaultTimeoutS;
  /// If false, the request is refused if schema differences might prevent switching back.
  bool allow_irreversible = false;
};

class BlueGreenService {
 public:
  using Json = nlohmann::ordered_json;
  using Started = ClusterLifecycle::Started;

  /// Registers the kinds of operation. The arguments must outlive the object.
  BlueGreenService(ClusterLifecycle& lifecycle, Operations& operations);

  void Create(const CreateBlueGreenRequest& request, const Started& done);
  void SwitchOver(const SwitchoverRequest& request, const Started& done);
  /// Makes both clusters independent and writable, or deletes the green one if `delete_green`.
  void Delete(const std::string& name, bool delete_green, const Started& done);

  /// Returns a JSON array of the objects `BlueGreenDeployment` of docs/openapi.yaml.
  void List(const ResultCallback<Json>& done);
  /// Returns one such object, with the comparison of the schemas.
  void Describe(const std::string& name, const ResultCallback<Json>& done);
  /// Returns the metrics of all deployments in Prometheus's text format.
  std::string Metrics() const;

  // The remaining functions are for the tasks.
  ClusterLifecycle& lifecycle() { return lifecycle_; }
  Operations& operations() { return operations_; }
  MemberClusters& members() { return members_; }
  const BlueGreenReconcilers& reconcilers() const { return reconcilers_; }
  Json Summarize(const BlueGreenRecord& record) const;

 private:
  /// Runs `next` with the newest record of a deployment, or with the reason why there is none.
  void WithRecord(const std::string& name, ResultCallback<BlueGreenRecord> next);
  /// Returns the record of a new deployment without its term. Completes `request`.
  StatusOr<BlueGreenRecord> Plan(CreateBlueGreenRequest& request) const;
  Status CheckCanSwitch(const BlueGreenRecord& record, const SwitchoverRequest& request) const;
  Status CheckCanDelete(const BlueGreenRecord& record, bool delete_green) const;
  Status CheckIsNoMember(const std::string& cluster) const;
  /// Stores a change, and then starts an operation for the record.
  void Submit(StoreReplica::Change change, const std::string& kind, const BlueGreenRecord& record,
              Json parameters, const Started& done);

  ClusterLifecycle& lifecycle_;
  RuntimeClusters& clusters_ = lifecycle_.clusters();
  Operations& operations_;
  MemberClusters members_{clusters_};
  BlueGreenReconcilers reconcilers_;
  const BlueGreenCatalog& catalog_ = reconcilers_.catalog();
};

}  // namespace sixfold::control
