#include "cmd/sixfoldctl/capacity/usage_command.h"

#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"

namespace sixfold::control {
namespace {

std::string InstanceSecondsText(const Json& by_class) {
  std::vector<std::string> parts;
  for (const auto& [name, seconds] : by_class.items())
    parts.push_back(
        fmt::format("{} ({})", FormatJson(seconds), name == "none" ? "no class" : name));
  return parts.empty() ? "0" : fmt::format("{}", fmt::join(parts, ", "));
}

void PrintUsageReport(const Json& report) {
  fmt::print("usage from {} to {}; storage and backup are averages\n\n",
             FormatUtcTime(report.at("from").get<int64_t>() * 1'000'000),
             FormatUtcTime(report.at("to").get<int64_t>() * 1'000'000));
  std::vector<std::vector<std::string>> rows = {{"CLUSTER", "STATE", "ACU-SECONDS", "STORAGE",
                                                 "BACKUP", "WRITTEN", "READ", "INSTANCE-SECONDS"}};
  for (const Json& usage : report.at("clusters"))
    rows.push_back({Cell(usage, "id"), Cell(usage, "state"), Cell(usage, "acu_seconds"),
                    SizeText(usage.at("storage_bytes_average")),
                    SizeText(usage.at("backup_bytes_average")), SizeText(usage.at("written_bytes")),
                    SizeText(usage.at("read_bytes")),
                    InstanceSecondsText(usage.at("instance_seconds"))});
  PrintTable(rows);
}

}  // namespace

UsageCommand::UsageCommand(CLI::App& app)
    : usage_(app.add_subcommand("usage", "Report the resources that the clusters have used")
                 ->require_subcommand(1)
                 ->add_subcommand("show", "Report the capacity, storage and I/O of each cluster")) {
  usage_->add_option("id", id_, "Report only this cluster, which may be deleted (default: all)");
  period_.AddTo(*usage_, "start of the month");
}

int UsageCommand::Run(const Invocation& call) {
  std::vector<std::string> parameters;
  const std::string id = id_.empty() && call.cluster.id != call.owner.id ? call.cluster.id : id_;
  if (!id.empty()) parameters.push_back("cluster_id=" + PercentEncode(id));
  if (period_.since_us) parameters.push_back(fmt::format("from={}", *period_.since_us / 1'000'000));
  if (period_.until_us) parameters.push_back(fmt::format("to={}", *period_.until_us / 1'000'000));
  const auto report = RequestJson(
      call.owner, "GET",
      fmt::format("/v1/usage{}{}", parameters.empty() ? "" : "?", fmt::join(parameters, "&")));
  if (!report.ok()) return ReportFailure(report.status());
  if (call.as_json) return ReportSuccess(call.as_json, *report, "");
  PrintUsageReport(*report);
  return 0;
}

}  // namespace sixfold::control
