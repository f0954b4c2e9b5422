#include "cmd/sixfoldctl/recovery/restore_table_command.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "cmd/sixfoldctl/command/follow_operation.h"
#include "cmd/sixfoldctl/command/migrate_program.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "core/base/clock.h"
#include "core/base/json_text.h"
#include "core/base/random.h"
#include "core/base/utc_time.h"
#include "core/control/lifecycle/cluster_directories.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kTemporaryClusterTimeoutMs = 90'000;

/// Splits DATABASE or DATABASE.TABLE, whose parts may be in backticks.
StatusOr<std::pair<std::string, std::string>> SplitTableName(const std::string& text) {
  std::vector<std::string> parts(1);
  bool quoted = false;
  for (size_t i = 0; i < text.size(); ++i) {
    if (quoted && text.compare(i, 2, "``") == 0) {
      parts.back() += text[i++];
    } else if (text[i] == '`') {
      quoted = !quoted;
    } else if (text[i] == '.' && !quoted) {
      parts.emplace_back();
    } else {
      parts.back() += text[i];
    }
  }
  if (quoted || parts.size() > 2 || std::ranges::count(parts, "") != 0)
    return InvalidArgument("invalid name \"{}\": expected DATABASE or DATABASE.TABLE", text);
  return std::pair(parts[0], parts.size() == 2 ? parts[1] : "");
}

/// Runs an operation with its progress, and returns its result.
StatusOr<Json> RunToCompletion(const ClusterConfig& cluster, const std::string& method,
                               const std::string& path, const Json& body) {
  ASSIGN_OR_RETURN(OperationRecord operation,
                   RequestOperation(cluster, {method, path, SerializeJson(body)}));
  ASSIGN_OR_RETURN(operation, FollowOperation(cluster, operation));
  RETURN_IF_ERROR(operation.error);
  return ParseJsonText<Json>(operation.result);
}

/// A run-time cluster that has an earlier state of the selected one, and no side effects.
class TemporaryCluster {
 public:
  TemporaryCluster(const SelectedCluster& selected, std::string id)
      : selected_(selected), id_(std::move(id)) {}

  /// Creates the cluster at `point`, and adds a login for it to a request for sixfold-migrate.
  Status Create(const Json& point, Json& request) {
    if (!point.contains("time") || !IsInWindow(point["time"])) {
      RETURN_IF_ERROR(Restore(point));
    } else if (const Status rewound = CloneAndRewind(point["time"]); !rewound.ok()) {
      // The window may have passed that time since.
      if (!selected_.cluster.backup.enabled()) return rewound;
      fmt::print(stderr, "warning: {}\n", MessageOf(rewound));
      Delete();
      RETURN_IF_ERROR(Restore(point));
    }
    ASSIGN_OR_RETURN(ClusterConfig cluster, LoadOwnConfig());
    // The password of that time may be unknown.
    SystemRandom random;
    cluster.master_password =
        fmt::format("Aa-{:016x}{:08x}", random.Next64(), random.Next64() >> 32);
    RETURN_IF_ERROR(RequestJson(cluster, "PUT", "/v1/master_password",
                                {{"password", cluster.master_password}}, kTemporaryClusterTimeoutMs)
                        .status());
    return AddClusterLogin(cluster, "", "source", request);
  }

  /// Deletes the cluster if it was created. A failure is only reported, because the work is done.
  void Delete() {
    if (!std::exchange(exists_, false)) return;
    const auto deleted = RunToCompletion(selected_.owner, "DELETE", "/v1/clusters/" + id_,
                                         {{"skip_final_snapshot", true}});
    if (deleted.ok()) return;
    fmt::print(stderr,
               "warning: {}; run `sixfoldctl cluster delete {} --skip-final-snapshot` later\n",
               MessageOf(deleted.status()), id_);
  }

 private:
  bool IsInWindow(const std::string& time) const {
    const auto window = RequestJson(selected_.cluster, "GET", "/v1/backtracks");
    if (!window.ok()) return false;
    const auto earliest_us = ParseUtcTime(window->at("backtrack").value("earliest_time", ""));
    return earliest_us.ok() && *earliest_us <= *ParseUtcTime(time);
  }

  /// Returns the request for a cluster with one instance and none of the source's features.
  Json CreationRequest() const {
    Json instance{{"id", id_ + "-1"}};
    // The host of the writer is known to be up.
    if (const auto status = RequestJson(selected_.cluster, "GET", "/v1/status"); status.ok()) {
      for (const Json& each : status->at("instances"))
        if (each.value("coordinator", false)) instance["az"] = each.at("az");
    }
    Json config{{"instances", Json::array({instance})},
                {"parameters", {{"max_allowed_packet", "1073741824"}}}};
    // A backup would only compete with that of the source for space.
    if (selected_.cluster.backup.enabled() && selected_.cluster.full_copies == 6)
      config["backup"] = {{"enabled", false}};
    return {{"id", id_},
            {"source", selected_.cluster.id},
            {"inherit", "storage"},
            {"deletion_protection", false},
            {"config", config}};
  }

