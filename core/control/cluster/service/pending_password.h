// PendingPassword holds a new master password until the cluster has a writer that can store it in
// the volume. It survives a restart of sixfoldd (store/state/master_password_file.h). A later
// password replaces an earlier one. All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/control/host/supervisor/callbacks.h"
#include "core/control/host/supervisor/instance_list.h"
#include "core/control/store/state/master_password_file.h"

namespace sixfold::control {

class Election;

/// Has the writer set the password of the master account. `password` must be valid UTF-8.
void SendMasterPassword(const InstanceList& instances, const std::string& writer,
                        const std::string& password, const Call::Done& answer);

class PendingPassword {
 public:
  /// The arguments must outlive the object.
  PendingPassword(const Clock& clock, const ClusterConfig& config, const InstanceList& instances,
                  const Election& election)
      : clock_(clock),
        election_(election),
        instances_(instances),
        file_(MasterPasswordFile::PendingIn(config)),
        password_(file_.Read()) {}

  bool pending() const { return password_.has_value(); }
  /// Returns true if a new password cannot be sent to a writer directly.
  bool must_wait() const { return pending() || instances_.size() == 0; }
  /// Records a new password and tries to apply it. `done` receives true if it is in effect, and
  /// false if it remains pending.
  void Set(const std::string& password, const ResultCallback<bool>& done);
  /// Tries to apply the pending password if there is a writer.
  void Poll();

 private:
  void Deliver(const ResultCallback<bool>& done);

  const Clock& clock_;
  const Election& election_;
  const InstanceList& instances_;
  const MasterPasswordFile file_;
  std::optional<std::string> password_;
  bool delivering_ = false;
  uint64_t next_attempt_ms_ = 0;
};

}  // namespace sixfold::control
