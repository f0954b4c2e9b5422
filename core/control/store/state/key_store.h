// KeyStore is a small, ordered key-value store: an LMDB environment with one unnamed table. Keys
// and values are byte strings. LMDB errors are returned as Internal.
//
// All writes go through core/base/disk/disk_guard.h. LMDB's lock file is not used, because a thread
// that waits for the disk in a writable mapping blocks fork(). Reads use the snapshot of the last
// commit, which the next one leaves intact. A store must be open only once, and on one thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/disk/disk_guard.h"
#include "core/base/status.h"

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
  /// `from`, until it returns false. The views are valid only during that call of `visit`, which
  /// must not use the store.
  Status Scan(std::string_view from,
              const std::function<bool(std::string_view key, std::string_view value)>& visit) const;
  /// A list of keys with their new values. A key without a value is deleted.
  using Changes = std::vector<std::pair<std::string, std::optional<std::string>>>;
  /// Applies the changes atomically and durably. If it returns Unavailable because the disk hangs,
  /// they are undone afterwards, so they take effect only if the process ends before that.
  Status Write(const Changes& changes);

  /// Applies the changes atomically, without waiting for a guarded disk. If they cannot be made
  /// durable, the next call of this method or of Sync() tries again. Changes nothing and returns an
  /// error if too many changes have accumulated. `on_durable` may run on another thread, and does
  /// not run after a failure.
  Status WriteLater(const Changes& changes, std::function<void()> on_durable = nullptr);

  /// Waits until the changes of WriteLater() are durable.
  Status Sync();

  /// Returns Unavailable if the disk hangs. Call it before reading entries that may not be cached.
  Status CheckResponds() const { return CheckDiskResponds(directory_); }

 private:
  struct Environment;

  KeyStore(std::string directory, std::shared_ptr<Environment> environment)
      : directory_(std::move(directory)), environment_(std::move(environment)) {}

  const std::string directory_;
  std::shared_ptr<Environment> environment_;  // The queued writes share it.
};

}  // namespace sixfold::control
