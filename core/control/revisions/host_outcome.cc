#include "core/control/revisions/host_outcome.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {

std::string EncodeValidation(const Status& verdict) {
  return FormatJsonLossy(nlohmann::json{{"refusal", MessageOf(verdict)}});
}

Status CheckValidations(const HostReplies& replies, std::vector<std::string>* warnings) try {
  for (const auto& [host, reply] : replies) {
    if (!reply.ok()) {
      warnings->push_back(
          fmt::format("host {} has not validated the change: {}", host, MessageOf(reply.status())));
      continue;
    }
    const std::string refusal = ParseJsonText(*reply).at("refusal");
    if (!refusal.empty())
      return FailedPrecondition("host {} refuses the change: {}; nothing was changed", host,
                                refusal);
  }
  return OkStatus();
} catch (const nlohmann::json::exception& error) {
  return Internal("a host sent a malformed reply: {}", error.what());
}

std::string EncodeRevisionReport(const RevisionReport& report) {
  return FormatJsonLossy(nlohmann::json{{"revision", report.applied},
                                        {"revision_problem", report.problem},
                                        {"file_problem", report.file_problem}});
}

HostOutcome OutcomeOf(const std::string& host, uint64_t revision,
                      const StatusOr<std::string>& reply) try {
  using State = HostOutcome::State;
  if (IsUnknownCommand(reply.status()))
    return {host, State::kPending, "it applies the revision when it has been upgraded"};
  if (!reply.ok())
    return {host, State::kPending, "it does not answer, and applies the revision when it returns"};
  const auto json = ParseJsonText(*reply);
  const std::string problem = json.at("revision_problem");
  if (!problem.empty()) return {host, State::kFailed, problem};
  if (json.at("revision") < revision)
    return {host, State::kPending, "it cannot reach etcd, and applies the revision when it can"};
  return {host, State::kApplied, json.at("file_problem")};
} catch (const nlohmann::json::exception& error) {
  return {host, HostOutcome::State::kPending, fmt::format("malformed reply: {}", error.what())};
}

}  // namespace sixfold::control
