// Keeps a master password in a private file until it can take effect, so that it appears in no
// record of an operation or a cluster. The functions block on the disk.
#pragma once

#include <optional>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/runtime_mounts.h"

namespace sixfold::control {

/// Returns InvalidArgument unless an instance would accept `password` for the master account.
Status CheckMasterPassword(const std::string& password);

class MasterPasswordFile {
 public:
  /// Returns the file with a new password that waits for the cluster to have a writer.
  static MasterPasswordFile PendingIn(const ClusterConfig& cluster) {
    // Only the subdirectories of data_dir are encrypted. Those of a run-time cluster may be locked
    // or not yet encrypted, and its configuration file is next to this one anyway.
    const bool is_runtime = cluster.data_dir.ends_with(RuntimeClusterSuffix(cluster.storage_id()));
    const bool encrypts = cluster.encryption.enabled() && !is_runtime;
    return MasterPasswordFile((encrypts ? cluster.ControlDir() : cluster.data_dir) +
                              "/pending_master_password");
  }
  /// Returns the file with the password of a run-time cluster that is being created.
  static MasterPasswordFile OfNewVolume(const ClusterConfig& owner, const std::string& volume) {
    return MasterPasswordFile(owner.ControlDir() + "/master_password." + volume);
  }
  /// Returns the file with the password with which the restore of a table logs in.
  static MasterPasswordFile OfTableRestore(const ClusterConfig& owner, const std::string& suffix) {
    return MasterPasswordFile(owner.ControlDir() + "/master_password.restore-" + suffix);
  }

  /// Returns the password, or nothing if the file does not exist.
  std::optional<std::string> Read() const;
  /// Stores the password durably.
  Status Write(const std::string& password) const;
  /// Removes the file durably. A missing file is not an error.
  Status Remove() const;

 private:
  explicit MasterPasswordFile(std::string path) : path_(std::move(path)) {}

  std::string path_;
};

}  // namespace sixfold::control
