#include "core/control/fleet/table_restore/table_restore_plan.h"

#include <algorithm>

#include "core/base/os/program_path.h"
#include "core/cluster/messages/json_struct.h"
#include "core/cluster/messages/table_restore_job.h"
#include "core/control/cluster/view/cluster_view.h"

namespace sixfold::control {

JSON_STRUCT(TableRestorePlan) {
  JSON_OPTIONAL(name, new_name, suffix, tries_window, storage_id);
  json.Optional("snapshot", value.point.snapshot);
  json.Optional("time_us", value.point.time_us);
}

namespace {

constexpr uint64_t kShortTableJobTimeoutMs = 100'000;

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
  if (quoted || parts.size() > 2 || std::ranges::contains(parts, ""))
    return InvalidArgument("invalid name \"{}\": expected DATABASE or DATABASE.TABLE", text);
  return std::pair(parts[0], parts.size() == 2 ? parts[1] : "");
}

StatusOr<std::string> ClusterEndpointOf(const ManagedCluster& cluster) {
  for (const EndpointDescription& endpoint : cluster.view().Describe().endpoints)
    if (endpoint.config.type == EndpointType::kCluster) return endpoint.address;
  return FailedPrecondition(
      "cluster {} has no cluster endpoint; add one with `sixfoldctl endpoint create`",
      cluster.config().id);
}

}  // namespace

TableRestorePlan TableRestorePlan::Of(const OperationRecord& operation) {
  auto plan = operation.ParametersAs<TableRestorePlan>();
  plan.cluster = operation.cluster;
  return plan;
}

JsonObject TableRestorePlan::Encode() const { return JsonObject::Of(*this); }

StatusOr<JobSpec> TableRestorePlan::DescribeJob(const std::string& program_dir,
                                                const std::string& job, const MasterLogin& target,
                                                const std::optional<MasterLogin>& source) const {
  ASSIGN_OR_RETURN(const auto from, SplitTableName(name));
  ASSIGN_OR_RETURN(const auto to, SplitTableName(new_name));
  if (from.second.empty() != to.second.empty()) {
    return InvalidArgument("the new name must have the same form as the name: {}",
                           from.second.empty() ? "DATABASE" : "DATABASE.TABLE");
  }
  messages::TableRestoreJob request{.job = job,
                                    .schema = from.first,
                                    .table = from.second,
                                    .new_schema = to.first,
                                    .new_table = to.second,
                                    .staging_schema = staging_database(),
                                    .target_user = target.cluster.config().master_user,
                                    .target_password = target.password};
  ASSIGN_OR_RETURN(request.target, ClusterEndpointOf(target.cluster));
  if (source) {
    ASSIGN_OR_RETURN(request.source, ClusterEndpointOf(source->cluster));
    request.source_user = source->cluster.config().master_user;
    request.source_password = source->password;
  }
  return JobSpec{.arguments = {FindSiblingProgram(program_dir, "sixfold-migrate")},
                 .log_file = target.cluster.config().LogFile("backup", "jobs"),
                 .timeout_ms = source ? 0 : kShortTableJobTimeoutMs,
                 .input = EncodeStruct(request)};
}

}  // namespace sixfold::control
