// OperationRecord describes one long operation, such as a restore. It is stored in the control
// state and shown by the API, in both cases as the JSON object that docs/openapi.yaml describes.
//
// clang-format off
//   running ---> succeeded | failed
//      '-------> cancelling ---> cancelled | succeeded | failed
// clang-format on
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/cluster/messages/json_object.h"

namespace sixfold::control {

enum class OperationState { kRunning, kCancelling, kSucceeded, kFailed, kCancelled };
std::string_view ToString(OperationState state);
using sixfold::ToString;  // The declaration above would otherwise hide the other overloads.

struct OperationProgress {
  std::string phase;  // For example "loading rows".
  uint64_t done = 0;
  uint64_t total = 0;  // In the same unit as `done`; 0 if the amount of work is unknown.
};
JSON_STRUCT(OperationProgress) { JSON_OPTIONAL(phase, done, total); }

struct OperationRecord {
  std::string id;
  std::string kind;        // For example "restore".
  std::string cluster;     // The cluster that the operation creates or changes.
  JsonObject parameters;   // Viewers can read them, so they hold no secrets.
  std::string checkpoint;  // The task's own note of how far it got. The API omits it.
  OperationState state = OperationState::kRunning;
  OperationProgress progress;
  JsonObject result;        // Set if the operation has succeeded.
  Status error;             // Set if the operation has failed or was cancelled.
  int64_t started_us = 0;   // Unix time.
  int64_t finished_us = 0;  // Unix time, or 0.

  /// Returns the parameters, or a struct with its defaults if they are malformed.
  template <typename Struct>
  Struct ParametersAs() const {
    return parameters.As<Struct>("").value_or(Struct());
  }
  bool finished() const {
    return state != OperationState::kRunning && state != OperationState::kCancelling;
  }
};

/// Converts a record without its checkpoint, as the API shows it.
void to_json(nlohmann::ordered_json& json, const OperationRecord& record);
std::string EncodeOperation(const OperationRecord& record, bool with_checkpoint = false);
/// Parses the result of EncodeOperation(). Returns DataLoss if it is malformed.
StatusOr<OperationRecord> ParseOperation(std::string_view text);

}  // namespace sixfold::control
