#include "cmd/sixfoldctl/global/global_report.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"

namespace sixfold::control {
namespace {

std::string MemberName(const Json& member) {
  return member.value("region", "") + "/" + member.value("cluster", "");
}

std::string GlobalStateText(const Json& cluster) {
  const Json& members = cluster.at("members");
  if (cluster.at("state") != "available" || members.empty() ||
      members.front().at("state") == "writable")
    return cluster.at("state");
  return "primary " + members.front().value("state", "");
}

std::string MillisecondsText(const Json& value) {
  return value.is_number() ? fmt::format("{:.1f} ms", value.get<double>()) : "-";
}

/// Returns `prefix` followed by a time, or an empty string if the time is not known.
std::string TimeText(std::string_view prefix, const Json& object, const char* key) {
  const int64_t time_us = object.value(key, int64_t{0});
  return time_us == 0 ? "" : fmt::format("{}{}", prefix, FormatUtcTime(time_us));
}

std::string DivergentText(const Json& member) {
  const Json& saved = member.at("divergent");
  const Json& count = saved.at("commits");
  const std::string commits = count.is_null()
                                  ? "an unknown number of commits"
                                  : FormatJson(count) + (count == 1 ? " commit" : " commits");
  return fmt::format("lost: {} of {}{}{}, saved in snapshot {} in that region", commits,
                     MemberName(member), TimeText(" from ", saved, "first_commit_time_us"),
                     TimeText(" to ", saved, "last_commit_time_us"), saved.value("snapshot", ""));
}

/// Describes the loss of an old primary in this state that has saved no divergent commits.
std::string UnsavedLossText(const std::string& state) {
  if (state == "streaming")
    return "lost: no commit that the old primary still had when it returned";
  if (state == "removed")
    return "lost: any later commits of the old primary. It has been detached, so they are not "
           "counted";
  return "lost: any later commits of the old primary. When it returns, it saves them in a snapshot "
         "and rejoins; `sixfoldctl global show` then counts them";
}

/// Describes what is known about the commits that the last failover has lost.
std::string LossText(const Json& cluster) {
  const Json& change = cluster.at("last_change");
  const uint64_t fork_lsn = change.value("fork_lsn", uint64_t{0});
  std::string text = fork_lsn == 0
                         ? "the new primary has kept its own commits"
                         : fmt::format("last commit on the new primary: LSN {}", fork_lsn);
  text += TimeText(" at ", change, "fork_time_us");
  text += TimeText("\nlast contact with the old primary: ", change, "last_contact_us");
  bool old_primary_reported = false;
  for (const Json& member : cluster.at("members")) {
    const Json& saved = member.at("divergent");
    if (!saved.is_object() || saved.at("generation") != cluster.at("generation")) continue;
    text += "\n" + DivergentText(member);
    old_primary_reported |= change.at("from") == MemberName(member);
  }
  return old_primary_reported ? text : text + "\n" + UnsavedLossText(change.at("from_state"));
}

}  // namespace

std::string GlobalEndpointText(const Json& cluster) {
  const std::string address = cluster.value("endpoint", "");
  const std::string problem = cluster.value("endpoint_problem", "");
  if (address.empty()) return "";
  return "\nglobal writer endpoint: " + (problem.empty() ? address : "FAILING: " + problem);
}

std::string PrimaryChangeText(const Json& cluster) {
  const Json& change = cluster.at("last_change");
  const std::string text =
      fmt::format("{} from {} to {}{}", change.value("kind", ""), change.value("from", ""),
                  change.value("to", ""), TimeText(" at ", change, "time_us"));
  if (cluster.at("state") == "no-primary") return text + "; that cluster has been removed since";
  if (cluster.at("state") == "switching-over")
    return text +
           ", not finished. If it cannot finish, fail over to either cluster with `sixfoldctl "
           "global failover --to`";
  if (cluster.at("state") != "available") return text + ", not finished";
  return text + "\n" + (change.at("kind") == "failover" ? LossText(cluster) : "no commit was lost");
}

void PrintGlobalCluster(const Json& cluster) {
  fmt::print("global cluster {}: {}{}\n\n", cluster.value("id", ""), GlobalStateText(cluster),
             GlobalEndpointText(cluster));
  std::vector<std::vector<std::string>> rows{
      {"REGION", "CLUSTER", "ROLE", "STATE", "LAG", "INSTANCES"}};
  for (const Json& member : cluster.at("members"))
    rows.push_back({member.at("region"), member.at("cluster"), member.at("role"),
                    member.at("state"), MillisecondsText(member.at("lag_ms")),
                    member.at("state") == "unreachable"
                        ? "-"
                        : std::to_string(member.at("instances").size())});
  PrintTable(rows);
  for (const Json& member : cluster.at("members"))
    if (const std::string problem = member.at("problem"); !problem.empty())
      fmt::print("{}: {}\n", MemberName(member), problem);
  if (cluster.at("last_change").is_object()) PrintMessage(PrimaryChangeText(cluster));
}

void PrintGlobalClusters(const Json& response) {
  std::vector<std::vector<std::string>> rows{
      {"GLOBAL CLUSTER", "STATE", "PRIMARY", "MEMBERS", "ENDPOINT"}};
  for (const Json& cluster : response.at("global_clusters")) {
    const Json& members = cluster.at("members");
    const bool has_primary = !members.empty() && members.front().at("role") == "primary";
    rows.push_back({cluster.at("id"), GlobalStateText(cluster),
                    has_primary ? MemberName(members.front()) : "-", std::to_string(members.size()),
                    Cell(cluster, "endpoint")});
  }
  PrintTable(rows);
  rows = {{"REGION", "STATE", "ROUND TRIP"}, {response.at("region"), "this region", "-"}};
  for (const Json& region : response.at("regions")) {
    const bool reachable = region.at("reachable");
    rows.push_back({region.at("name"), reachable ? "reachable" : "UNREACHABLE",
                    MillisecondsText(reachable ? region.at("round_trip_ms") : Json())});
  }
  PrintTable(rows);
  for (const Json& region : response.at("regions"))
    if (const std::string problem = region.at("problem"); !problem.empty())
      fmt::print("region {}: {}\n", region.value("name", ""), problem);
}

}  // namespace sixfold::control