  Status CloneAndRewind(const std::string& time) {
    fmt::print(stderr, "creating the temporary cluster {} from the backtrack window\n", id_);
    RETURN_IF_ERROR(
        RunToCompletion(selected_.owner, "POST", "/v1/clones", CreationRequest()).status());
    exists_ = true;
    ASSIGN_OR_RETURN(const ClusterConfig clone, LoadOwnConfig());
    return RunToCompletion(clone, "POST", "/v1/backtracks", {{"to", time}}).status();
  }

  Status Restore(const Json& point) {
    fmt::print(stderr, "creating the temporary cluster {} from the backup\n", id_);
    Json body = CreationRequest();
    body.update(point);
    ASSIGN_OR_RETURN(const Json result,
                     RunToCompletion(selected_.owner, "POST", "/v1/restore", body));
    exists_ = true;
    const std::string warnings =
        WarningLines(result.at("origin_parameters").at("plan")) + WarningLines(result);
    if (!warnings.empty()) fmt::print(stderr, "{}\n", warnings.substr(1));
    return OkStatus();
  }

  StatusOr<ClusterConfig> LoadOwnConfig() const {
    ASSIGN_OR_RETURN(const Config file,
                     LoadConfig(RuntimeConfigFile(selected_.owner, id_), MissingPassword::kIgnore));
    return file.Cluster(id_);
  }

  const SelectedCluster& selected_;
  const std::string id_;
  bool exists_ = false;
};

}  // namespace

RestoreTableCommand::RestoreTableCommand(CLI::App& app)
    : command_(app.add_subcommand(
          "restore-table", "Bring back a table or a database as it was at an earlier time")) {
  command_->add_option("NAME", name_, "DATABASE.TABLE, or DATABASE for all its tables")->required();
  CLI::Option* const time =
      command_
          ->add_option("--time", time_,
                       R"(Use this time, such as "10 minutes ago" or 2026-03-01T14:30:00Z)")
          ->type_name("TIMESTAMP");
  command_->add_option("--snapshot", snapshot_, "Use this snapshot")
      ->type_name("NAME")
      ->excludes(time);
  command_
      ->add_option("--as", new_name_, "Give it this name, which must be free (default: its own)")
      ->type_name("NAME");
  command_
      ->add_option("--master-password-file", master_password_file_,
                   "Read the master password from this file (default: the configured one)")
      ->type_name("FILE");
}

StatusOr<Json> RestoreTableCommand::ChoosePoint() const {
  if (!snapshot_.empty()) return Json{{"snapshot", snapshot_}};
  if (time_.empty()) return InvalidArgument("specify --time TIMESTAMP or --snapshot NAME");
  const int64_t now_us = SystemClock().WallMicros();
  ASSIGN_OR_RETURN(const int64_t time_us, ParseAbsoluteOrRelativeTime(time_, now_us));
  if (time_us > now_us) {
    return InvalidArgument("{} is in the future; the current time is {}", FormatUtcTime(time_us),
                           FormatUtcTime(now_us));
  }
  return Json{{"time", FormatUtcTime(time_us)}};
}

StatusOr<Json> RestoreTableCommand::BuildRequest(const Invocation& call,
                                                 const std::string& suffix) const {
  ASSIGN_OR_RETURN(const auto name, SplitTableName(name_));
  ASSIGN_OR_RETURN(const auto new_name, SplitTableName(new_name_.empty() ? name_ : new_name_));
  if (name.second.empty() != new_name.second.empty()) {
    return InvalidArgument("--as must have the same form as the name: {}",
                           name.second.empty() ? "DATABASE" : "DATABASE.TABLE");
  }
  Json request{{"restore",
                {{"schema", name.first},
                 {"table", name.second},
                 {"new_schema", new_name.first},
                 {"new_table", new_name.second},
                 {"staging_schema", "sixfold_restore_" + suffix}}},
               {"json", call.as_json}};
  RETURN_IF_ERROR(AddClusterLogin(call.cluster, master_password_file_, "target", request));
  return request;
}

int RestoreTableCommand::Run(const Invocation& call) {
  const StatusOr<Json> point = ChoosePoint();
  if (!point.ok()) return ReportFailure(point.status());
  const std::string suffix = fmt::format("{:08x}", SystemRandom().Next64() >> 32);
  StatusOr<Json> request = BuildRequest(call, suffix);
  if (!request.ok()) return ReportFailure(request.status());
  // Without a source, the program only checks the login and the new name.
  if (const int checked = RunMigrateProgram(SerializeJson(*request)); checked != 0) return checked;
  TemporaryCluster temporary(call, "restore-" + suffix);
  const Status created = temporary.Create(*point, *request);
  const int status =
      created.ok() ? RunMigrateProgram(SerializeJson(*request)) : ReportFailure(created);
  temporary.Delete();
  return status;
}

}  // namespace sixfold::control
