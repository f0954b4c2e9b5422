// EtcdCatalog implements ClusterCatalog for several hosts. The records are the value of the key
// /sixfold-clusters/<file-defined cluster>, which each host reads five times a second.
//
// A change reads the key and writes it in a transaction that requires the same revision. The same
// transaction claims /sixfold/<id>/volume for each new record, which fails if another cluster that
// uses this etcd has that ID, and deletes the keys under /sixfold/<id>/ of each removed record.
#pragma once

#include <optional>
#include <string>

#include "core/config/cluster_config.h"
#include "core/control/hosts/etcd_client.h"
#include "core/control/lifecycle/cluster_catalog.h"

namespace sixfold::control {

class EtcdCatalog final : public ClusterCatalog {
 public:
  /// `loop` must outlive the object. `owner` is the file-defined cluster.
  EtcdCatalog(EventLoop& loop, const ClusterConfig& owner);

 private:
  void Wake() override;
  void Read();
  Status OnRead(const std::string& response);
  void ApplyFirstChange();
  void OnWritten(const std::string& response, ClusterRecords written);
  void FailQueuedChanges(const Status& status);

  const std::string key_;
  EtcdClient client_;
  int64_t revision_ = 0;  // The key's last modification; 0 if it does not exist.
  /// The revision at which etcd refused the first queued change.
  std::optional<int64_t> refused_revision_;
  bool failing_ = false;  // After a failure, only the timer sends requests.
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
