#include "cmd/sixfoldctl/access/console_command.h"

#include <absl/strings/str_replace.h>

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "core/cluster/config/endpoints/advertised_host.h"

namespace sixfold::control {

ConsoleCommand::ConsoleCommand(CLI::App& app)
    : command_(app.add_subcommand("console", "Print a login link for the web console")) {
  command_->add_option("--role", role_,
                       "Set the token's role: viewer, operator or admin (default: admin)");
  AcceptUnits(
      command_->add_option("--valid-for", hours_,
                           "Expire the token after this time, in whole hours (default: 24h)"),
      units::kHours);
}

int ConsoleCommand::Run(const Invocation& call) {
  auto status = RequestJson(call.cluster, "GET", "/v1/status");
  if (!status.ok()) status = RequestJson(call.owner, "GET", "/v1/status");
  if (!status.ok()) return ReportFailure(status.status());
  const std::string address = absl::StrReplaceAll(
      status->value("console", ""), {{"//0.0.0.0:", "//" + AdvertisedHost(call.owner) + ":"}});
  if (address.empty())
    return ReportFailure(
        "the console is not enabled for this cluster. Set `console: \"127.0.0.1:8306\"` in the "
        "configuration file and restart sixfoldd");
  auto token = RequestJson(call.owner, "POST", "/v1/tokens", {{"role", role_}, {"hours", hours_}});
  if (!token.ok()) return ReportFailure(token.status());
  // The console of the owner also serves its run-time clusters.
  const std::string query = call.cluster.id == call.owner.id ? "" : "?cluster=" + call.cluster.id;
  (*token)["link"] = fmt::format("{}/{}#{}", address, query, token->value("token", ""));
  return ReportSuccess(call.as_json, *token, token->value("link", ""));
}

}  // namespace sixfold::control
