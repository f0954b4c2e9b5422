#include "cmd/sixfoldctl/storage/switch_copy.h"

#include <algorithm>
#include <filesystem>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/storage/storage_call.h"
#include "core/cluster/messages/storage_commands.h"
#include "core/cluster/messages/storage_status.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kFindCopyTimeoutMs = 2'000;
constexpr uint64_t kSwitchTimeoutMs = 60'000;

StatusOr<std::string> CallThroughApi(const ClusterConfig& cluster, const AzConfig& az,
                                     const std::string& request) {
  auto reply = SendApiRequest(cluster, "POST", "/v1/storage/" + az.name, request, kSwitchTimeoutMs);
  if (reply.status().code() == StatusCode::kUnavailable)
    return Unavailable("{}. sixfoldd checks the write quorum; --force detaches without that check",
                       MessageOf(reply.status()));
  return reply;
}

/// Has sixfoldd give the data key to a disk that was mounted a moment ago, as it does for every
/// command that it passes to a storage daemon. The daemon reports a disk that remains locked.
void UnlockNewlyMountedDisks(const ClusterConfig& cluster, const AzConfig& az) {
  if (cluster.encryption.enabled())
    CallThroughApi(cluster, az, EncodeCommand(messages::StatusCommand{})).status().IgnoreError();
}

}  // namespace

Status SwitchCopy(const ClusterConfig& cluster, uint64_t copy, bool attach, bool force) {
  std::string unreachable_azs;
  for (const AzConfig& az : cluster.azs) {
    const auto status = ParseReply<messages::StorageStatus>(
        StorageCall(cluster, az.name, EncodeCommand(messages::StatusCommand{}), kFindCopyTimeoutMs),
        "the reply");
    if (!status.ok()) unreachable_azs += " " + az.name;
    if (!status.ok() || !std::ranges::contains(status->copies, copy, &messages::CopyStatus::id))
      continue;
    if (attach) UnlockNewlyMountedDisks(cluster, az);
    const messages::CopySelection selection{copy, force};
    const std::string request = attach ? EncodeCommand(messages::AttachCommand{selection})
                                       : EncodeCommand(messages::DetachCommand{selection});
    return messages::ParseStorageOutcome(
        attach || force ? StorageCall(cluster, az.name, request, kSwitchTimeoutMs)
                        : CallThroughApi(cluster, az, request));
  }
  return NotFound(
      "no copy {} in cluster {}{}", copy, cluster.id,
      unreachable_azs.empty()
          ? ""
          : "; it may be in an AZ whose storage daemon is unreachable:" + unreachable_azs);
}

Status ReplaceDisk(const ClusterConfig& cluster, const std::string& az, const std::string& mount) {
  const AzConfig* const found = cluster.FindAz(az);
  if (found == nullptr) {
    std::vector<std::string> names;
    for (const AzConfig& each : cluster.azs) names.push_back(each.name);
    return NotFound("cluster {} has no AZ {}; its AZs are {}", cluster.id, az,
                    fmt::join(names, ", "));
  }
  std::string path =
      std::filesystem::absolute(mount.empty() ? "." : mount).lexically_normal().string();
  if (path.size() > 1 && path.ends_with('/')) path.pop_back();
  UnlockNewlyMountedDisks(cluster, *found);
  return messages::ParseStorageOutcome(StorageCall(
      cluster, found->name, EncodeCommand(messages::ReplaceDiskCommand{path}), kSwitchTimeoutMs));
}

}  // namespace sixfold::control
