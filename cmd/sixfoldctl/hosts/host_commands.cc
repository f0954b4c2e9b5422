#include "cmd/sixfoldctl/hosts/host_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/change_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kHostChangeTimeoutMs = 120'000;

int PrintHosts(const Invocation& call) {
  auto response = RequestJson(call.owner, "GET", "/v1/hosts");
  if (!response.ok()) return ReportFailure(response.status());
  if (call.as_json) return ReportSuccess(call.as_json, *response, "");
  if (response->at("hosts").empty())
    return ReportSuccess(false, *response, "the configuration of this cluster lists no hosts");
  std::string problems;
  for (Json& host : response->at("hosts")) {
    if (host.at("state") != "up") continue;
    host["free"] = SizeText(host.at("available_memory_bytes"));
    host["load"] = fmt::format("{:.1f}/{}", host.at("load").get<double>(), Cell(host, "cpus"));
    if (host.at("problem") != "")
      problems += fmt::format("{}: {}\n", Cell(host, "name"), Cell(host, "problem"));
  }
  PrintList(response->at("hosts"), {{"HOST", "name"},
                                    {"ADDRESS", "address"},
                                    {"AZ", "az"},
                                    {"STATE", "state"},
                                    {"LEADER", "leader"},
                                    {"STORAGE", "storage_nodes"},
                                    {"INSTANCES", "instances"},
                                    {"FREE MEMORY", "free"},
                                    {"LOAD/CPUS", "load"},
                                    {"REVISION", "revision"},
                                    {"CA KEY", "has_ca_key"}});
  fmt::print("{}", problems);
  return 0;
}

int RemoveHostFromCluster(const Invocation& call, const std::string& name) {
  const auto response = RequestJson(call.owner, "DELETE", "/v1/hosts/" + PercentEncode(name),
                                    nullptr, kHostChangeTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  return ReportChanges(*response, call.as_json);
}

}  // namespace

HostCommands::HostCommands(CLI::App& app)
    : host_(app.add_subcommand("host", "List, show, add or remove hosts")),
      list_(host_->add_subcommand("list", "List the hosts, their roles and their resources")),
      show_(*host_, {"host", "/v1/hosts", "/hosts", "name"}),
      add_(host_->add_subcommand("add", "Add a host and print the token with which it joins")),
      remove_(host_->add_subcommand("remove", "Remove a host and its instances")) {
  host_->require_subcommand(1);
  for (CLI::App* const command : {add_, remove_})
    command->add_option("name", entry_.name, "Name of the host")->required();
  add_->add_option("--address", entry_.address, "Reach the host at this IP address or DNS name")
      ->required();
  add_->add_option("--az", entry_.az, "Place the host in this AZ");
  add_->add_option("--port", entry_.port, "Reach its sixfoldd at this port (default: 7400)");
  AcceptUnits(
      add_->add_option("--valid-for", valid_s_, "Accept the token for this long (default: 1h)"),
      units::kSeconds);
}

int HostCommands::Add(const Invocation& call) const {
  const Json body{{"name", entry_.name},
                  {"address", entry_.address},
                  {"az", entry_.az},
                  {"port", entry_.port},
                  {"valid_s", valid_s_}};
  const auto response = RequestJson(call.owner, "POST", "/v1/hosts", body, kHostChangeTimeoutMs);
  if (!response.ok()) return ReportFailure(response.status());
  const int status = ReportChanges(*response, call.as_json);
  if (!call.as_json)
    fmt::print(
        "\nRun this on {} within {} seconds. The token works once; keep it secret.\n\n"
        "  sixfoldctl join {}\n",
        entry_.name, valid_s_, Cell(*response, "token"));
  return status;
}

int HostCommands::Run(const Invocation& call) {
  if (show_.parsed()) return show_.RunIn(call.owner, call.as_json);
  if (list_->parsed()) return PrintHosts(call);
  if (add_->parsed()) return Add(call);
  return RemoveHostFromCluster(call, entry_.name);
}

}  // namespace sixfold::control
