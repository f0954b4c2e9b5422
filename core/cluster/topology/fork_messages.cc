#include "core/cluster/topology/fork_messages.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::topology {
namespace {

constexpr std::array<std::string_view, 4> kForkStepNames = {"prepare", "locate", "seed", "abort"};

nlohmann::json ForkPointJson(const ForkPoint& point) {
  return {{"lsn", point.lsn.value()}, {"epoch", point.epoch.value()}, {"time_us", point.time_us}};
}

ForkPoint ForkPointFrom(const nlohmann::json& json) {
  return {Lsn(json.at("lsn").get<uint64_t>()), Epoch(json.at("epoch").get<uint64_t>()),
          json.at("time_us").get<int64_t>()};
}

}  // namespace

std::string EncodeForkRequest(const ForkRequest& request) {
  return FormatJsonLossy(nlohmann::json{{"cmd", "fork"},
                                        {"step", kForkStepNames[static_cast<size_t>(request.step)]},
                                        {"attempt", request.attempt},
                                        {"cluster", request.target.cluster_id},
                                        {"volume_id", request.target.volume.ToString()},
                                        {"point", ForkPointJson(request.point)}});
}

StatusOr<ForkRequest> ParseForkRequest(std::string_view text) try {
  const auto json = ParseJsonText(text);
  const auto step = std::ranges::find(kForkStepNames, json.at("step").get<std::string>());
  if (step == kForkStepNames.end())
    return InvalidArgument("fork: the step must be prepare, locate, seed or abort");
  const auto volume = Uuid::Parse(json.at("volume_id").get<std::string>());
  if (!volume.has_value()) return InvalidArgument("fork: volume_id is not a UUID");
  const auto cluster = json.at("cluster").get<std::string>();
  if (cluster.empty() || cluster.find_first_of("/.") != std::string::npos)
    return InvalidArgument("fork: \"{}\" is not a cluster ID", cluster);
  return ForkRequest{.step = static_cast<ForkStep>(step - kForkStepNames.begin()),
                     .attempt = json.at("attempt").get<uint64_t>(),
                     .target = {cluster, *volume},
                     .point = ForkPointFrom(json.at("point"))};
} catch (const nlohmann::json::exception& error) {
  return InvalidArgument("fork: malformed request: {}", error.what());
}

std::string EncodeForkReply(const StatusOr<ForkReply>& reply) {
  if (!reply.ok()) {
    return FormatJsonLossy(nlohmann::json{{"error", MessageOf(reply.status())},
                                          {"code", static_cast<int>(reply.status().code())}});
  }
  return FormatJsonLossy(nlohmann::json{{"point", ForkPointJson(reply->point)},
                                        {"copies", reply->copies},
                                        {"warning", reply->warning},
                                        {"owners", reply->owners}});
}

StatusOr<ForkReply> ParseForkReply(std::string_view text) try {
  const auto json = ParseJsonText(text);
  if (json.contains("error")) {
    // A daemon of an older release refuses the command without a code.
    const int code = json.value("code", 0);
    return Status(code == 0 ? StatusCode::kFailedPrecondition : static_cast<StatusCode>(code),
                  json.at("error").get<std::string>());
  }
  return ForkReply{ForkPointFrom(json.at("point")), json.at("copies").get<uint64_t>(),
                   json.at("warning").get<std::string>(),
                   json.value("owners", std::vector<std::string>())};
} catch (const nlohmann::json::exception& error) {
  return Internal("malformed reply to the command fork: {}", error.what());
}

}  // namespace sixfold::topology
