// Instance connects PostgreSQL to the volume. A reader runs no PostgreSQL: it only keeps the volume
// open, and waits for its promotion. A promotion ends when PostgreSQL accepts connections. If it
// does not start, the instance remains a reader, so that its parameters can be corrected.
//
// OpenReader() must succeed first. After that, the class is thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/cluster/config/instance_resources.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/topology/instance_status.h"
#include "core/instance/volume_role.h"
#include "core/postgres/postmaster/postmaster.h"

namespace sixfold::postgres {

class Instance final : public instance::VolumeRole {
 public:
  /// `page` must outlive the object. `on_end` is that of Postmaster::Dependencies.
  Instance(const ClusterConfig& cluster, const InstanceConfig& self, Clock& clock,
           const Account& account, topology::InstanceStatusPage& page,
           std::function<void()> on_end);

  /// Also returns InvalidArgument if this host cannot run the volume's version of PostgreSQL.
  Status OpenReader() override;
  /// Returns null unless this instance is the writer.
  Postmaster* postmaster() const { return is_writer() ? postmaster_.get() : nullptr; }
  /// Returns the monotonic time in milliseconds until which no other writer can exist. Requires
  /// is_writer().
  uint64_t lease_end_ms() const;

  /// Returns InvalidArgument if PostgreSQL would not accept the parameters. Blocks.
  Status CheckParameters(const TextMap& parameters) const;
  /// Sets the parameters and the size for the next start of PostgreSQL.
  void Configure(const messages::ConfigureCommand& command);
  /// Returns the names of the changes that the running PostgreSQL lacks.
  std::vector<std::string> PendingChanges() const;
  /// Maps the name of each configured parameter to "cluster" or "instance".
  TextMap ParameterSources() const;

  /// Makes a running PostgreSQL use the cluster's current certificate. Blocks on the disk.
  Status FollowCertificate();
  /// Removes the temporary files. PostgreSQL must have ended.
  void RemoveWorkDirectory() { directory_.Remove(); }

 private:
  Status AwaitApplied(Lsn lsn) override;
  Status BeginWriting() override;
  /// Returns the installation for the volume's version, or else for the requested one.
  StatusOr<Installation> FindInstallation() const;
  TextMap MergedParameters() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const Account account_;
  topology::InstanceStatusPage& page_;
  const std::function<void()> on_end_;
  WorkDirectory directory_;
  mutable Mutex mutex_;
  TextMap cluster_parameters_ ABSL_GUARDED_BY(mutex_);
  TextMap own_parameters_ ABSL_GUARDED_BY(mutex_);
  InstanceResources resources_ ABSL_GUARDED_BY(mutex_);
  InstanceResources started_resources_ ABSL_GUARDED_BY(mutex_);
  std::unique_ptr<Postmaster> postmaster_;  // It does not change once is_writer() is true.
};

}  // namespace sixfold::postgres
