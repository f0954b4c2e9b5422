#include "core/rds/snapshots/export_actions.h"

#include <absl/strings/ascii.h>

#include <map>

#include "core/control/cluster/backup/export_task.h"
#include "core/rds/action/identifier.h"
#include "core/rds/protocol/pagination.h"
#include "core/rds/snapshots/snapshot_lookup.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kExportTaskNotFound{"ExportTaskNotFound", 404};
constexpr ErrorCode kExportTaskAlreadyExists{"ExportTaskAlreadyExists"};
constexpr ErrorCode kInvalidExportTaskState{"InvalidExportTaskStateFault"};
constexpr char kExportWarning[] =
    "The files are CSV, not Parquet. IamRoleArn and KmsKeyId have no effect: the files are written "
    "with the credentials of the cluster, and encrypted only by the bucket's default encryption.";

struct ExportOperation {
  std::string cluster;  // The cluster whose API runs the operation.
  Json json;
};

/// Returns the cluster that exports a snapshot. The rows of an encrypted snapshot need encrypted
/// scratch space, which the snapshot's own cluster has and its owner may lack.
std::string ExportingCluster(const Call& call, const Snapshot& snapshot) {
  if (!snapshot.encrypted()) return snapshot.owner;
  for (const Json& cluster : call.control.ListClusters())
    if (cluster.at("volume") == snapshot.json.value("volume", "") &&
        cluster.at("state") == "available")
      return cluster.at("id");
  return snapshot.owner;
}

/// Returns the exports that were started through this API, by their identifiers.
std::map<std::string, ExportOperation> ListExportOperations(const Call& call) {
  std::map<std::string, ExportOperation> by_identifier;
  std::vector<std::string> exporters;
  for (const ClusterConfig& owner : call.config.clusters) exporters.push_back(owner.data_dir);
  for (const Json& cluster : call.control.ListClusters()) exporters.push_back(cluster.at("id"));
  for (const std::string& id : exporters) {
    const Json listing = call.control.Send(id, {.path = "/v1/operations"});
    for (const Json& operation : listing.at("operations")) {
      if (operation.at("kind") != control::kExportSnapshotKind) continue;
      const Json& annotations = operation.at("parameters").at("annotations");
      if (annotations.contains("ExportTaskIdentifier"))
        by_identifier[annotations["ExportTaskIdentifier"]] = {id, operation};
    }
  }
  return by_identifier;
}

ExportOperation FindExportOperation(const Call& call) {
  const std::string identifier =
      absl::AsciiStrToLower(call.parameters.RequiredText("ExportTaskIdentifier"));
  auto found = ListExportOperations(call).extract(identifier);
  if (!found) throw AwsError(kExportTaskNotFound, "The export task {} was not found.", identifier);
  return std::move(found.mapped());
}

std::string ExportStatus(const Json& operation) {
  static const std::map<std::string, std::string> kStatuses = {{"running", "IN_PROGRESS"},
                                                               {"cancelling", "CANCELING"},
                                                               {"cancelled", "CANCELED"},
                                                               {"succeeded", "COMPLETE"},
                                                               {"failed", "FAILED"}};
  return kStatuses.at(operation.at("state"));
}

/// Counts only the writing of the tables, because the earlier phases have their own units.
uint64_t ExportPercent(const Json& operation) {
  if (operation.at("state") == "succeeded") return 100;
  const Json& progress = operation.at("progress");
  const uint64_t total = progress.value("total", uint64_t{0});
  if (total == 0 || progress.value("phase", "") != "writing the tables") return 0;
  return std::min<uint64_t>(99, 100 * progress.value("done", uint64_t{0}) / total);
}

Json ExportTaskShape(const Json& operation) {
  const Json& parameters = operation.at("parameters");
  Json shape = parameters.at("annotations");
  shape["ExportOnly"] = parameters.at("only");
  shape["SourceType"] = "SNAPSHOT";
  shape["Status"] = ExportStatus(operation);
  shape["PercentProgress"] = ExportPercent(operation);
  shape["WarningMessage"] = kExportWarning;
  shape["TaskStartTime"] = Timestamp(operation.at("started_us"));
  if (operation.contains("finished_us")) shape["TaskEndTime"] = Timestamp(operation["finished_us"]);
  if (operation.at("state") == "failed")
    shape["FailureCause"] = operation.at("error").at("message");
  if (operation.at("state") == "succeeded") {
    const Json& result = operation.at("result");
    shape["SnapshotTime"] = Timestamp(result.at("time_us"));
    shape["TotalExtractedDataInGB"] = (result.at("bytes").get<uint64_t>() + (1 << 30) - 1) >> 30;
  }
  return shape;
}

