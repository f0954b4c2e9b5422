// HostFile holds a configuration file as an input of one deployment. The entry of the deployment's
// first cluster has two parts. The host settings (kHostKeys) and the rest of the file, such as
// `rds_api`, apply only to this host. The other keys form a spec, which takes effect only by being
// merged into the store.
#pragma once

#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

inline constexpr const char* kHostKeys[] = {"data_dir",
                                            "log_dir",
                                            "tls",
                                            "etcd",
                                            "metrics",
                                            "console",
                                            "master_password",
                                            "master_password_file"};

inline constexpr char kGeneratedFileHeader[] =
    "# sixfoldd generates this file from the store, and overwrites any edits.\n";

/// Returns the spec of a cluster that `file` defines.
ClusterSpec SpecInFile(const Config& file, const std::string& id);

/// Parses a configuration as sixfoldd does: in its working directory, and without requiring the
/// password. `path` is used in messages.
StatusOr<Config> ParseConfigText(const std::string& text, const std::string& path);

class HostFile {
 public:
  /// `first` is a cluster of `file`, with this host selected.
  HostFile(const Config& file, ClusterConfig first);

  const std::string& path() const { return path_; }
  const std::string& text() const { return text_; }
  /// These two return the first cluster as the file defines it.
  const ClusterConfig& first() const { return first_; }
  const ClusterSpec& spec() const { return spec_; }

  /// Validates the spec of any cluster, and combines it with the host settings. Returns
  /// InvalidArgument, with the name of the key, if the result is invalid.
  StatusOr<DefinedCluster> Define(const std::string& id, StoredSpec stored) const;

  /// Returns a configuration file for this host that describes one cluster.
  SpecValue Export(const std::string& id, const StoredSpec& stored) const;

 private:
  bool IsFirst(const std::string& id, const StoredSpec& stored) const {
    return (stored.storage_id.empty() ? id : stored.storage_id) == first_.storage_id();
  }
  SpecValue EntryOf(const std::string& id, const StoredSpec& stored) const;

  std::string path_;
  std::string text_;
  SpecValue document_;
  ClusterConfig first_;
  ClusterSpec spec_;
};

}  // namespace sixfold::control
