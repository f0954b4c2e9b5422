// Configuration holds the parameters and the size of an instance, and writes the configuration
// files of PostgreSQL from them. settings.h gives the order of precedence. Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/cluster/config/instance_resources.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/postgres/postmaster/parameter_catalog.h"
#include "core/postgres/postmaster/work_directory.h"

namespace sixfold::postgres {

class Configuration {
 public:
  /// Holds what stays the same while PostgreSQL runs.
  struct Run {
    InstanceResources resources;
    TextMap command_line;  // The parameters that are not in the file.
  };

  /// `cluster` and `directory` must outlive the object.
  Configuration(const ClusterConfig& cluster, const InstanceConfig& self, ParameterCatalog catalog,
                WorkDirectory& directory);

  const ParameterCatalog& catalog() const { return catalog_; }
  TextMap parameters() const;
  /// Maps the name of each parameter to "cluster" or "instance".
  TextMap Sources() const;
  /// Returns the names of the changes that need a restart of PostgreSQL.
  std::vector<std::string> PendingChanges() const;

  /// Writes the files for a new start of PostgreSQL. With `overrides_all`, the dynamic parameters
  /// are on the command line too, where they can correct a value of ALTER SYSTEM that prevents the
  /// start.
  StatusOr<Run> BeginRun(bool overrides_all);
  /// Takes new values, and writes the dynamic ones to the files. Returns true if a parameter has
  /// changed.
  StatusOr<bool> Update(const messages::ConfigureCommand& command);

 private:
  TextMap Merged() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Returns the parameters that are dynamic and absent from the command line, or the others.
  TextMap Select(bool in_file) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  Status WriteFiles() ABSL_LOCKS_EXCLUDED(mutex_);

  const ClusterConfig& cluster_;
  const ParameterCatalog catalog_;
  WorkDirectory& directory_;
  Mutex writing_;  // Orders the writes, so that no caller of another method waits for the disk.
  mutable Mutex mutex_;
  TextMap cluster_parameters_ ABSL_GUARDED_BY(mutex_);
  TextMap own_parameters_ ABSL_GUARDED_BY(mutex_);
  InstanceResources resources_ ABSL_GUARDED_BY(mutex_);
  std::optional<Run> run_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::postgres
