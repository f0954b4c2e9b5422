#include "cmd/sixfoldctl/storage/declare_lost.h"

#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/storage/storage_call.h"
#include "core/base/clock.h"
#include "core/base/json_text.h"
#include "core/cluster/messages/storage_commands.h"
#include "core/cluster/messages/storage_status.h"
#include "core/control/api/api_server.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kStoragePollTimeoutMs = 3'000;
constexpr uint64_t kDeclarationTimeoutMs = 60'000;
constexpr unsigned kRecoveryPollUs = 200'000;

/// The replies of all storage daemons to one declaration.
struct DeclarationReplies {
  bool stored = false;
  uint64_t membership_version = 0;
  std::vector<uint64_t> survivors;
  std::vector<uint64_t> uncertain;
  std::vector<std::string> directories;  // The directories in which new copies are built.
  std::vector<std::string> problems;     // Why other directories cannot be used yet.
};

struct RecoveryState {
  bool writable = false;
  uint64_t membership_version = 0;
  size_t members = 0;
  bool changing = false;             // True while a copy is being admitted.
  std::set<std::string> rebuilding;  // The directories of copies that are not members yet.
};

StatusOr<messages::StorageStatus> PollStorage(const ClusterConfig& cluster, const AzConfig& az) {
  const auto reply = StorageCall(cluster, az.name, EncodeCommand(messages::StatusCommand{}),
                                 kStoragePollTimeoutMs);
  return ParseReply<messages::StorageStatus>(reply, "the status of a storage daemon");
}

StatusOr<DeclarationReplies> SendDeclaration(const ClusterConfig& cluster,
                                             const std::vector<AzConfig>& azs,
                                             const std::vector<uint64_t>& copies, bool confirm) {
  const std::string body = EncodeStruct(messages::DeclareLostCommand{copies, confirm});
  DeclarationReplies replies;
  for (const AzConfig& az : azs) {
    const auto text =
        SendApiRequest(cluster, "POST", fmt::format("/v1/storage/{}/declare-lost", az.name), body,
                       kDeclarationTimeoutMs);
    if (!text.ok() && replies.stored) {
      // The declaration is in force. The volume may even have all six members again by now.
      replies.problems.push_back(fmt::format("{}: {}", az.name, MessageOf(text.status())));
      continue;
    }
    if (!text.ok()) return text.status();
    ASSIGN_OR_RETURN(const auto reply, ResultOfReply<messages::DeclareLostResult>(text));
    if (replies.survivors.empty()) {
      replies.membership_version = reply.membership_version;
      replies.survivors = reply.survivors;
      replies.uncertain = reply.uncertain;
    }
    replies.stored |= reply.stored;
    for (const auto& replacement : reply.replacements) {
      const std::string where = fmt::format("{} ({})", replacement.path, az.name);
      if (replacement.error) {
        replies.problems.push_back(
            fmt::format("no copy can be built in {}: {}", where, *replacement.error));
      } else {
        replies.directories.push_back(where);
      }
    }
  }
  return replies;
}

void PrintDeclarationPlan(const DeclarationReplies& plan) {
  fmt::print(stderr,
             "Surviving copies: {}. Until another copy is rebuilt, every commit needs all of "
             "them.\n",
             fmt::join(plan.survivors, ", "));
  for (const uint64_t copy : plan.uncertain) {
    fmt::print(
        stderr,
        "Warning: the log of copy {} ends in an incomplete or corrupt batch. This is normal "
        "after a power failure. If the disk corrupted it, and only the lost copies also held "
        "it, its commits are lost.\n",
        copy);
  }
  for (const std::string& directory : plan.directories)
    fmt::print(stderr, "A new copy will be built in {}.\n", directory);
}

RecoveryState PollRecovery(const ClusterConfig& cluster, const std::vector<AzConfig>& azs) {
  RecoveryState state;
  std::pair<uint64_t, uint64_t> newest;  // The membership's epoch and version.
  for (const AzConfig& az : azs) {
    const auto status = PollStorage(cluster, az);
    if (!status.ok()) continue;
    for (const messages::CopyStatus& copy : status->copies)
      if (copy.state == "rebuilding" || copy.state == "empty") state.rebuilding.insert(copy.path);
    const messages::MembershipStatus& membership = status->membership;
    const std::pair order(membership.epoch, membership.version);
    if (order <= newest) continue;
    newest = order;
    const std::vector<uint64_t>& members = membership.members;
    state.membership_version = order.second;
    state.members = members.size() - static_cast<size_t>(std::ranges::count(members, 0u));
    state.changing = !membership.next.empty();
  }
  const auto health = CallApi(cluster, {"GET", "/v1/health", ""}, kStoragePollTimeoutMs);
  if (!health.ok()) return state;
  const auto json = TryParseJsonText(health->body);
  state.writable = json.is_object() && json.value("writable", false);
  return state;
}

