#include "core/migrate/request.h"

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::migrate {
namespace {

[[noreturn]] void RejectSourceUrl() {
  throw MigrationError("--from must have the form mysql://USER@HOST:PORT");
}

std::string PercentDecoded(std::string_view text) {
  std::string decoded;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool escape = text[i] == '%' && i + 2 < text.size() &&
                        absl::ascii_isxdigit(text[i + 1]) && absl::ascii_isxdigit(text[i + 2]);
    decoded += escape ? absl::HexStringToBytes({&text[i + 1], 2}) : std::string(1, text[i]);
    if (escape) i += 2;
  }
  return decoded;
}

void ParseHostAndPort(std::string_view text, ServerAddress* address) {
  const size_t colon = text.rfind(':');
  if (colon != text.npos && !text.ends_with(']')) {
    const std::string_view port = text.substr(colon + 1);
    if (port.size() > 5 || !std::ranges::all_of(port, absl::ascii_isdigit)) RejectSourceUrl();
    address->port = static_cast<int>(ToNumber(port));
    text = text.substr(0, colon);
  }
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  if (text.empty() || text.find('/') != text.npos || address->port < 1 || address->port > 65535)
    RejectSourceUrl();
  // The client library would take "localhost" to mean a Unix socket, and ignore the port.
  address->host = text == "localhost" ? "127.0.0.1" : text;
}

TlsMode TlsModeNamed(const std::string& name) {
  constexpr std::string_view kNames[] = {"DISABLED", "PREFERRED", "REQUIRED", "VERIFY_CA",
                                         "VERIFY_IDENTITY"};
  const auto* found = std::ranges::find(kNames, absl::AsciiStrToUpper(name));
  if (found != std::end(kNames)) return static_cast<TlsMode>(found - kNames);
  throw MigrationError(
      "--ssl-mode must be DISABLED, PREFERRED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY");
}

ServerAddress SourceOfRequest(const nlohmann::json& json) {
  const std::string url = json.at("from");
  ServerAddress source =
      url.empty() && json.contains("verify_replica") ? ServerAddress() : ParseSourceUrl(url);
  source.password = json.at("password");
  constexpr uint64_t kLongerThanLockWaitsS = 35, kOneDayS = 86400;
  source.read_timeout_s = static_cast<int>(
      std::clamp(json.at("timeout_s").get<uint64_t>(), kLongerThanLockWaitsS, kOneDayS));
  source.ca_file = json.at("ssl_ca");
  const std::string mode = json.at("ssl_mode");
  source.tls = TlsModeNamed(!mode.empty()            ? mode
                            : source.ca_file.empty() ? "PREFERRED"
                                                     : "VERIFY_CA");
  if ((source.tls >= TlsMode::kVerifyCa) == source.ca_file.empty())
    throw MigrationError(
        "--ssl-ca is required for VERIFY_CA and VERIFY_IDENTITY, and only for them");
  return source;
}

/// Returns the endpoint of a Sixfold cluster.
ServerAddress ClusterOfRequest(const std::string& address, const std::string& user,
                               const std::string& password) {
  ServerAddress cluster{.user = user, .password = password};
  ParseHostAndPort(address, &cluster);
  if (cluster.host == "0.0.0.0") cluster.host = "127.0.0.1";
  if (cluster.host == "::") cluster.host = "::1";
  return cluster;
}

Request ParseRestoreRequest(const messages::TableRestoreJob& job) {
  return {.restore = job,
          .source = job.source ? ClusterOfRequest(*job.source, job.source_user.value_or(""),
                                                  job.source_password.value_or(""))
                               : ServerAddress(),
          .target = ClusterOfRequest(job.target, job.target_user, job.target_password),
          .as_json = true};
}

}  // namespace

ServerAddress ParseSourceUrl(std::string_view url) {
  constexpr std::string_view kScheme = "mysql://";
  const size_t at = url.rfind('@');
  if (!url.starts_with(kScheme) || at == url.npos || at == kScheme.size()) RejectSourceUrl();
  const std::string_view user = url.substr(kScheme.size(), at - kScheme.size());
  if (user.find(':') != user.npos) {
    throw MigrationError(
        "--from must not contain a password, because other users can see command lines. Use "
        "--password-file, or type the password at the prompt");
  }
  if (url.ends_with('/')) url.remove_suffix(1);
  ServerAddress address{.user = PercentDecoded(user)};
  ParseHostAndPort(url.substr(at + 1), &address);
  return address;
}

Request ParseRequest(const std::string& text) {
  try {
    const auto json = ParseJsonText(text);
    if (json.contains("job")) return ParseRestoreRequest(json.get<messages::TableRestoreJob>());
    const auto flag = [&](const char* name) { return json.value(name, false); };
    const ServerAddress source = SourceOfRequest(json);
    ServerAddress target =
        ClusterOfRequest(json.at("target"), json.at("target_user"), json.at("target_password"));
    // A cluster that hangs must not keep the application waiting.
    if (flag("cutover")) target.read_timeout_s = source.read_timeout_s;
    return {.source = source,
            .target = target,
            .databases = json.at("databases"),
            .threads = std::clamp(json.at("threads").get<int>(), 1, kMaxThreads),
            .chunk_rows = json.at("chunk_rows"),
            .timeout_s = json.at("timeout_s"),
            .check = flag("check"),
            .verify = flag("verify"),
            .verify_replica = flag("verify_replica"),
            .no_verify = flag("no_verify"),
            .cutover = flag("cutover"),
            .resync = flag("resync"),
            .follow = !flag("no_follow"),
            .accounts = !flag("no_accounts"),
            .skip_unsupported = flag("skip_unsupported"),
            .allow_outside_cascades = flag("allow_outside_cascades"),
            .set_read_only = flag("set_read_only"),
            .side_effects = json.value("side_effects", true),
            .as_json = json.at("json")};
  } catch (const nlohmann::json::exception&) {
    // The library's message could quote a password.
    throw MigrationError("the request is malformed; run this program with `sixfoldctl migration`");
  }
}

}  // namespace sixfold::migrate
