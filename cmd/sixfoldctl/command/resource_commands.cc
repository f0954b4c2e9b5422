#include "cmd/sixfoldctl/command/resource_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/outcome.h"
#include "core/base/input/spelling.h"

namespace sixfold::control {

int ShowResource(const ResourceKind& kind, const Json& list, const std::string& name,
                 bool as_json) {
  std::vector<std::string> names;
  for (const Json& resource : list) {
    if (names.emplace_back(Cell(resource, kind.key)) != name) continue;
    as_json ? PrintJson(resource) : PrintFields(resource);
    return 0;
  }
  return ReportFailure(
      fmt::format("{0} {1} does not exist; `sixfoldctl {0} list` shows those that do{2}", kind.noun,
                  name, DidYouMean(ClosestName(name, names))));
}

std::string SuggestResource(const ClusterConfig& cluster, const ResourceKind& kind,
                            const std::string& typed) {
  constexpr uint64_t kTimeoutMs = 3'000;
  if (typed.empty()) return "";
  const auto response = RequestJson(cluster, "GET", kind.path, nullptr, kTimeoutMs);
  if (!response.ok()) return "";
  std::vector<std::string> names;
  for (const Json& resource : response->value(Json::json_pointer(kind.member), Json::array()))
    names.push_back(Cell(resource, kind.key));
  const std::string closest = ClosestName(typed, names);
  return closest == typed ? "" : DidYouMean(closest);
}

ResourceCommands::ResourceCommands(CLI::App& parent, ResourceKind kind)
    : kind_(std::move(kind)),
      list_(kind_.columns.empty()
                ? nullptr
                : parent.add_subcommand(
                      "list", "List the " + kind_.member.substr(kind_.member.rfind('/') + 1))),
      show_(parent.add_subcommand("show", fmt::format("Show the details of one {}", kind_.noun))) {
  show_
      ->add_option(kind_.key, name_,
                   fmt::format("The {}, as shown by `{} list`", kind_.noun, kind_.noun))
      ->required();
}

int ResourceCommands::RunIn(const ClusterConfig& cluster, bool as_json) const {
  const auto response = RequestJson(cluster, "GET", kind_.path);
  if (!response.ok()) return ReportFailure(response.status());
  const Json list = response->value(Json::json_pointer(kind_.member), Json::array());
  if (show_->parsed()) return ShowResource(kind_, list, name_, as_json);
  if (as_json)
    return ReportSuccess(
        as_json, Json{{"ok", true}, {kind_.member.substr(kind_.member.rfind('/') + 1), list}}, "");
  PrintList(list, kind_.columns);
  return 0;
}

}  // namespace sixfold::control
