#include "cmd/sixfold-compute/export_jobs.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/base/utc_time.h"
#include "core/cluster/messages/backup_jobs.h"
#include "core/instance/job_output.h"
#include "core/instance/volume_engine.h"
#include "core/server/export/table_exporter.h"
#include "core/server/services/applied_configs.h"
#include "storage/client/offline_volume.h"

namespace sixfold::server {
namespace {

using Manifest = nlohmann::ordered_json;

constexpr int kManifestVersion = 1;
constexpr uint64_t kExportProgressIntervalMs = 200;

ExportOptions ExportOptionsOf(const messages::ExportJobRequest& request) {
  ExportOptions options{.only = request.only, .null_text = request.null_text};
  options.files.file_bytes = static_cast<size_t>(request.file_mib) << 20;
  if (request.compression == "gzip") options.files.compression = cloud::Compression::kGzip;
  if (request.compression == "zstd") options.files.compression = cloud::Compression::kZstd;
  return options;
}

/// Returns the result of the operation.
StatusOr<nlohmann::json> SummarizeExport(const Manifest& manifest,
                                         const ExportDestination& destination) {
  uint64_t rows = 0, files = 0, bytes = 0;
  for (const Manifest& table : manifest.at("tables")) {
    rows += table.at("rows").get<uint64_t>();
    files += table.at("files").size();
    for (const Manifest& file : table.at("files")) bytes += file.at("bytes").get<uint64_t>();
  }
  ASSIGN_OR_RETURN(const int64_t time_us, ParseUtcTime(manifest.at("time").get<std::string>()));
  return nlohmann::json{{"name", manifest.at("snapshot").get<std::string>()},
                        {"cluster", manifest.at("cluster").get<std::string>()},
                        {"time_us", time_us},
                        {"manifest", destination.UrlOf(ExportDestination::kManifestName)},
                        {"tables", manifest.at("tables").size()},
                        {"rows", rows},
                        {"files", files},
                        {"bytes", bytes}};
}

/// A backup location may also hold the snapshots of clusters with another engine.
Status CheckCanExport(storage::VolumeReader& snapshot, Lsn lsn) {
  ASSIGN_OR_RETURN(const auto view, snapshot.OpenView(lsn));
  const Status engine = instance::CheckVolumeEngine(*view, kMysqlEngine, 0).status();
  if (!absl::IsInvalidArgument(engine)) return engine;
  return FailedPrecondition("only a snapshot of a MySQL cluster can be exported");
}

/// Writes the tables of the snapshot in the scratch directory, and returns their descriptions.
StatusOr<Manifest> WriteTables(const messages::ExportJobRequest& request,
                               ExportDestination& destination) {
  const std::string& scratch = request.scratch_dir;
  const Lsn lsn(request.snapshot.json().at("lsn").get<uint64_t>());
  SystemClock clock;
  ASSIGN_OR_RETURN(const auto volume, storage::OfflineVolume::Open(scratch + "/base", lsn,
                                                                   scratch + "/recent", clock));
  RETURN_IF_ERROR(CheckCanExport(volume->reader(), lsn));
  uint64_t next_report_ms = 0;
  const auto report = [&](uint64_t done, uint64_t total) {
    const uint64_t now_ms = clock.MonotonicMillis();
    if (now_ms < next_report_ms) return OkStatus();
    next_report_ms = now_ms + kExportProgressIntervalMs;
    return instance::PrintProgress("writing the tables", done, total);
  };
  return TableExporter(volume->reader(), clock, destination, ExportOptionsOf(request), report)
      .Run();
}

StatusOr<nlohmann::json> WriteExport(const messages::ExportJobRequest& request,
                                     ExportDestination& destination) {
  const auto& snapshot = request.snapshot.json();
  Manifest manifest{{"version", kManifestVersion},
                    {"export_id", destination.export_id()},
                    {"snapshot", snapshot.at("name").get<std::string>()},
                    {"cluster", snapshot.at("cluster").get<std::string>()},
                    {"time", FormatUtcTime(snapshot.at("time_us").get<int64_t>())},
                    {"compression", request.compression},
                    {"null", request.null_text}};
  ASSIGN_OR_RETURN(manifest["tables"], WriteTables(request, destination));
  RETURN_IF_ERROR(destination.Complete(FormatJsonLossy(manifest, 2)));
  log::Info("exported snapshot {} to {}", request.name, destination.UrlOf(""));
  return SummarizeExport(manifest, destination);
}

StatusOr<nlohmann::json> DispatchExportJob(const ClusterConfig& cluster,
                                           const messages::ExportJobRequest& request) {
  const std::string& job = request.job;
  if (job != "claim_export" && job != "write_export" && job != "discard_export")
    return InvalidArgument("--job: unknown job \"{}\"", job);
  cloud::AwsClient aws(cluster.aws);
  std::vector<std::string> backup_urls = AppliedConfigs(cluster).BackupUrls();
  backup_urls.push_back(request.url);
  const cloud::S3Client s3(aws, backup_urls);
  ASSIGN_OR_RETURN(ExportDestination destination,
                   ExportDestination::Open(s3, request.to_url, request.export_id));
  ASSIGN_OR_RETURN(const auto completed, destination.FindCompleted());
  if (completed) return SummarizeExport(ParseJsonText<Manifest>(*completed), destination);
  RETURN_IF_ERROR(job == "discard_export" ? destination.Discard() : destination.Claim());
  if (job == "write_export") return WriteExport(request, destination);
  return nlohmann::json::object();
}

}  // namespace

int RunExportJob(const StatusOr<ClusterConfig>& cluster, const std::string& request) {
  if (!cluster.ok()) return instance::PrintOutcome(cluster.status());
  try {
    return instance::PrintOutcome(
        DispatchExportJob(*cluster, ParseJsonText(request).get<messages::ExportJobRequest>()));
  } catch (const nlohmann::json::exception& error) {
    return instance::PrintOutcome(
        InvalidArgument("malformed request or manifest: {}", error.what()));
  }
}

}  // namespace sixfold::server
