#include "core/control/store/operations/operation_record.h"

#include <algorithm>

namespace sixfold::control {
namespace {

constexpr std::string_view kOperationStateNames[] = {"running", "cancelling", "succeeded", "failed",
                                                     "cancelled"};

StatusOr<OperationRecord> OperationFromJson(const nlohmann::ordered_json& json) {
  const auto state = std::ranges::find(kOperationStateNames, json.at("state").get<std::string>());
  if (state == std::end(kOperationStateNames)) return Corrupt("the operation's state is unknown");
  OperationRecord record;
  record.id = json.at("id");
  record.kind = json.at("kind");
  record.cluster = json.at("cluster");
  record.parameters = JsonObject::Of(json.at("parameters"));
  record.checkpoint = json.value("checkpoint", "");
  record.state = static_cast<OperationState>(state - std::begin(kOperationStateNames));
  record.progress = json.at("progress");
  record.started_us = json.at("started_us");
  record.finished_us = json.value("finished_us", int64_t{0});
  if (json.contains("result")) record.result = JsonObject::Of(json["result"]);
  if (json.contains("error"))
    record.error = Status(static_cast<StatusCode>(json["error"].at("code").get<int>()),
                          json["error"].at("message").get<std::string>());
  return record;
}

}  // namespace

std::string_view ToString(OperationState state) {
  return kOperationStateNames[static_cast<size_t>(state)];
}

void to_json(nlohmann::ordered_json& json, const OperationRecord& record) {
  json = JSON_MEMBERS(record, id, kind, cluster, progress, started_us);
  json["parameters"] = record.parameters;
  json["state"] = ToString(record.state);
  if (record.finished()) json["finished_us"] = record.finished_us;
  if (record.state == OperationState::kSucceeded) json["result"] = record.result;
  if (!record.error.ok())
    json["error"] = {{"code", record.error.raw_code()}, {"message", MessageOf(record.error)}};
}

std::string EncodeOperation(const OperationRecord& record, bool with_checkpoint) {
  nlohmann::ordered_json json = record;
  if (with_checkpoint) json["checkpoint"] = record.checkpoint;
  return FormatJsonLossy(json);
}

StatusOr<OperationRecord> ParseOperation(std::string_view text) {
  try {
    return OperationFromJson(ParseJsonText<nlohmann::ordered_json>(text));
  } catch (const nlohmann::ordered_json::exception& error) {
    return Corrupt("the operation record is malformed: {}", error.what());
  }
}

}  // namespace sixfold::control
