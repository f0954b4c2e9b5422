#include "cmd/sixfoldctl/doctor/doctor_command.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/doctor/checks.h"
#include "cmd/sixfoldctl/doctor/support_bundle.h"
#include "core/base/disk/replace_file.h"

namespace sixfold::control {
namespace {

void PrintCheckResult(const CheckResult& result) {
  fmt::print("{}: {}\n", result.name, result.state());
  for (const std::string& error : result.errors) PrintMessage("  error: " + error);
  for (const std::string& warning : result.warnings) PrintMessage("  warning: " + warning);
}

}  // namespace

DoctorCommand::DoctorCommand(CLI::App& app)
    : command_(app.add_subcommand("doctor", "Check this host and the cluster for problems")) {
  command_
      ->add_option("--bundle", bundle_path_,
                   "Also write a support bundle, without secrets or rows, to this new JSON file")
      ->type_name("FILE")
      ->check(CLI::NonexistentPath.description(""));
}

int DoctorCommand::Run(const Invocation& call) {
  bool ok = true;
  Json checks = Json::object();
  std::vector<CheckResult> results = CheckHostAndCluster(call.cluster);
  if (!call.named) std::ranges::move(CheckOtherClusters(call), std::back_inserter(results));
  for (const CheckResult& result : results) {
    ok &= result.errors.empty();
    checks[result.name] = {
        {"state", result.state()}, {"errors", result.errors}, {"warnings", result.warnings}};
    if (!call.as_json) PrintCheckResult(result);
  }
  if (!bundle_path_.empty()) {
    const Json bundle = CollectSupportBundle(call, checks);
    const Status written =
        ReplaceFile(std::filesystem::absolute(bundle_path_), FormatJsonLossy(bundle, 2) + "\n");
    if (!written.ok()) return ReportFailure(written);
    if (!call.as_json)
      fmt::print("\nWrote {}. It contains host names, addresses and paths.\n", bundle_path_);
  }
  if (call.as_json) PrintJson(Json{{"ok", ok}, {"checks", checks}});
  return ok ? 0 : 1;
}

}  // namespace sixfold::control
