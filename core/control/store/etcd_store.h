// EtcdStore implements Store for several hosts with these keys (docs/internals/formats/store.md):
//
//   /sixfold-store/<deployment>/version
//   /sixfold-store/<deployment>/values/<key>
//
// Each request is one etcd transaction. All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/control/host/peers/etcd_client.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/store.h"

namespace sixfold::control {

class EtcdStore final : public Store {
 public:
  EtcdStore(std::unique_ptr<EtcdApi> client, const std::string& deployment)
      : prefix_("/sixfold-store/" + deployment + "/"), client_(std::move(client)) {}

  void Read(const std::string& known_version,
            ResultCallback<std::optional<StoreContents>> done) override;
  void Write(const StoreWrite& write, StatusCallback done) override;

 private:
  const std::string prefix_;
  const std::unique_ptr<EtcdApi> client_;
};

}  // namespace sixfold::control
