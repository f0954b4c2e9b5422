// Forwards the administrator's API requests to an instance's control socket, on whichever host the
// instance runs. They need no MySQL connection and no worker thread there
// (core/server/admin/admin_commands.h).
//
// Each result is the instance's JSON reply with the key "instance" added. A refusal by the instance
// becomes a Status. An empty instance id means that there is no writer, and yields Unavailable. All
// methods run on the loop's thread.
#pragma once

#include <cstdint>
#include <string>

#include "core/control/host/supervisor/instance_list.h"

namespace sixfold::control {

class AdminRequests {
 public:
  /// Both arguments must outlive the requests.
  AdminRequests(const InstanceList& instances, OpenCalls& calls)
      : instances_(instances), calls_(calls) {}

  /// Lists one page of the sessions whose ids are greater than `after`.
  void ListSessions(const std::string& instance, uint64_t after, const Call::Done& answer) const;
  /// Ends a session, or only its statement. Reports NotFound if there is no such session.
  void KillSession(const std::string& instance, uint64_t session, bool query_only,
                   const Call::Done& answer) const;
  /// Sets the password of the master account. `password` must be valid UTF-8.
  void ResetMasterPassword(const std::string& writer, const std::string& password,
                           const Call::Done& answer) const;

 private:
  void Send(const std::string& id, const std::string& request, uint64_t timeout_ms,
            const Call::Done& answer) const;

  const InstanceList& instances_;
  OpenCalls& calls_;
};

}  // namespace sixfold::control
