// SessionServices creates and owns a session's interfaces to external services. Most sessions use
// none, so each is created on first use. Only the thread that runs the session may call it.
#pragma once

#include <memory>

#include "core/engine/plan/session_context.h"

namespace sixfold::server {

class Session;

class SessionServices {
 public:
  explicit SessionServices(Session& session);
  ~SessionServices();

  /// Returns the interface to S3.
  plan::ObjectStorage* object_storage();

  /// Returns the interface to Lambda and to function URLs.
  plan::RemoteFunctions* remote_functions();

  /// Returns the interface to SageMaker, Bedrock and Comprehend.
  plan::ModelEndpoints* model_endpoints();

 private:
  Session& session_;
  std::unique_ptr<plan::RemoteFunctions> functions_;
  std::unique_ptr<plan::ObjectStorage> object_storage_;
  std::unique_ptr<plan::ModelEndpoints> model_endpoints_;
};

}  // namespace sixfold::server
