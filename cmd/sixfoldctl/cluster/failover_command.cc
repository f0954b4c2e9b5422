#include "cmd/sixfoldctl/cluster/failover_command.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/progress.h"
#include "cmd/sixfoldctl/command/resource_commands.h"
#include "cmd/sixfoldctl/command/table.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kFailoverTimeoutMs = 60'000;  // In addition to the drain timeout.

}  // namespace

FailoverCommand::FailoverCommand(CLI::App& app)
    : command_(app.add_subcommand("failover", "Promote a reader to be the writer")) {
  command_->add_option("--to", to_, "Promote this instance (default: the best reader)");
  AcceptUnits(command_->add_option("--drain-timeout", drain_timeout_s_,
                                   "Wait this long for open transactions to finish (default: 5s)"),
              units::kSeconds)
      ->check(CLI::Range(0, 600));
}

int FailoverCommand::Run(const Invocation& call) {
  Json body{{"drain_timeout_s", drain_timeout_s_}};
  if (!to_.empty()) body["to"] = to_;
  const auto response =
      RequestJson(call.cluster, "POST", "/v1/failover", body,
                  drain_timeout_s_ * 1000 + kFailoverTimeoutMs, Progress(call.cluster));
  if (!response.ok())
    return ReportFailure(fmt::format("{}{}", MessageOf(response.status()),
                                     SuggestResource(call.cluster, kInstanceKind, to_)));
  return ReportSuccess(call.as_json, *response,
                       fmt::format("the writer is {} (epoch {})", Cell(*response, "writer"),
                                   Cell(*response, "epoch")));
}

}  // namespace sixfold::control
