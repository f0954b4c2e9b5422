#include "core/server/export/export_destination.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::server {
namespace {

constexpr char kExportClaimName[] = "_IN_PROGRESS";
constexpr char kExportFileStem[] = "part-";
constexpr size_t kMaxExportManifestBytes = size_t{1} << 30;
// A file is much larger than the requests for which `aws.timeout_ms` is meant.
constexpr int64_t kExportPutTimeoutMs = 30'000;
constexpr size_t kMinExportBytesPerMs = 256;

/// Athena and Hadoop skip the paths that start with an underscore or a period.
std::string EscapeExportName(std::string_view name) {
  std::string escaped;
  for (const char c : name) {
    if (!absl::ascii_isascii(c) || absl::ascii_isalnum(c) || c == '-' ||
        (c == '_' && !escaped.empty()))
      escaped.push_back(c);
    else
      escaped += fmt::format("@{:02X}", static_cast<int>(c));
  }
  return escaped;
}

bool IsExportFile(std::string_view name) {
  return std::ranges::count(name, '/') == 2 &&
         name.substr(name.rfind('/') + 1).starts_with(kExportFileStem);
}

}  // namespace

StatusOr<ExportDestination> ExportDestination::Open(const cloud::S3Client& client,
                                                    std::string_view url, std::string export_id) {
  ASSIGN_OR_RETURN(cloud::S3Uri prefix, cloud::ParseS3Uri(url));
  if (!prefix.key.empty() && !prefix.key.ends_with('/')) prefix.key += '/';
  RETURN_IF_ERROR(client.CheckPrefix(prefix));
  return ExportDestination(client, std::move(prefix), std::move(export_id));
}

std::string ExportDestination::TablePrefix(std::string_view database, std::string_view table) {
  return fmt::format("{}/{}/", EscapeExportName(database), EscapeExportName(table));
}

std::string ExportDestination::FileName(const std::string& table_prefix, size_t number,
                                        std::string_view suffix) {
  return fmt::format("{}{}{:05}.csv{}", table_prefix, kExportFileStem, number, suffix);
}

StatusOr<std::optional<std::string>> ExportDestination::FindCompleted() {
  ASSIGN_OR_RETURN(std::string text, Get(kManifestName));
  auto manifest = TryParseJsonText(text);
  if (!manifest.is_object() || manifest["export_id"] != export_id_) return std::nullopt;
  RETURN_IF_ERROR(Delete(kExportClaimName));
  return text;
}

Status ExportDestination::Claim() {
  ASSIGN_OR_RETURN(bool claimed, IsClaimed());
  if (claimed) return DeleteFiles();
  RETURN_IF_ERROR(ClaimIfEmpty());
  ASSIGN_OR_RETURN(claimed, IsClaimed());
  if (claimed) return OkStatus();
  return AlreadyExists("cannot export to {}, because it is not empty; choose another prefix",
                       UrlOf(""));
}

Status ExportDestination::ClaimIfEmpty() {
  const auto objects = client_.List(prefix_, {});
  if (absl::IsResourceExhausted(objects.status())) return OkStatus();  // There are very many.
  if (!objects.ok() || !objects->empty()) return objects.status();
  const cloud::AwsCall call{
      .method = "PUT", .headers = {{"if-none-match", "*"}}, .body = export_id_, .idempotent = true};
  const Status status = client_.Send("write", prefix_.WithSuffix(kExportClaimName), call).status();
  return absl::IsAlreadyExists(status) ? OkStatus() : status;
}

Status ExportDestination::Put(std::string_view name, std::string_view bytes) {
  const auto transfer_ms = static_cast<int64_t>(bytes.size() / kMinExportBytesPerMs);
  const cloud::AwsCall call{.method = "PUT",
                            .headers = {{"content-type", "application/octet-stream"}},
                            .body = bytes,
                            .idempotent = true,
                            .limits = {.timeout_ms = kExportPutTimeoutMs + transfer_ms}};
  return client_.Send("write", prefix_.WithSuffix(name), call).status();
}

Status ExportDestination::Complete(std::string_view manifest) {
  RETURN_IF_ERROR(Put(kManifestName, manifest));
  return Delete(kExportClaimName);
}

Status ExportDestination::Discard() {
  ASSIGN_OR_RETURN(const bool claimed, IsClaimed());
  if (!claimed) return OkStatus();
  RETURN_IF_ERROR(DeleteFiles());
  return Delete(kExportClaimName);
}

StatusOr<std::string> ExportDestination::Get(std::string_view name) {
  const cloud::AwsCall call{.method = "GET",
                            .idempotent = true,
                            .limits = {.max_response_bytes = kMaxExportManifestBytes}};
  auto response = client_.Send("read", prefix_.WithSuffix(name), call);
  if (absl::IsNotFound(response.status())) return "";
  RETURN_IF_ERROR(response.status());
  return std::move(response->body);
}

StatusOr<bool> ExportDestination::IsClaimed() {
  ASSIGN_OR_RETURN(const std::string owner, Get(kExportClaimName));
  return owner == export_id_;
}

Status ExportDestination::DeleteFiles() {
  ASSIGN_OR_RETURN(const auto objects, client_.List(prefix_, {}));
  for (const cloud::ObjectInfo& object : objects) {
    const std::string name = object.name.substr(prefix_.key.size());
    if (IsExportFile(name)) RETURN_IF_ERROR(Delete(name));
  }
  return OkStatus();
}

}  // namespace sixfold::server
