// EtcdStore implements Store for several hosts with these keys (docs/internals/formats/store.md):
//
//   /sixfold-store/<deployment>/version
//   /sixfold-store/<deployment>/values/<key>
//
// Each request is one etcd transaction. All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/etcd_client.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/store.h"

namespace sixfold::control {

class EtcdStore final : public Store {
 public:
  /// `loop` must outlive the object. The deployment is named after `first`, its first cluster.
  EtcdStore(EventLoop& loop, const ClusterConfig& first)
      : prefix_("/sixfold-store/" + first.id + "/"), client_(loop, first) {}

  void Read(const std::string& known_version,
            ResultCallback<std::optional<StoreContents>> done) override;
  void Write(const StoreWrite& write, StatusCallback done) override;

 private:
  const std::string prefix_;
  EtcdClient client_;
};

}  // namespace sixfold::control