/// As in AWS, the files go to s3://<S3BucketName>/<S3Prefix>/<ExportTaskIdentifier>/.
Json StartExportTask(const Call& call) {
  const Parameters& parameters = call.parameters;
  const std::string identifier = NewIdentifier(parameters, "ExportTaskIdentifier");
  const Snapshot snapshot = FindSnapshot(call, parameters.RequiredText("SourceArn"));
  const std::string bucket = parameters.RequiredText("S3BucketName");
  std::string prefix = parameters.Text("S3Prefix").value_or("");
  const Json annotations{{"ExportTaskIdentifier", identifier},
                         {"SourceArn", call.account.ArnOf(kSnapshotArnType, snapshot.name())},
                         {"S3Bucket", bucket},
                         {"S3Prefix", prefix},
                         {"IamRoleArn", parameters.Text("IamRoleArn").value_or("")},
                         {"KmsKeyId", parameters.Text("KmsKeyId").value_or("")}};
  if (!prefix.empty() && !prefix.ends_with('/')) prefix += '/';
  const auto lock = call.locks.Lock("export-task", identifier);
  if (ListExportOperations(call).contains(identifier))
    throw AwsError(kExportTaskAlreadyExists,
                   "The export task {} already exists. Choose another identifier.", identifier);
  const Json body{{"to", fmt::format("s3://{}/{}{}", bucket, prefix, identifier)},
                  {"only", parameters.TextList("ExportOnly")},
                  {"annotations", annotations}};
  const Json response = call.control.Send(ExportingCluster(call, snapshot),
                                          {.method = "POST",
                                           .path = "/v1/snapshots/" + snapshot.name() + "/export",
                                           .body = body,
                                           .conflict = kInvalidSnapshotState});
  Json shape = ExportTaskShape(response.at("operation"));
  shape["Status"] = "STARTING";
  return shape;
}

Json CancelExportTask(const Call& call) {
  const ExportOperation task = FindExportOperation(call);
  if (task.json.contains("finished_us"))
    throw AwsError(kInvalidExportTaskState, "The export task has already ended with the status {}.",
                   ExportStatus(task.json));
  const std::string id = task.json.at("id");
  const Json response = call.control.Send(task.cluster, {.method = "POST",
                                                         .path = "/v1/operations/" + id + "/cancel",
                                                         .not_found = kExportTaskNotFound,
                                                         .conflict = kInvalidExportTaskState});
  return ExportTaskShape(response.at("operation"));
}

Json DescribeExportTasks(const Call& call) {
  const Filters filters(call.parameters,
                        {"export-task-identifier", "s3-bucket", "source-arn", "status"});
  const auto tasks = call.parameters.Has("ExportTaskIdentifier")
                         ? std::map{std::pair{std::string(), FindExportOperation(call)}}
                         : ListExportOperations(call);
  KeyedItems items;
  for (const auto& [key, task] : tasks) {
    const Json shape = ExportTaskShape(task.json);
    const std::string identifier = shape.at("ExportTaskIdentifier");
    const std::string source = shape.value("SourceArn", "");
    if (call.parameters.Text("SourceArn").value_or(source) == source &&
        call.parameters.Text("SourceType").value_or("SNAPSHOT") == "SNAPSHOT" &&
        filters.Match("export-task-identifier", {identifier}) &&
        filters.Match("s3-bucket", {shape.value("S3Bucket", "")}) &&
        filters.Match("source-arn", {source}) && filters.Match("status", {ExportStatus(task.json)}))
      items[identifier] = shape;
  }
  return Paginate(call.parameters, items, "ExportTasks", "ExportTask");
}

}  // namespace

void AddExportActions(ActionTable& table) {
  table.Add(
      Service::kRds,
      {{"StartExportTask",
        ApiRole::kAdmin,
        {"ExportTaskIdentifier", "SourceArn", "S3BucketName", "S3Prefix", "ExportOnly",
         "IamRoleArn", "KmsKeyId"},
        StartExportTask},
       {"CancelExportTask", ApiRole::kAdmin, {"ExportTaskIdentifier"}, CancelExportTask},
       {"DescribeExportTasks",
        ApiRole::kViewer,
        {"ExportTaskIdentifier", "SourceArn", "SourceType", "Filters", "MaxRecords", "Marker"},
        DescribeExportTasks}});
}

}  // namespace sixfold::rds
