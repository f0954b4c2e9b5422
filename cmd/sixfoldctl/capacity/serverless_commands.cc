#include "cmd/sixfoldctl/capacity/serverless_commands.h"

#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/change_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

std::string CapacityRangeText(const Json& response) {
  const Json range = response.value("serverless", Json());
  if (range.is_null()) return "no capacity range is configured";
  std::string text =
      fmt::format("{} to {} ACU", range.value("min_acu", 0.0), range.value("max_acu", 0.0));
  if (range.value("min_acu", 0.0) != 0) return text;
  return fmt::format("{}, pauses after {} s", text, range.value("pause_after_s", 0));
}

int ShowServerless(const Invocation& call) {
  const auto response = RequestJson(call.cluster, "GET", "/v1/serverless");
  if (!response.ok()) return ReportFailure(response.status());
  if (call.as_json) return ReportSuccess(call.as_json, *response, "");
  fmt::print("serverless: {}\n\n", CapacityRangeText(*response));
  std::vector<std::vector<std::string>> rows = {
      {"INSTANCE", "ROLE", "CLASS", "ACU", "WORKERS", "MEMORY"}};
  for (const Json& instance : response->at("instances")) {
    const bool serverless = instance.value("serverless", false);
    const std::string size_class = instance.value("class", "");
    rows.push_back({Cell(instance, "id"), Cell(instance, "role"),
                    serverless           ? std::string(kServerlessClass)
                    : size_class.empty() ? "-"
                                         : size_class,
                    serverless ? fmt::format("{}", instance.value("capacity_acu", 0.0)) : "-",
                    Cell(instance, "workers"), SizeText(instance.at("memory_bytes"))});
  }
  PrintTable(rows);
  return 0;
}

}  // namespace

std::string ServerlessText(const Json& status) {
  std::vector<std::string> capacities;
  for (const Json& instance : status.at("instances"))
    if (instance.value("serverless", false))
      capacities.push_back(
          fmt::format("{} at {} ACU", Cell(instance, "id"), instance.value("capacity_acu", 0.0)));
  if (capacities.empty() && !status.contains("serverless")) return "";
  return fmt::format("serverless: {}{}{}", CapacityRangeText(status),
                     capacities.empty() ? "" : "; ", fmt::join(capacities, ", "));
}

ServerlessCommands::ServerlessCommands(CLI::App& app)
    : serverless_(app.add_subcommand("serverless", "Show or configure serverless capacity")),
      show_(serverless_->add_subcommand("show", "Show the range and each instance's capacity")),
      set_(serverless_->add_subcommand(
          "set", "Set the capacity range, which makes instances without a class serverless")) {
  serverless_->require_subcommand(1);
  serverless_->add_subcommand("unset", "Remove the capacity range");
  set_->add_option("--min-acu", values_["min_acu"],
                   "Keep at least this capacity; 0 lets an idle cluster pause (default: 0.5)");
  set_->add_option("--max-acu", values_["max_acu"], "Allow at most this capacity (default: 8)");
  AcceptUnits(set_->add_option("--pause-after", values_["pause_after_s"],
                               "Pause after this time without connections (default: 5m)"),
              units::kSeconds);
}

int ServerlessCommands::Run(const Invocation& call) {
  if (show_->parsed()) return ShowServerless(call);
  Json range;
  for (const auto& [key, text] : values_)
    if (!text.empty()) range[key] = text;
  if (set_->parsed() && range.empty())
    return ReportFailure("serverless set: specify an option, for example --max-acu 8");
  return PatchCluster(call, {{"serverless", range}});
}

}  // namespace sixfold::control
