// Dispatcher turns one HTTP request into its response. It authenticates the caller, finds the
// action, checks the caller's role and the names of the parameters, and runs the action. The body
// is not parsed until the signature has been verified.
//
// Calls of actions that need more than the viewer role are recorded in the audit log, also if they
// are refused. The statements of the Data API are not; the instances have an audit log for those.
//
// The class is thread-safe.
#pragma once

#include <string>

#include "core/control/host/access/admin_audit_log.h"
#include "core/rds/server/request_signature.h"
#include "core/rds/server/wire_protocol.h"

namespace sixfold::rds {

class Dispatcher {
 public:
  /// `config` must have the section `rds_api`. `clock` must outlive the object.
  Dispatcher(Config config, ActionTable actions, KeySource keys, const Clock& clock);

  /// Returns the signer of a request. Throws AwsError. It does not block.
  Signer Authenticate(const control::ApiRequest& request) const;
  /// Executes an authenticated request. It may block, and does not throw.
  control::HttpResponse Execute(const control::ApiRequest& request, const Signer& signer);
  NamedLocks& locks() { return locks_; }

 private:
  const Action& FindAction(const ServiceInfo& service, const std::string& name) const;
  Json RunAction(const Action& action, const Parameters& parameters, const Signer& signer);

  const Config config_;
  const ActionTable actions_;
  const KeySource keys_;
  const Clock& clock_;
  const control::AdminAuditLog audit_;
  NamedLocks locks_;
};

}  // namespace sixfold::rds
