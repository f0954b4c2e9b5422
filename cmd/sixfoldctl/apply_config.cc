#include "cmd/sixfoldctl/apply_config.h"

#include <unistd.h>

#include <cerrno>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/outcome.h"
#include "core/config/runtime_mounts.h"
#include "core/control/api/api_server.h"

namespace sixfold::control {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kApplyTimeoutMs = 20'000;

std::string FormatChanges(const Json& response, bool check_only) {
  std::string text;
  const auto add = [&text](std::string_view before, const Json& line) {
    text += fmt::format("{}{}{}", text.empty() ? "" : "\n", before, line.get<std::string>());
  };
  for (const Json& line : response.at("changes")) add(check_only ? "would apply: " : "", line);
  for (const Json& line : response.at("pending")) add("pending: ", line);
  for (const Json& line : response.value("warnings", Json::array())) add("warning: ", line);
  return text.empty() ? "no changes" : text;
}

std::string SerializeJson(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace

StatusOr<std::string> SendApiRequest(const ClusterConfig& cluster, const std::string& method,
                                     const std::string& path, const std::string& body,
                                     uint64_t timeout_ms, const std::function<void()>& on_wait) {
  const auto response = CallApi(cluster.ApiSocket(), {method, path, body}, timeout_ms, on_wait);
  if (!response.ok() && ::access(cluster.ApiSocket().c_str(), W_OK) != 0 && errno == EACCES)
    return FailedPrecondition(
        "permission denied for {}. Run sixfoldctl as root or as the user that runs sixfoldd",
        cluster.ApiSocket());
  if (!response.ok() && cluster.data_dir.ends_with(RuntimeClusterSuffix(cluster.id)))
    return Unavailable(
        "cluster {} is not running: {}. `sixfoldctl cluster list` shows its state, and `sixfoldctl "
        "cluster start` starts it",
        cluster.id, MessageOf(response.status()));
  if (!response.ok())
    return Unavailable(
        "cannot reach sixfoldd of cluster {}: {}. Is it running? Start it with `sixfoldd --config "
        "FILE`",
        cluster.id, MessageOf(response.status()));
  const Json json = Json::parse(response->body, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object())
    return Internal("sixfoldd sent a malformed response: \"{}\"", response->body);
  if (response->http_status != 200)
    return FailedPrecondition("{}", json.value("error", response->body));
  return response->body;
}

std::string ToYamlScalar(const std::string& text) {
  const bool number = !text.empty() && text.find_first_not_of("0123456789.") == text.npos;
  return number ? text : SerializeJson(text);
}

int ApplyConfig(const ClusterConfig& cluster, const std::string& config_path,
                const ApplyOptions& options) {
  const auto response = SendApiRequest(
      cluster, "POST", "/v1/apply",
      SerializeJson(
          {{"config", config_path}, {"check", options.check_only}, {"force", options.force}}),
      kApplyTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json changes = Json::parse(*response);
  return ReportSuccess(options.as_json, changes, FormatChanges(changes, options.check_only));
}

namespace {

/// Validates `text`, writes it to the configuration file and applies it. sixfoldctl writes the file
/// itself because a packaged configuration file is writable only by root, and sixfoldd does not run
/// as root.
int ReplaceAndApply(const ClusterConfig& cluster, const Config& before, const std::string& text,
                    const ApplyOptions& options) {
  const auto dry_run = SendApiRequest(
      cluster, "POST", "/v1/apply",
      SerializeJson(
          {{"config", before.path}, {"check", true}, {"force", options.force}, {"yaml", text}}),
      kApplyTimeoutMs);
  if (!dry_run.ok()) return ReportFailure(MessageOf(dry_run.status()));
  if (options.check_only) {
    const Json changes = Json::parse(*dry_run);
    return ReportSuccess(options.as_json, changes, FormatChanges(changes, /*check_only=*/true));
  }
  if (const Status written = ReplaceConfig(before, text); !written.ok())
    return ReportFailure(MessageOf(written));
  if (ApplyConfig(cluster, before.path, options) == 0) return 0;
  Config replaced = before;
  replaced.text = text;
  if (const Status restored = ReplaceConfig(replaced, before.text); !restored.ok())
    return ReportFailure(MessageOf(restored));
  return ReportFailure(fmt::format("restored the previous contents of {}", before.path));
}

}  // namespace

int EditAndApply(const ClusterConfig& cluster, const std::string& config_path,
                 const ConfigEdit& edit, bool as_json, bool force) {
  const auto config_lock = LockConfigFile(config_path, /*wait=*/true);
  const auto before = LoadConfig(config_path, MissingPassword::kIgnore);
  const auto edited = before.ok() ? EditedConfig(*before, edit) : before;
  if (!edited.ok()) return ReportFailure(MessageOf(edited.status()));
  return ReplaceAndApply(cluster, *before, edited->text, {.as_json = as_json, .force = force});
}

int ApplyFile(const ClusterConfig& cluster, const std::string& config_path, const std::string& file,
              const ApplyOptions& options) {
  const auto config_lock = LockConfigFile(config_path, /*wait=*/true);
  const auto before = LoadConfig(config_path, MissingPassword::kIgnore);
  const auto replacement = LoadConfig(file, MissingPassword::kIgnore);
  for (const auto* const config : {&before, &replacement})
    if (!config->ok()) return ReportFailure(MessageOf(config->status()));
  if (!options.check_only && replacement->text != before->text &&
      !cluster.settings.api_writes_config)
    return ReportFailure(ManuallyManagedMessage(*before));
  return ReplaceAndApply(cluster, *before, replacement->text, options);
}

}  // namespace sixfold::control
