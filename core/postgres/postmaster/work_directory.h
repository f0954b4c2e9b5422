// WorkDirectory owns <data_dir>/tmp/postgres-<instance>. It holds the configuration files that
// PostgreSQL reads, and the contents of its temporary files. Nothing in it outlives the process.
//
// The methods block on the disk. They are thread-safe.
#pragma once

#include <string>

#include "core/base/mutex.h"
#include "core/cluster/config/cluster_config.h"
#include "core/postgres/sandbox/account.h"

namespace sixfold::postgres {

class WorkDirectory {
 public:
  WorkDirectory(const ClusterConfig& cluster, const std::string& instance_id,
                const Account& account);
  ~WorkDirectory() { Remove(); }

  /// Creates the directory, in place of one that an earlier process has left.
  Status Create();
  void Remove();

  /// Replaces one of the files of settings.h atomically. It need not be durable, so a promotion
  /// does not wait for the disk.
  Status WriteConfigFile(const char* name, const std::string& text);
  /// Copies the cluster's server key and certificate. Returns true if they have changed.
  StatusOr<bool> CopyCertificate();

  const std::string& path() const { return path_; }
  std::string FilesDirectory() const { return path_ + "/files"; }

 private:
  Status Replace(const char* name, const std::string& text) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Status GiveToAccount(const std::string& path) const;

  const std::string path_;
  const std::string tls_directory_;
  const Account account_;
  Mutex mutex_;
  std::string copied_certificate_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::postgres
