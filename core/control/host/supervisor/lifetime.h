// Lifetime lets an object pass callbacks to something that may outlive it, such as the store.
#pragma once

#include <memory>

namespace sixfold::control {

class Lifetime {
 public:
  Lifetime() = default;
  Lifetime(const Lifetime&) = delete;

  /// Returns a function that calls `callback` only while this object exists.
  template <typename Callback>
  auto Guard(Callback callback) const {
    return
        [alive = std::weak_ptr(alive_), callback = std::move(callback)](const auto&... arguments) {
          if (!alive.expired()) callback(arguments...);
        };
  }

 private:
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
};

}  // namespace sixfold::control
