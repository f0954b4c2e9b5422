// Implements plan::ModelEndpoints for a session, with the APIs of SageMaker, Bedrock and
// Comprehend.
#pragma once

#include "core/engine/plan/services/model_endpoints.h"

namespace sixfold::server {

class Session;

class SessionModels final : public plan::ModelEndpoints {
 public:
  explicit SessionModels(Session& session) : session_(session) {}

  std::vector<plan::ModelText> Predict(const plan::RemoteModel& model,
                                       std::span<const plan::ModelText> arguments) override;
  [[noreturn]] void RejectResult(const plan::RemoteModel& model, std::string_view result,
                                 std::string_view problem) override;

 private:
  Session& session_;
};

}  // namespace sixfold::server
