// EtcdDocument implements StoredDocument for several hosts. The text is the value of the key
// /sixfold-<name>/<file-defined cluster>, which each host reads up to five times a second.
//
// A change reads the key and writes it in a transaction that requires the same revision. The same
// transaction creates /sixfold/<id>/volume for each claimed cluster, which fails if another cluster
// that uses this etcd has that ID, and deletes the keys of each released one.
#pragma once

#include <optional>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/hosts/etcd_client.h"
#include "core/control/resources/stored_document.h"

namespace sixfold::control {

class EtcdDocument final : public StoredDocument {
 public:
  /// `loop` must outlive the object. `owner` is the file-defined cluster.
  EtcdDocument(EventLoop& loop, const ClusterConfig& owner, Options options);

 private:
  void Wake() override;
  void Read();
  Status OnRead(const std::string& response);
  void ApplyFirstChange();
  void OnWritten(const std::string& response, const Write& written);
  void FailQueuedChanges(const Status& status);

  const Options options_;
  const std::string key_;
  EtcdClient client_;
  int64_t revision_ = 0;  // The key's last modification; 0 if it does not exist.
  /// The revision at which etcd refused the first queued change.
  std::optional<int64_t> refused_revision_;
  bool loaded_ = false;
  bool failing_ = false;  // After a failure, only the timer sends requests.
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
