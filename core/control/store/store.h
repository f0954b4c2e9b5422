// Store is the durable key-value store of a deployment: LMDB on one host, and etcd on several. Only
// StoreReplica uses it directly.
//
// The whole store has one version, an opaque string that each write compares and replaces. Writes
// are therefore serializable, and a host that polls an unchanged store transfers no values.
// Versions are never reused, so they remain meaningful if the store is restored to an earlier
// state.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/control/host/supervisor/callbacks.h"

namespace sixfold::control {

struct StoreContents {
  std::string version;  // It is empty until the first write.
  std::map<std::string, std::string> values;
};

struct StoreWrite {
  std::string expected_version;
  StoreContents changes;
  /// The cluster IDs to reserve against other deployments that use the same etcd, with the volumes.
  std::map<std::string, std::string> claimed_clusters = {};
  /// The clusters whose reservations and topology records are deleted from etcd.
  std::vector<std::string> released_clusters = {};
};

/// The caller makes one request at a time. A callback may run before its method returns.
class Store {
 public:
  virtual ~Store() = default;

  /// Reads all values. `done` may receive nothing instead if the version is `known_version`.
  virtual void Read(const std::string& known_version,
                    ResultCallback<std::optional<StoreContents>> done) = 0;

  /// Changes values atomically and durably. `done` receives Aborted if the version is not the
  /// expected one, and AlreadyExists if a claimed ID is taken. After Unavailable, the write may
  /// have taken effect, or may still do so.
  virtual void Write(const StoreWrite& write, StatusCallback done) = 0;
};

}  // namespace sixfold::control
