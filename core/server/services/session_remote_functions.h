// Executes the calls of lambda_sync and lambda_async for one session.
//
// An immediate call is sent while the statement waits, and no rollback undoes it. A durable call is
// added to the session's transaction, and DurableCallSender sends it after the commit.
#pragma once

#include <string>
#include <string_view>

#include "core/engine/plan/services/remote_functions.h"

namespace sixfold::server {

class Session;

class SessionRemoteFunctions final : public plan::RemoteFunctions {
 public:
  explicit SessionRemoteFunctions(Session& session) : session_(session) {}

  std::string CallSync(std::string_view function, std::string_view payload) override;
  std::string CallAsync(std::string_view function, std::string_view payload) override;

 private:
  Session& session_;
};

}  // namespace sixfold::server
