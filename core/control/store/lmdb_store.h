// LmdbStore implements Store in the control state of this host, under the keys "store/version" and
// "store/values/...". It is the store of a single host, and each host's copy of a store in etcd.
// Its callbacks run before its methods return.
#pragma once

#include <optional>
#include <string>

#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/store.h"

namespace sixfold::control {

class LmdbStore final : public Store {
 public:
  /// `state` must outlive the object.
  explicit LmdbStore(ControlState& state) : state_(state) {}

  void Read(const std::string& known_version,
            ResultCallback<std::optional<StoreContents>> done) override;
  void Write(const StoreWrite& write, StatusCallback done) override;

 private:
  ControlState& state_;
};

}  // namespace sixfold::control
