// AccessKeys decides which access keys are valid, and publishes them to the instances and to
// sixfold-rds-api (core/cluster/topology/access_files.h). The keys apply to all clusters of the
// configuration file. The object belongs to the first cluster, whose ResourceStore holds:
//
//   access-key/<ID>        a key that was created through the API, with its secret
//   revoked-key/<digest>   a revoked key of the configuration file, by a digest of ID and secret
//
// A key of the file therefore stays revoked until it gets a new secret.
//
// Invariants
// 1. When a change is reported as done, it is durable and this host has published it.
// 2. A revocation takes effect even if the file cannot be written. The file is then removed if
// possible, so that the key stays invalid after the end of sixfoldd.
//
// All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/topology/access_files.h"
#include "core/cluster/topology/memory_file.h"
#include "core/control/host/supervisor/callbacks.h"

namespace sixfold::control {

class ResourceStore;

struct AccessKeyEntry {
  AccessKey key;
  bool from_file = false;
  bool revoked = false;    // Only a key of the configuration file is listed after its revocation.
  int64_t created_us = 0;  // 0 for a key of the configuration file.
};

class AccessKeys {
 public:
  static constexpr size_t kMaxCreatedKeys = 200;

  /// The references must outlive the object. Nothing is published before SetFileKeys().
  AccessKeys(EventLoop& loop, const Clock& clock, ResourceStore& store, std::string path);

  /// Takes the keys of the applied configuration file into account, and publishes the result.
  Status SetFileKeys(const std::optional<RdsApiConfig>& api);

  /// Returns Unavailable until the store has been read.
  StatusOr<std::vector<AccessKeyEntry>> List() const;
  /// Returns NotFound if there is no key with this ID.
  StatusOr<AccessKeyEntry> Find(const std::string& id) const;
  /// Creates a key with a random ID and secret.
  void Create(const std::string& role, const std::optional<std::vector<std::string>>& db_users,
              const ResultCallback<AccessKeyEntry>& done);
  void Revoke(const std::string& id, const StatusCallback& done);

 private:
  std::vector<AccessKey> ValidKeys() const;
  std::vector<AccessKey> KeysUntilStoreIsRead() const;
  Status Publish();
  /// Returns a callback that publishes a stored change before it reports the result to `done`.
  StatusCallback PublishThen(StatusCallback done);

  EventLoop& loop_;
  const Clock& clock_;
  ResourceStore& store_;
  const std::string path_;
  topology::LiveFile live_{path_};
  std::optional<RdsApiConfig> file_;  // Empty until SetFileKeys() has been called.
  std::optional<topology::ValidAccessKeys> published_;
  EventLoop::Watch retry_;
};

}  // namespace sixfold::control
