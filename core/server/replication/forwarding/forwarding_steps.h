// Provides the steps around a forwarded statement that are the same on a reader and on a peer of a
// multi-master cluster.
#pragma once

#include <string>

#include "core/server/dispatch/statement_request.h"
#include "core/server/replication/forwarding/messages.h"

namespace sixfold::server {

class Session;
class SessionActivity;

/// Releases the session's read views and shows `state` in the process list while it exists.
class ForwardingWait {
 public:
  ForwardingWait(Session& session, std::string state, txn::WaitFor what = txn::WaitFor::kService);
  ~ForwardingWait();

 private:
  SessionActivity& activity_;
  std::string previous_state_;
};

/// Returns the text and the parameters of a client's statement. The result points into `request`.
forwarding::ForwardedStatement ForwardedForm(const StatementRequest& request);

/// Replaces the contents of `diagnostics` with the conditions that `completion` reports.
void ReplaceConditions(types::Diagnostics& diagnostics, const forwarding::Completion& completion);

}  // namespace sixfold::server
