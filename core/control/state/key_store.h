// A small LMDB environment of one unnamed table: keys and values are bytes, keys in their order.
// What a call wrote is durable when it returns.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/status.h"

struct MDB_env;

namespace sixfold::control {

class KeyStore {
 public:
  /// Creates the directory and the environment where needed. `what` names it in errors.
  static StatusOr<std::unique_ptr<KeyStore>> Open(const std::string& directory,
                                                  std::string_view what, size_t most_bytes);
  ~KeyStore();
  KeyStore(const KeyStore&) = delete;

  StatusOr<std::optional<std::string>> Get(std::string_view key) const;
  /// From that key on, until `visit` says false. The views end with the call.
  Status Scan(std::string_view from,
              const std::function<bool(std::string_view key, std::string_view value)>& visit) const;
  /// All or nothing; an entry without a value is deleted.
  using Changes = std::vector<std::pair<std::string, std::optional<std::string>>>;
  Status Write(const Changes& changes);

 private:
  KeyStore(MDB_env* environment, std::string_view what) : environment_(environment), what_(what) {}
  Status Failure(int error, std::string_view attempted) const;

  MDB_env* environment_;
  const std::string what_;
};

}  // namespace sixfold::control
