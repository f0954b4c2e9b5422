// WorkDirectory owns <data_dir>/tmp/postgres-<instance>. It holds the configuration files that
// PostgreSQL reads, and the contents of its temporary files. Nothing in it outlives the process.
//
// The methods block on the disk, and may be called by one thread at a time.
#pragma once

#include <string>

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

  /// Writes the files of settings.h other than those for TLS.
  Status WriteSettings(uint64_t memory_bytes, uint64_t max_connections);
  /// Copies the cluster's server key and certificate. Returns true if they have changed.
  StatusOr<bool> CopyCertificate();

  const std::string& path() const { return path_; }
  std::string LocalFilesDirectory() const { return path_ + "/files"; }

 private:
  Status WriteConfigFile(const char* name, const std::string& text);
  Status GiveToAccount(const std::string& path) const;

  const std::string path_;
  const std::string tls_directory_;
  const Account account_;
  std::string copied_certificate_;
};

}  // namespace sixfold::postgres
