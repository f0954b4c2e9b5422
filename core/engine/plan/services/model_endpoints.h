// Defines ModelEndpoints, the interface through which statements obtain predictions from the
// machine learning services: SageMaker, Bedrock and Comprehend. core/server/services implements it
// for a session. Values cross the interface as text.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::plan {

enum class ModelKind : uint8_t { kSageMaker, kBedrock, kSentiment, kSentimentConfidence };

/// Describes the model behind a machine learning function.
struct RemoteModel {
  ModelKind kind = ModelKind::kSageMaker;
  std::string name;  // The SageMaker endpoint or the Bedrock model ID. Empty for Comprehend.
  /// The names of the function's parameters, of which there is at least one. For Comprehend, they
  /// are the text, the language code and optionally a smaller batch size.
  std::vector<std::string> parameters;
  uint32_t max_batch_rows = 1;  // The largest number of rows in one request.
  std::string content_type;     // The media type of a request to Bedrock.
  std::string accept;           // The media type that Bedrock is asked to return.
  int64_t timeout_ms = 0;       // The time limit of a request. 0 means `aws.timeout_ms`.
};

/// Holds an argument or a result: utf8mb4 text, the bytes of a binary string, or nullopt for NULL.
using ModelText = std::optional<std::string>;

class ModelEndpoints {
 public:
  virtual ~ModelEndpoints() = default;

  /// Returns one result for each row, in order. `arguments` holds the rows one after another, each
  /// with `model.parameters.size()` values. Sends as many requests as the limits of the model and
  /// its service require. Throws ER_SPECIFIC_ACCESS_DENIED_ERROR (1227) if the account lacks the
  /// service's role, and the error of the machine learning services (63950) if a request fails or
  /// its response is malformed.
  virtual std::vector<ModelText> Predict(const RemoteModel& model,
                                         std::span<const ModelText> arguments) = 0;

  /// Throws error 63950 with the message "the result '<result>' <problem>". The message quotes only
  /// the start of the result, and no credentials.
  [[noreturn]] virtual void RejectResult(const RemoteModel& model, std::string_view result,
                                         std::string_view problem) = 0;
};

}  // namespace sixfold::plan
