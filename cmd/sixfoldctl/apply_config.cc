#include "cmd/sixfoldctl/apply_config.h"

#include <unistd.h>

#include <cerrno>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/outcome.h"
#include "core/control/api/api_server.h"

namespace sixfold::control {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kApplyLimitMs = 20'000;

std::string InWords(const Json& answer, bool check_only) {
  std::string text;
  const auto add = [&text](std::string_view before, const Json& line) {
    text += fmt::format("{}{}{}", text.empty() ? "" : "\n", before, line.get<std::string>());
  };
  for (const Json& line : answer.at("changes")) add(check_only ? "would apply: " : "", line);
  for (const Json& line : answer.at("pending")) add("pending: ", line);
  for (const Json& line : answer.value("warnings", Json::array())) add("warning: ", line);
  return text.empty() ? "no changes" : text;
}

std::string Dumped(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace

StatusOr<std::string> AskApi(const ClusterConfig& cluster, const std::string& method,
                             const std::string& path, const std::string& body, uint64_t limit_ms,
                             const std::function<void()>& meanwhile) {
  const auto answer = CallApi(cluster.ApiSocket(), {method, path, body}, limit_ms, meanwhile);
  if (!answer.ok() && ::access(cluster.ApiSocket().c_str(), W_OK) != 0 && errno == EACCES)
    return FailedPrecondition(
        "permission denied for {}. Run sixfoldctl as root or as the user that runs sixfoldd",
        cluster.ApiSocket());
  if (!answer.ok())
    return Unavailable(
        "cannot reach sixfoldd of cluster {}: {}. Is it running? Start it with `sixfoldd --config "
        "FILE`",
        cluster.id, MessageOf(answer.status()));
  const Json json = Json::parse(answer->body, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object())
    return Internal("sixfoldd sent a malformed response: \"{}\"", answer->body);
  if (answer->http_status != 200)
    return FailedPrecondition("{}", json.value("error", answer->body));
  return answer->body;
}

std::string YamlOf(const std::string& text) {
  const bool number = !text.empty() && text.find_first_not_of("0123456789.") == text.npos;
  return number ? text : Dumped(text);
}

int ApplyConfig(const ClusterConfig& cluster, const std::string& config_path,
                const ApplyOptions& options) {
  const auto answer = AskApi(
      cluster, "POST", "/v1/apply",
      Dumped({{"config", config_path}, {"check", options.check_only}, {"force", options.force}}),
      kApplyLimitMs);
  if (!answer.ok()) return Fail(MessageOf(answer.status()));
  const Json changes = Json::parse(*answer);
  return Done(options.as_json, changes, InWords(changes, options.check_only));
}

namespace {

/// Validates `text`, writes it to the configuration file and applies it. sixfoldctl writes the file
/// itself because a packaged configuration file is writable only by root, and sixfoldd does not run
/// as root.
int ReplaceAndApply(const ClusterConfig& cluster, const Config& before, const std::string& text,
                    const ApplyOptions& options) {
  const auto considered = AskApi(
      cluster, "POST", "/v1/apply",
      Dumped({{"config", before.path}, {"check", true}, {"force", options.force}, {"yaml", text}}),
      kApplyLimitMs);
  if (!considered.ok()) return Fail(MessageOf(considered.status()));
  if (options.check_only) {
    const Json changes = Json::parse(*considered);
    return Done(options.as_json, changes, InWords(changes, /*check_only=*/true));
  }
  if (const Status written = ReplaceConfig(before, text); !written.ok())
    return Fail(MessageOf(written));
  if (ApplyConfig(cluster, before.path, options) == 0) return 0;
  Config replaced = before;
  replaced.text = text;
  if (const Status restored = ReplaceConfig(replaced, before.text); !restored.ok())
    return Fail(MessageOf(restored));
  return Fail(fmt::format("restored the previous contents of {}", before.path));
}

}  // namespace

int EditAndApply(const ClusterConfig& cluster, const std::string& config_path,
                 const ConfigEdit& edit, bool as_json, bool force) {
  const auto turn = TakeConfigTurn(config_path, /*wait=*/true);
  const auto before = LoadConfig(config_path, MissingPassword::kIgnore);
  const auto edited = before.ok() ? EditedConfig(*before, edit) : before;
  if (!edited.ok()) return Fail(MessageOf(edited.status()));
  return ReplaceAndApply(cluster, *before, edited->text, {.as_json = as_json, .force = force});
}

int ApplyFile(const ClusterConfig& cluster, const std::string& config_path, const std::string& file,
              const ApplyOptions& options) {
  const auto turn = TakeConfigTurn(config_path, /*wait=*/true);
  const auto before = LoadConfig(config_path, MissingPassword::kIgnore);
  const auto wanted = LoadConfig(file, MissingPassword::kIgnore);
  for (const auto* const config : {&before, &wanted})
    if (!config->ok()) return Fail(MessageOf(config->status()));
  if (!options.check_only && wanted->text != before->text && !cluster.settings.api_writes_config)
    return Fail(KeptByHand(*before));
  return ReplaceAndApply(cluster, *before, wanted->text, options);
}

}  // namespace sixfold::control
