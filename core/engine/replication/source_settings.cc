#include "core/engine/replication/source_settings.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::replication {
namespace {

constexpr size_t kMaxSourceOptionBytes = 1024;

constexpr std::pair<std::string_view, std::string SourceSettings::*> kSourceTextOptions[] = {
    {"SOURCE_HOST", &SourceSettings::host},
    {"SOURCE_USER", &SourceSettings::user},
    {"SOURCE_PASSWORD", &SourceSettings::password},
    {"SOURCE_BIND", &SourceSettings::bind_address},
    {"PRODUCTION_SOCKET", &SourceSettings::production_socket},
    {"SOURCE_COMPRESSION_ALGORITHMS", &SourceSettings::compression_algorithms},
    {"IGNORE_SERVER_IDS", &SourceSettings::ignored_server_ids},
    {"SOURCE_SSL_CA", &SourceSettings::ssl_ca},
    {"SOURCE_SSL_CAPATH", &SourceSettings::ssl_ca_path},
    {"SOURCE_SSL_CERT", &SourceSettings::ssl_certificate},
    {"SOURCE_SSL_KEY", &SourceSettings::ssl_key},
    {"SOURCE_SSL_CIPHER", &SourceSettings::ssl_cipher},
    {"SOURCE_SSL_CRL", &SourceSettings::ssl_crl},
    {"SOURCE_SSL_CRLPATH", &SourceSettings::ssl_crl_path},
    {"SOURCE_TLS_VERSION", &SourceSettings::tls_version},
    {"SOURCE_PUBLIC_KEY_PATH", &SourceSettings::public_key_path},
};

struct SourceNumberOption {
  std::string_view name;
  uint64_t SourceSettings::*member;
  uint64_t highest;
};

constexpr SourceNumberOption kSourceNumberOptions[] = {
    {"SOURCE_PORT", &SourceSettings::port, UINT16_MAX},
    {"SOURCE_AUTO_POSITION", &SourceSettings::auto_position, 1},
    {"SOURCE_CONNECT_RETRY", &SourceSettings::connect_retry_s, UINT32_MAX},
    {"SOURCE_RETRY_COUNT", &SourceSettings::retry_count, UINT64_MAX},
    {"SOURCE_DELAY", &SourceSettings::delay_s, INT32_MAX},
    {"SOURCE_SSL", &SourceSettings::ssl, 1},
    {"SOURCE_SSL_VERIFY_SERVER_CERT", &SourceSettings::verify_server_certificate, 1},
    {"GET_SOURCE_PUBLIC_KEY", &SourceSettings::get_public_key, 1},
};

constexpr std::string_view kHeartbeatOption = "SOURCE_HEARTBEAT_PERIOD";

uint64_t ParseHeartbeatMs(std::string_view value) {
  constexpr double kMaxSeconds = 4'294'967;
  double seconds = -1;
  const auto [end, error] = std::from_chars(value.begin(), value.end(), seconds);
  if (error != std::errc() || end != value.end() || !(seconds >= 0 && seconds <= kMaxSeconds))
    throw MakeError(ErrorCode::kWrongArguments, kHeartbeatOption);
  return static_cast<uint64_t>(std::llround(seconds * 1000));
}

/// Returns true if the value of an unsupported option selects the behavior that Sixfold has anyway.
bool LeavesFeatureOff(std::string_view name, std::string_view value) {
  if (name == "REQUIRE_TABLE_PRIMARY_KEY_CHECK" && EqualNames(value, "STREAM")) return true;
  return value.empty() || value == "0" || EqualNames(value, "OFF");
}

}  // namespace

uint64_t ParseReplicaNumber(std::string_view name, std::string_view value, uint64_t highest) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(value.begin(), value.end(), number);
  if (error != std::errc() || end != value.end() || number > highest)
    throw MakeError(ErrorCode::kWrongArguments, name);
  return number;
}

void SourceSettings::Set(std::string_view name, std::string_view value) {
  if (value.size() > kMaxSourceOptionBytes || value.contains('\0') ||
      (name == "SOURCE_HOST" && value.empty())) {
    throw MakeError(ErrorCode::kWrongArguments, name);
  }
  for (const auto& [known, member] : kSourceTextOptions) {
    if (known == name) return static_cast<void>(this->*member = value);
  }
  const auto* number = std::ranges::find(kSourceNumberOptions, name, &SourceNumberOption::name);
  if (number != std::end(kSourceNumberOptions)) {
    this->*number->member = ParseReplicaNumber(name, value, number->highest);
  } else if (name == kHeartbeatOption) {
    heartbeat_period_ms = ParseHeartbeatMs(value);
  } else if (!LeavesFeatureOff(name, value)) {
    throw MakeError(ErrorCode::kNotSupportedYet, name);
  }
}

ReplicaOptions SourceSettings::Options() const {
  ReplicaOptions options;
  for (const auto& [name, member] : kSourceTextOptions) {
    if (this->*member != SourceSettings().*member) options.emplace_back(name, this->*member);
  }
  for (const SourceNumberOption& option : kSourceNumberOptions)
    options.emplace_back(option.name, std::to_string(this->*option.member));
  options.emplace_back(kHeartbeatOption,
                       fmt::format("{:.3f}", static_cast<double>(heartbeat_period_ms) / 1000));
  return options;
}

bool SourceSettings::IgnoresServer(uint32_t server_id) const {
  return !ignored_server_ids.empty() &&
         fmt::format(" {},", ignored_server_ids).contains(fmt::format(" {},", server_id));
}

}  // namespace sixfold::replication