std::string DescribeRecovery(const RecoveryState& state) {
  if (!state.writable) return "Waiting for an instance to open the volume.";
  std::string text = fmt::format("The volume accepts writes with {} of 6 copies.", state.members);
  if (!state.rebuilding.empty())
    text += fmt::format(" Rebuilding: {}.", fmt::join(state.rebuilding, ", "));
  return text;
}

/// Prints each change of state until the volume is writable and no rebuild is running, or until the
/// timeout expires.
RecoveryState FollowRecovery(const ClusterConfig& cluster, const std::vector<AzConfig>& azs,
                             const DeclarationReplies& declared, uint64_t timeout_s) {
  const SystemClock clock;
  const uint64_t deadline_ms = clock.MonotonicMillis() + timeout_s * 1000;
  std::string printed;
  while (true) {
    RecoveryState state = PollRecovery(cluster, azs);
    // The writer that opens the volume logs the declaration under the next version.
    if (declared.stored && state.membership_version <= declared.membership_version)
      state.writable = false;
    const bool complete = state.writable && !state.changing && state.rebuilding.empty();
    if (complete || clock.MonotonicMillis() >= deadline_ms) return state;
    if (std::string text = DescribeRecovery(state); text != printed) {
      fmt::print(stderr, "{}\n", text);
      printed = std::move(text);
    }
    ::usleep(kRecoveryPollUs);
  }
}

int ReportRecovery(const RecoveryState& state, uint64_t timeout_s, bool as_json) {
  if (!state.writable) {
    return ReportFailure(fmt::format(
        "the copies are declared lost, but the volume was not writable after {} s. Recovery "
        "continues; check `sixfoldctl status`, or run this command again",
        timeout_s));
  }
  std::string text = DescribeRecovery(state);
  if (state.members + state.rebuilding.size() < 6)
    text += " Replace the remaining disks or hosts, then run this command again.";
  const nlohmann::json json = {{"ok", true},
                               {"writable", true},
                               {"members", state.members},
                               {"rebuilding", state.rebuilding}};
  return ReportSuccess(as_json, json, text);
}

}  // namespace

DeclareLostCommand::DeclareLostCommand(CLI::App& copy)
    : command_(copy.add_subcommand(
          "declare-lost", "Declare copies permanently lost, so that three survivors can write")) {
  command_->add_option("id", copies_,
                       "Ids of all missing copies; omit them to list the missing copies");
  command_->add_flag("--confirm", confirmed_, "Make the declaration instead of only checking it");
  AcceptUnits(command_->add_option("--timeout", timeout_s_,
                                   "Follow the recovery for this long (default: 10m)"),
              units::kSeconds)
      ->check(CLI::Range(0, 30 * 86'400));
}

int DeclareLostCommand::Run(const Invocation& call) {
  std::vector<AzConfig> azs = call.cluster.azs;
  std::erase_if(azs, [&](const AzConfig& az) { return !PollStorage(call.cluster, az).ok(); });
  if (azs.empty())
    return ReportFailure(
        "no storage daemon is reachable. Start sixfoldd on the hosts of the surviving copies");

  const auto plan = SendDeclaration(call.cluster, azs, copies_, /*confirm=*/false);
  if (!plan.ok()) return ReportFailure(MessageOf(plan.status()));
  PrintDeclarationPlan(*plan);
  if (!confirmed_)
    return ReportFailure(
        "nothing was changed. A declaration cannot be undone; add --confirm to make it");

  const auto declared = SendDeclaration(call.cluster, azs, copies_, /*confirm=*/true);
  if (!declared.ok()) return ReportFailure(MessageOf(declared.status()));
  fmt::print(stderr, "The declaration {}.\n", declared->stored ? "is stored" : "was already made");
  for (const std::string& problem : declared->problems)
    fmt::print(stderr, "Warning: {}\n", problem);
  return ReportRecovery(FollowRecovery(call.cluster, azs, *declared, timeout_s_), timeout_s_,
                        call.as_json);
}

}  // namespace sixfold::control
