#include "cmd/sixfoldctl/storage/copy_commands.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "cmd/sixfoldctl/storage/compare.h"
#include "cmd/sixfoldctl/storage/switch_copy.h"
#include "core/cluster/config/runtime_mounts.h"

namespace sixfold::control {
namespace {

int Compare(const ClusterConfig& cluster, double timeout_s, bool as_json) {
  std::vector<CopyDigest> digests;
  const Comparison comparison = CompareCopies(cluster, timeout_s, &digests);
  Json copies = Json::array();
  for (const CopyDigest& digest : digests)
    copies.push_back(Json{{"az", digest.az},
                          {"node", digest.node},
                          {"begin", digest.begin},
                          {"end", digest.end},
                          {"id", digest.id},
                          {"base_lsn", digest.base_lsn},
                          {"hash", digest.hash},
                          {"error", digest.error}});
  if (as_json) {
    PrintJson(Json{{"equal", comparison == Comparison::kEqual}, {"copies", copies}});
  } else if (cluster.HasAdditionalNodes()) {
    PrintList(copies, {{"COPY", "id"},
                       {"NODE", "node"},
                       {"LSN", "base_lsn"},
                       {"HASH", "hash"},
                       {"FIRST KEY", "begin"},
                       {"ERROR", "error"}});
  } else {
    PrintList(
        copies,
        {{"COPY", "id"}, {"AZ", "az"}, {"LSN", "base_lsn"}, {"HASH", "hash"}, {"ERROR", "error"}});
  }
  if (comparison == Comparison::kEqual) return 0;
  return ReportFailure(
      comparison == Comparison::kDifferent
          ? "the copies DIFFER at the same LSN"
          : fmt::format("the copies did not reach the same LSN within {} s. Pause writes and "
                        "check with `sixfoldctl status` that no copy is offline or full",
                        timeout_s));
}

int Switch(const ClusterConfig& cluster, uint64_t copy, bool attach, bool force, bool as_json) {
  const Status status = SwitchCopy(cluster, copy, attach, force);
  if (!status.ok()) return ReportFailure(MessageOf(status));
  const char* const state = attach ? "attached" : "detached";
  return ReportSuccess(as_json, Json{{"ok", true}, {"copy", copy}, {"state", state}},
                       fmt::format("copy {} is {}", copy, state));
}

int Replace(const ClusterConfig& cluster, const std::string& az, const std::string& mount,
            bool as_json) {
  // A run-time cluster has a directory on the disk as its mount.
  std::error_code error;
  const std::string own =
      std::filesystem::absolute(mount + RuntimeClusterSuffix(cluster.storage_id()), error)
          .lexically_normal();
  const AzConfig* const found = cluster.FindAz(az);
  const bool names_disk = found != nullptr && std::ranges::contains(found->mounts, own);
  const Status status = ReplaceDisk(cluster, az, names_disk ? own : mount);
  if (!status.ok()) return ReportFailure(MessageOf(status));
  return ReportSuccess(
      as_json, Json{{"ok", true}, {"az", az}, {"mount", mount}},
      fmt::format("a new copy is being built on {}; `sixfoldctl status` shows its progress",
                  mount));
}

}  // namespace

CopyCommands::CopyCommands(CLI::App& app)
    : copy_(app.add_subcommand("copy", "Manage and verify the six copies of the volume")),
      view_(*copy_, {"copy",
                     "/v1/status",
                     "/copies",
                     "id",
                     {{"COPY", "id"},
                      {"AZ", "az"},
                      {"STATE", "state"},
                      {"DURABLE LSN", "durable_lsn"},
                      {"APPLIED LSN", "applied_lsn"},
                      {"PATH", "path"}}}),
      verify_(copy_->add_subcommand("verify",
                                    "Checkpoint all six copies and check that they are identical")),
      detach_(copy_->add_subcommand(
          "detach", "Take a copy offline so that its disk can be unmounted or replaced")),
      attach_(
          copy_->add_subcommand("attach", "Bring a detached copy back online and let it catch up")),
      replace_(copy_->add_subcommand(
          "replace", "Build a new copy on a disk that was replaced by an empty one")),
      declare_lost_(*copy_) {
  AcceptUnits(verify_->add_option("--timeout", timeout_s_, "Fail after this time (default: 60s)"),
              units::kSeconds);
  copy_->require_subcommand(1);
  detach_->add_flag("--force", force_, "Detach the copy even if that breaks the write quorum");
  for (CLI::App* const command : {detach_, attach_})
    command->add_option("id", id_, "Copy ID, as shown by `status`")->required();
  replace_->add_option("az", az_, "AZ of the disk")->required();
  replace_->add_option("mount", mount_, "Mount point, as in the configuration file")->required();
}

int CopyCommands::Run(const Invocation& call) {
  if (verify_->parsed()) return Compare(call.cluster, timeout_s_, call.as_json);
  if (view_.parsed()) return view_.Run(call);
  if (declare_lost_.parsed()) return declare_lost_.Run(call);
  if (replace_->parsed()) return Replace(call.cluster, az_, mount_, call.as_json);
  return Switch(call.cluster, id_, attach_->parsed(), force_, call.as_json);
}

}  // namespace sixfold::control
