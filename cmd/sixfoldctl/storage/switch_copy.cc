#include "cmd/sixfoldctl/storage/switch_copy.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/storage/storage_call.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kFindCopyTimeoutMs = 2'000;
constexpr uint64_t kSwitchTimeoutMs = 60'000;

StatusOr<nlohmann::json> CallStorage(const ClusterConfig& cluster, const AzConfig& az,
                                     const nlohmann::json& request, uint64_t timeout_ms) {
  ASSIGN_OR_RETURN(const std::string reply,
                   StorageCall(cluster, az, FormatJson(request), timeout_ms));
  auto json = TryParseJsonText(reply);
  if (!json.is_object())
    return Internal("the storage daemon of {} sent a malformed reply: {}", az.name, reply);
  return json;
}

StatusOr<nlohmann::json> CallThroughApi(const ClusterConfig& cluster, const AzConfig& az,
                                        const nlohmann::json& request) {
  const auto reply = SendApiRequest(cluster, "POST", "/v1/storage/" + az.name, FormatJson(request),
                                    kSwitchTimeoutMs);
  if (reply.status().code() == StatusCode::kUnavailable)
    return Unavailable("{}. sixfoldd checks the write quorum; --force detaches without that check",
                       MessageOf(reply.status()));
  if (!reply.ok()) return reply.status();
  return ParseJsonText(*reply);
}

/// Has sixfoldd give the data key to a disk that was mounted a moment ago, as it does for every
/// command that it passes to a storage daemon. The daemon reports a disk that remains locked.
void UnlockNewlyMountedDisks(const ClusterConfig& cluster, const AzConfig& az) {
  if (cluster.encryption.enabled())
    CallThroughApi(cluster, az, {{"cmd", "status"}}).status().IgnoreError();
}

bool HasCopy(const nlohmann::json& status, uint64_t copy) {
  const auto copies = status.find("copies");
  if (copies == status.end()) return false;
  for (const auto& entry : *copies)
    if (entry.value("id", uint64_t{0}) == copy) return true;
  return false;
}

}  // namespace

Status SwitchCopy(const ClusterConfig& cluster, uint64_t copy, bool attach, bool force) {
  std::string unreachable_azs;
  for (const AzConfig& az : cluster.azs) {
    const auto status = CallStorage(cluster, az, {{"cmd", "status"}}, kFindCopyTimeoutMs);
    if (!status.ok()) unreachable_azs += " " + az.name;
    if (!status.ok() || !HasCopy(*status, copy)) continue;
    if (attach) UnlockNewlyMountedDisks(cluster, az);
    const nlohmann::json request{
        {"cmd", attach ? "attach" : "detach"}, {"copy", copy}, {"force", force}};
    ASSIGN_OR_RETURN(const auto reply, attach || force
                                           ? CallStorage(cluster, az, request, kSwitchTimeoutMs)
                                           : CallThroughApi(cluster, az, request));
    if (reply.contains("error")) return FailedPrecondition("{}", reply.value("error", ""));
    return OkStatus();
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
  ASSIGN_OR_RETURN(
      const auto reply,
      CallStorage(cluster, *found, {{"cmd", "replace"}, {"mount", path}}, kSwitchTimeoutMs));
  if (!reply.contains("error")) return OkStatus();
  // The daemon's message starts with the name of a status code, which is of no use to the user.
  const std::string error = reply.value("error", "");
  const size_t code_end = error.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_");
  const bool has_code = code_end != error.npos && error.compare(code_end, 2, ": ") == 0;
  return FailedPrecondition("{}", has_code ? error.substr(code_end + 2) : error);
}

}  // namespace sixfold::control
