// ControlState is the durable state that sixfoldd needs after a restart or crash. It is a small
// LMDB environment in <data_dir>/control with these keys:
//
//   volume/id               the volume's UUID, chosen before any copy is formatted
//   volume/created          "1" once all three storage daemons have reported their initial
//                           copies or existing copies were adopted; after that, nothing is
//                           formatted again
//   port/<endpoint>         the port assigned for `listen` port 0; reused at the next start
//   process/<name>          "<boot id> <pid> <start time>" of a child process, written before
//                           its program runs
//   outdated/<name>         start time of a process that has outdated addresses of the AZs
//   state/file              device and inode of this environment, to distinguish it from a copy
//   settings/<instance>     start time of its process, if that runs with outdated settings
//   maintenance/<instance>  start (Unix time) of the last maintenance window that restarted it
//   class/<instance>        the size class with which the instance was started
//   store/...               the store, or this host's copy of it (store/lmdb_store.h)
//   file/applied            the text of the configuration file when this host last applied it
//   file/started            "1" once the cluster has come up with the file that a start applied
//   backup/settings         a checksum of the settings with which the backup process was started
//   backup/verification     the result of the last verification of the backup
//   pause                   present while the cluster is paused (pause_record.h)
//   operation/<id>          the record of a long operation (operation_record.h)
//
// Writes have the guarantees of KeyStore. Those that no administrator has requested do not wait for
// the disk.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/control/store/state/key_store.h"

namespace sixfold::control {

/// Identifies a process. The start time distinguishes it from a later process with the same pid.
struct ProcessIdentity {
  uint64_t pid = 0;
  uint64_t start_time = 0;
};

class ControlState {
 public:
  /// Opens the state, creating the directory and the environment if they are missing.
  static StatusOr<std::unique_ptr<ControlState>> Open(const std::string& directory);

  /// Returns the value of `key`, or nullopt if there is none.
  StatusOr<std::optional<std::string>> Get(std::string_view key) const { return store_->Get(key); }
  /// Stores a value durably.
  Status Put(std::string_view key, std::string_view value);
  /// Makes several changes atomically and durably.
  Status Write(const KeyStore::Changes& changes) { return store_->Write(changes); }
  /// Stores a value, or deletes the key, without waiting for the disk.
  void PutLater(std::string_view key, std::optional<std::string> value) {
    store_->WriteLater({{std::string(key), std::move(value)}}).IgnoreError();
  }
  /// Deletes a key durably. A missing key is not an error.
  Status Delete(std::string_view key);
  /// Returns the values whose keys start with `prefix`, by the rest of their keys.
  StatusOr<std::map<std::string, std::string>> List(std::string_view prefix) const;

  /// Records a child process with KeyStore::WriteLater(), so that the next sixfoldd can adopt it.
  Status RecordProcess(std::string_view name, const ProcessIdentity& identity,
                       std::function<void()> on_durable = nullptr);
  void ForgetProcess(std::string_view name);
  /// Returns the processes recorded since the host last booted, by name. They may have exited.
  StatusOr<std::map<std::string, ProcessIdentity>> Processes() const;

 private:
  explicit ControlState(std::unique_ptr<KeyStore> store) : store_(std::move(store)) {}

  std::unique_ptr<KeyStore> store_;
};

}  // namespace sixfold::control
