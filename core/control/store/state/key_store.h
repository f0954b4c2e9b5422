// KeyStore is a small, ordered key-value store: an LMDB environment with one unnamed table. Keys
// and values are byte strings. Every write is durable when the call returns. LMDB errors are
// returned as Internal.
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
  /// Opens the store, creating the directory and the environment if they are missing. `what` names
  /// the store in error messages. The store cannot grow beyond `max_bytes`.
  static StatusOr<std::unique_ptr<KeyStore>> Open(const std::string& directory,
                                                  std::string_view what, size_t max_bytes);
  ~KeyStore();
  KeyStore(const KeyStore&) = delete;

  /// Returns the value of `key`, or nullopt if there is none.
  StatusOr<std::optional<std::string>> Get(std::string_view key) const;
  /// Calls `visit` for each entry in key order, starting at the first key that is not less than
  /// `from`, until it returns false. The views are valid only during that call of `visit`.
  Status Scan(std::string_view from,
              const std::function<bool(std::string_view key, std::string_view value)>& visit) const;
  /// A list of keys with their new values. A key without a value is deleted.
  using Changes = std::vector<std::pair<std::string, std::optional<std::string>>>;
  /// Applies the changes atomically.
  Status Write(const Changes& changes);

 private:
  KeyStore(MDB_env* environment, std::string_view what) : environment_(environment), what_(what) {}
  Status Failure(int error, std::string_view attempted) const;

  MDB_env* environment_;
  const std::string what_;
};

}  // namespace sixfold::control
