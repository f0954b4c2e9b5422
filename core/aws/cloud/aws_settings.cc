#include "core/aws/cloud/aws_settings.h"

#include <absl/strings/str_replace.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>

namespace sixfold::cloud {
namespace {

using AwsProfile = std::map<std::string, std::string>;

constexpr const char* kDefaultAwsRegion = "us-east-1";

std::string WithoutSurroundingSpace(std::string_view text) {
  const size_t first = text.find_first_not_of(" \t\r");
  if (first == std::string_view::npos) return "";
  return std::string(text.substr(first, text.find_last_not_of(" \t\r") - first + 1));
}

std::string FirstNonEmpty(std::initializer_list<std::string> values) {
  for (const std::string& value : values) {
    if (!value.empty()) return value;
  }
  return "";
}

/// Returns the keys of one section of an INI file, or none if the file cannot be read.
AwsProfile ReadProfile(const std::string& path, const std::string& section) {
  AwsProfile profile;
  std::ifstream file(path);
  bool selected = false;
  bool nested = false;  // A key without a value introduces indented settings for one service.
  for (std::string raw; std::getline(file, raw);) {
    const std::string line = WithoutSurroundingSpace(raw);
    if (line.empty() || line[0] == '#' || line[0] == ';' || (nested && raw[0] != line[0])) continue;
    nested = line.ends_with('=');
    if (line[0] == '[') {
      selected = WithoutSurroundingSpace(line.substr(1, line.find(']') - 1)) == section;
    } else if (const size_t equals = line.find('='); selected && equals != std::string::npos) {
      profile[WithoutSurroundingSpace(line.substr(0, equals))] =
          WithoutSurroundingSpace(line.substr(equals + 1));
    }
  }
  return profile;
}

AwsCredentials CredentialsOfProfile(AwsProfile& profile) {
  return {profile["aws_access_key_id"], profile["aws_secret_access_key"],
          profile["aws_session_token"]};
}

/// Returns true if `text` can be placed in a header or a URL without changing its structure.
bool IsPrintableWord(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
}

Status CheckAwsSettings(const AwsSettings& settings) {
  const std::string& endpoint = settings.endpoint;
  const bool is_http = endpoint.starts_with("http://") || endpoint.starts_with("https://");
  if (!endpoint.empty() &&
      (!is_http || !IsPrintableWord(endpoint) || endpoint.find_first_of("@?#") != endpoint.npos))
    return FailedPrecondition("the AWS endpoint must have the form https://host[:port]");
  if (!IsPrintableWord(settings.region) || settings.region.find_first_of("/@?#:") != endpoint.npos)
    return FailedPrecondition("the AWS region must be a name such as {}", kDefaultAwsRegion);
  const AwsCredentials& credentials = settings.credentials;
  if (!IsPrintableWord(credentials.access_key) || !IsPrintableWord(credentials.session_token))
    return MakeStatus(StatusCode::kPermissionDenied,
                      "the AWS access key or session token contains an invalid character");
  return OkStatus();
}

}  // namespace

std::string ProcessEnvironment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

StatusOr<AwsSettings> ResolveAwsSettings(const AwsConfig& config, const Environment& environment) {
  const std::string name = FirstNonEmpty({environment("AWS_PROFILE"), "default"});
  const std::string directory = environment("HOME") + "/.aws/";
  const std::string credentials_path =
      FirstNonEmpty({environment("AWS_SHARED_CREDENTIALS_FILE"), directory + "credentials"});
  AwsProfile secrets = ReadProfile(credentials_path, name);
  AwsProfile profile =
      ReadProfile(FirstNonEmpty({environment("AWS_CONFIG_FILE"), directory + "config"}),
                  name == "default" ? name : "profile " + name);

  AwsSettings settings;
  const auto s3 = config.endpoints.find("s3");
  settings.endpoint =
      FirstNonEmpty({s3 == config.endpoints.end() ? config.endpoint : s3->second,
                     environment("AWS_ENDPOINT_URL_S3"), environment("AWS_ENDPOINT_URL"),
                     secrets["endpoint_url"], profile["endpoint_url"]});
  while (settings.endpoint.ends_with('/')) settings.endpoint.pop_back();
  settings.region =
      FirstNonEmpty({config.region, environment("AWS_REGION"), environment("AWS_DEFAULT_REGION"),
                     secrets["region"], profile["region"], kDefaultAwsRegion});
  for (const AwsCredentials& candidate :
       {AwsCredentials{config.access_key, config.secret_key},
        AwsCredentials{environment("AWS_ACCESS_KEY_ID"), environment("AWS_SECRET_ACCESS_KEY"),
                       environment("AWS_SESSION_TOKEN")},
        CredentialsOfProfile(secrets), CredentialsOfProfile(profile)}) {
    if (candidate.access_key.empty() || candidate.secret_key.empty()) continue;
    settings.credentials = candidate;
    RETURN_IF_ERROR(CheckAwsSettings(settings));
    return settings;
  }
  return MakeStatus(StatusCode::kPermissionDenied,
                    "there are no AWS credentials; set aws.access_key and aws.secret_key, set "
                    "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or add the profile '{}' to {}",
                    name, credentials_path);
}

std::string AmazonHost(std::string_view prefix, std::string_view region) {
  return fmt::format("{}.{}.amazonaws.com{}", prefix, region,
                     region.starts_with("cn-") ? ".cn" : "");
}

std::string WithoutCredentials(std::string_view text, const AwsCredentials& credentials) {
  // A short access key is usually an ordinary word, so it is masked only in a signature's scope.
  constexpr size_t kMinDistinctKeyBytes = 8;
  const std::string& id = credentials.access_key;
  const std::string access_key = id.size() < kMinDistinctKeyBytes ? "Credential=" + id : id;
  std::string masked = absl::StrReplaceAll(
      std::string(text),
      {{credentials.session_token, "***"}, {credentials.secret_key, "***"}, {access_key, "***"}});
  // A signature would let the reader repeat the request for some minutes.
  constexpr std::string_view kSignature = "Signature=";
  for (size_t at = 0; (at = masked.find(kSignature, at)) != masked.npos;) {
    at += kSignature.size();
    masked.replace(at, masked.find_first_not_of("0123456789abcdef", at) - at, "***");
  }
  return masked;
}

}  // namespace sixfold::cloud
