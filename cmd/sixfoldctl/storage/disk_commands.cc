#include "cmd/sixfoldctl/storage/disk_commands.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kListDisksTimeoutMs = 10'000;

int PrintDisks(const ClusterConfig& cluster, bool as_json) {
  const auto response = RequestJson(cluster, "GET", "/v1/disks", nullptr, kListDisksTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json& json = *response;
  if (as_json) return ReportSuccess(as_json, json, "");
  std::vector<std::vector<std::string>> rows{
      {"AZ", "PATH", "STATE", "DIRECTORY", "HOLDS LOG", "GROUPS", "DATA", "FREE"}};
  std::string reasons;
  for (const auto& disk : json.at("disks")) {
    std::vector<std::string> copies;
    for (const int number : disk.at("copies")) copies.push_back(fmt::format("copy-{}", number));
    rows.push_back({disk.at("az"), disk.at("path"), disk.at("state"),
                    copies.empty() ? "-" : fmt::format("{}", fmt::join(copies, ",")),
                    disk.at("holds_log") ? "yes" : "no", FormatJson(disk.at("groups")),
                    SizeText(disk.at("bytes")), SizeText(disk.at("available_bytes"))});
    const std::string reason = disk.at("reason");
    if (!reason.empty()) reasons += fmt::format("{}: {}\n", rows.back()[1], reason);
  }
  PrintTable(rows);
  fmt::print("{}", CompleteHints(reasons));
  return 0;
}

std::string DescribeDiskResult(const JsonObject& outcome) {
  const auto& result = outcome.json();
  const std::string az = result.at("az"), path = result.at("path");
  if (result.contains("groups")) {
    return fmt::format("added {} to AZ {}; it holds {} protection group{}", path, az,
                       FormatJson(result.at("groups")), result.at("groups") == 1 ? "" : "s");
  }
  const std::vector<std::string> others = result.at("other_clusters");
  std::string message = fmt::format("removed {} from AZ {}", path, az);
  if (!others.empty()) message += ". Do not unmount the disk yet.";
  for (const std::string& id : others) {
    message += fmt::format(
        "\nCluster {0} still uses it. Delete that cluster, or run: sixfoldctl --cluster {0} disk "
        "remove {1} {2}/clusters/{0}",
        id, az, path);
  }
  return message;
}

}  // namespace

DiskCommands::DiskCommands(CLI::App& app)
    : disk_(app.add_subcommand("disk", "List, show, add or remove the disks of an AZ")),
      list_(disk_->add_subcommand("list", "List the disks and the data on each")),
      show_(*disk_, {"disk", "/v1/disks", "/disks", "path"}),
      add_(disk_->add_subcommand("add", "Add a disk and move protection groups to it")),
      remove_(
          disk_->add_subcommand("remove", "Move the protection groups off a disk and remove it")) {
  disk_->require_subcommand(1);
  for (CLI::App* const command : {add_, remove_}) {
    command->add_option("az", az_, "Name of the AZ")->required();
    command->add_option("path", path_, "Directory at which the disk is mounted")->required();
    AddNoWaitFlag(*command, no_wait_);
  }
  remove_->add_flag("--force", force_,
                    "Remove a failed disk without moving its data, and rebuild its copy");
}

int DiskCommands::Run(const Invocation& call) {
  if (show_.parsed()) return show_.Run(call);
  if (list_->parsed()) return PrintDisks(call.cluster, call.as_json);
  if (path_.empty()) return ReportFailure("the path of the disk is empty");
  std::string path = std::filesystem::absolute(path_).lexically_normal();
  if (path.size() > 1 && path.ends_with('/')) path.pop_back();
  nlohmann::json body = {{"az", az_}, {"path", path}};
  if (force_) body["force"] = true;
  const AzConfig* const az = call.cluster.FindAz(az_);
  const std::string route =
      OnHost(add_->parsed() ? "/v1/disks" : "/v1/disks/remove", az != nullptr ? az->host : "");
  return RunOperation(call.cluster, {"POST", route, FormatJsonLossy(body)},
                      {call.as_json, no_wait_}, DescribeDiskResult);
}

}  // namespace sixfold::control
