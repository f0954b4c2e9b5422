#include "cmd/sixfoldctl/command/change_request.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/outcome.h"

namespace sixfold::control {

std::string FormatChanges(const Json& response, bool check_only) {
  std::string text;
  const auto add = [&text](std::string_view before, const Json& line) {
    text += fmt::format("{}{}{}", text.empty() ? "" : "\n", before, line.get<std::string>());
  };
  for (const Json& line : response.at("changes")) add(check_only ? "would apply: " : "", line);
  for (const Json& line : response.at("pending"))
    add(check_only ? "would be pending: " : "pending: ", line);
  const bool has_changes = !text.empty();
  if (!has_changes) text = "no changes";
  for (const Json& line : response.value("warnings", Json::array())) add("warning: ", line);
  for (const Json& host : response.value("hosts", Json::array())) {
    const std::string detail = host.at("detail");
    text +=
        fmt::format("\n{}: revision {} {}{}", host.value("name", ""), response.value("revision", 0),
                    host.value("state", ""), detail.empty() ? "" : ": " + detail);
  }
  return check_only && has_changes ? text + "\nthis was only a check; nothing was changed" : text;
}

int ReportChanges(const Json& response, bool as_json, bool check_only) {
  ReportSuccess(as_json, response, FormatChanges(response, check_only));
  for (const Json& host : response.value("hosts", Json::array()))
    if (host.at("state") == "failed")
      return ReportFailure(fmt::format("the change is stored, but host {} has not applied it: {}",
                                       host.value("name", ""), host.value("detail", "")));
  return 0;
}

int PatchCluster(const Invocation& call, const Json& patch, const std::string& instance) {
  const Json body{{"config", instance.empty() ? patch : Json{{"instances", {{instance, patch}}}}}};
  auto response =
      RequestJson(call.owner, "PUT", "/v1/clusters/" + call.cluster.id, body, kChangeTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  response->erase("cluster");
  if (response->at("warnings").empty()) response->erase("warnings");
  return ReportChanges(*response, call.as_json);
}

}  // namespace sixfold::control
