// Instance connects PostgreSQL to the volume. A reader runs it as a hot standby. A promotion
// replaces that by a primary, and ends when it accepts connections. If it does not start, the
// instance remains a reader, so that its parameters can be corrected.
//
// OpenReader() and then StartStandby() must be called first. After that, the class is thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/cluster/topology/instance_status.h"
#include "core/instance/volume_role.h"
#include "core/postgres/postmaster/configuration.h"
#include "core/postgres/roles/primary.h"
#include "core/postgres/roles/standby_runner.h"

namespace sixfold::postgres {

class Instance final : public instance::VolumeRole {
 public:
  /// `page` must outlive the object. `on_end` is that of Primary::Dependencies.
  Instance(const ClusterConfig& cluster, const InstanceConfig& self, Clock& clock,
           const Account& account, topology::InstanceStatusPage& page,
           std::function<void()> on_end);

  /// Also returns InvalidArgument if this host cannot run the volume's version of PostgreSQL.
  Status OpenReader() override;
  /// The arguments are those of Standby::Dependencies and StandbyRunner.
  void StartStandby(uint16_t replication_port, int64_t delay_us);

  /// Returns null unless this instance is the writer.
  Primary* primary() const { return is_writer() ? primary_.get() : nullptr; }
  StandbyRunner& standby() const { return *standby_; }
  const StandbyStatus& standby_status() const { return standby_status_; }
  uint64_t memory_bytes() const { return page_.memory_bytes; }
  /// Returns true if PostgreSQL accepts connections.
  bool is_serving() const { return is_writer() || standby_status_.is_serving; }
  /// Includes the lag of the standby.
  uint64_t LagMicros() const override;
  /// Returns the monotonic time in milliseconds until which no other writer can exist. Requires
  /// is_writer().
  uint64_t lease_end_ms() const;

  /// Returns the channel from which each postmaster of this instance takes its clients.
  const ClientChannel& channel() const { return *channel_; }
  /// Blocks. Returns Unavailable unless is_serving().
  StatusOr<AdminSession> OpenSession(uint64_t timeout_ms) const;

  const Configuration& configuration() const { return *configuration_; }
  /// Applies the dynamic parameters, and keeps the rest for the next start of PostgreSQL. Blocks.
  Status Configure(const messages::ConfigureCommand& command);
  /// Makes a running PostgreSQL use the cluster's current certificate and files. Call it
  /// periodically. Blocks on the disk.
  Status FollowCertificate();
  /// Writes the file from which aurora_replica_status() reads. Blocks on the disk.
  Status PublishInstances();
  /// Removes the temporary files. PostgreSQL must have ended.
  void RemoveWorkDirectory() { directory_.Remove(); }

 private:
  Status AwaitApplied(Lsn lsn) override;
  Status BeginWriting() override;
  Status StartPrimary();
  /// Returns the installation for the volume's version, or else for the requested one.
  StatusOr<Installation> FindInstallation() const;
  StatusOr<Launch> PrepareLaunch();
  void ReloadIfNeeded();

  const Account account_;
  topology::InstanceStatusPage& page_;
  const std::function<void()> on_end_;
  WorkDirectory directory_;
  std::optional<ClientChannel> channel_;
  std::optional<Configuration> configuration_;
  std::atomic<bool> has_failed_to_start_ = false;
  std::atomic<bool> needs_reload_ = false;
  StandbyStatus standby_status_;
  std::unique_ptr<StandbyRunner> standby_;
  std::unique_ptr<Primary> primary_;  // It does not change once is_writer() is true.
};

}  // namespace sixfold::postgres
