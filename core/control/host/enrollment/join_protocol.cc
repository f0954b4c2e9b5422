#include "core/control/host/enrollment/join_protocol.h"

#include <absl/strings/escaping.h>
#include <absl/strings/str_split.h>

#include <nlohmann/json.hpp>
#include <vector>

#include "core/base/json_struct.h"
#include "core/base/json_text.h"
#include "core/control/host/peers/etcd_client.h"

namespace sixfold::control {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(JoinRequest, host, secret, public_key)

namespace {

constexpr std::string_view kJoinTokenPrefix = "sixfold-join-1.";

std::string JoinLineOf(const nlohmann::json& json) { return FormatJsonLossy(json) + "\n"; }

}  // namespace

std::string JoinToken::Encode() const {
  const std::string fields =
      fmt::format("{} {} {} {} {}", host, issuer, issuer_address, ca_fingerprint, secret);
  return fmt::format("{}{}", kJoinTokenPrefix, absl::WebSafeBase64Escape(fields));
}

StatusOr<JoinToken> JoinToken::Parse(const std::string& text) {
  std::string decoded;
  const bool is_token = text.starts_with(kJoinTokenPrefix) &&
                        absl::WebSafeBase64Unescape(text.substr(kJoinTokenPrefix.size()), &decoded);
  const std::vector<std::string> fields = absl::StrSplit(decoded, ' ');
  if (!is_token || fields.size() != 5)
    return InvalidArgument(
        "the token is malformed; copy all of it from the output of `sixfoldctl host add`");
  return JoinToken{fields[0], fields[1], fields[2], fields[3], fields[4]};
}

std::string JoinRequest::Encode() const { return JoinLineOf(*this); }

StatusOr<JoinRequest> JoinRequest::Parse(const std::string& text) {
  return ParseStruct<JoinRequest>(text, "the request to join");
}

std::string JoinReply::Encode(const StatusOr<JoinReply>& reply) {
  if (!reply.ok()) return JoinLineOf({{"error", MessageOf(reply.status())}});
  return JoinLineOf({{"ca", reply->ca},
                     {"certificate", reply->certificate},
                     {"configuration", EncodeBase64(reply->configuration)}});
}

StatusOr<JoinReply> JoinReply::Parse(const std::string& text) try {
  const auto json = ParseJsonText(text);
  if (json.contains("error")) return FailedPrecondition("{}", json.at("error").get<std::string>());
  ASSIGN_OR_RETURN(std::string configuration,
                   DecodeBase64(json.at("configuration").get<std::string>()));
  return JoinReply{json.at("ca"), json.at("certificate"), std::move(configuration)};
} catch (const nlohmann::json::exception&) {
  return Unavailable("the reply is incomplete; get a new token with `sixfoldctl host add`");
}

}  // namespace sixfold::control
