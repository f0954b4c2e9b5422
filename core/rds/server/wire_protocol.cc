#include "core/rds/server/wire_protocol.h"

#include "core/base/json_text.h"
#include "core/rds/protocol/query_string.h"
#include "core/rds/protocol/response_text.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kMissingAction{"MissingAction"};
constexpr ErrorCode kSerializationError{"SerializationException"};
constexpr ErrorCode kUnknownService{"InvalidAction"};
constexpr int kMaxJsonDepth = 32;
constexpr size_t kMaxJsonMembers = 64;  // Parsing takes quadratic time in the size of an object.
constexpr char kTargetHeader[] = "x-amz-target";

constexpr ServiceInfo kServices[] = {
    {Service::kRds, "rds", "2014-10-31", "http://rds.amazonaws.com/doc/2014-10-31/", "", ""},
    {Service::kSts, "sts", "2011-06-15", "https://sts.amazonaws.com/doc/2011-06-15/", "", ""},
    {Service::kCloudWatch, "monitoring", "2010-08-01",
     "http://monitoring.amazonaws.com/doc/2010-08-01/", "", ""},
    {Service::kPerformanceInsights, "pi", "", "", "InvalidArgumentException",
     "NotAuthorizedException"},
    {Service::kSecretsManager, "secretsmanager", "", "", "InvalidParameterException",
     "AccessDeniedException"},
    {Service::kDataApi, "rds-data", "", "", "BadRequestException", "AccessDeniedException"}};

Json ParseJsonBody(const std::string& body) {
  size_t members[kMaxJsonDepth + 2] = {};  // The members seen in the open object of each depth.
  const auto check_limits = [&members](int depth, Json::parse_event_t event, Json&) {
    if (depth > kMaxJsonDepth ||
        (event == Json::parse_event_t::key && ++members[depth] > kMaxJsonMembers))
      throw AwsError(kSerializationError, "The body is nested too deeply or has too many members.");
    if (event == Json::parse_event_t::object_start) members[depth + 1] = 0;
    return true;
  };
  Json json = TryParseJsonText<Json>(body.empty() ? "{}" : body, check_limits);
  if (!json.is_object()) throw AwsError(kSerializationError, "The body is not a JSON object.");
  return json;
}

}  // namespace

const ServiceInfo& FindService(const std::string& signing_name) {
  for (const ServiceInfo& service : kServices)
    if (service.signing_name == signing_name) return service;
  throw AwsError(kUnknownService,
                 "Sixfold does not offer the service {}. It offers rds, rds-data, pi, cloudwatch, "
                 "secretsmanager and sts.",
                 signing_name);
}

WireProtocol::WireProtocol(const control::ApiRequest& request, std::string request_id)
    : request_(request),
      request_id_(std::move(request_id)),
      kind_(request.headers.contains(kTargetHeader) ? Kind::kJson
            : request.path != "/"                   ? Kind::kRestJson
                                                    : Kind::kQuery),
      service_(&kServices[0]) {}

DecodedRequest WireProtocol::Decode() const {
  if (kind_ == Kind::kQuery) return DecodeQuery();
  if (request_.headers.contains("smithy-protocol"))
    throw AwsError(kSerializationError,
                   "Sixfold does not support the CBOR protocol. Use a client that sends query or "
                   "JSON requests.");
  if (request_.method != "POST") throw AwsError(kMissingAction, "The method must be POST.");
  if (kind_ == Kind::kRestJson) return {request_.path, ParseJsonBody(request_.body)};
  const std::string& target = request_.headers.at(kTargetHeader);
  return {target.substr(target.rfind('.') + 1), ParseJsonBody(request_.body)};
}

DecodedRequest WireProtocol::DecodeQuery() const {
  auto fields = DecodeForm(request_.query_text + "&" + request_.body);
  const auto action = fields.extract("Action"), version = fields.extract("Version");
  if (!action || service_->version.empty())
    throw AwsError(kMissingAction, "The request does not name an action.");
  if (!version || version.mapped() != service_->version)
    throw AwsError(kInvalidParameterValue, "The parameter Version must be {}.", service_->version);
  return {action.mapped(), BuildParameterTree(fields)};
}

control::HttpResponse WireProtocol::Response(int http_status, std::string body) const {
  const char* const type = kind_ == Kind::kQuery      ? "text/xml"
                           : kind_ == Kind::kRestJson ? "application/json"
                           : service_->service == Service::kCloudWatch
                               ? "application/x-amz-json-1.0"
                               : "application/x-amz-json-1.1";
  return {
      http_status, std::move(body), {{"Content-Type", type}, {"x-amzn-RequestId", request_id_}}};
}

control::HttpResponse WireProtocol::EncodeResult(std::string_view action,
                                                 const Json& result) const {
  if (kind_ != Kind::kQuery) return Response(200, EncodeJson(result));
  const Json content{{fmt::format("{}Result", action), result},
                     {"ResponseMetadata", {{"RequestId", request_id_}}}};
  return Response(200,
                  EncodeXml(fmt::format("{}Response", action), service_->xml_namespace, content));
}

ErrorCode WireProtocol::TranslateCode(ErrorCode code) const {
  if (service_->invalid_code.empty()) return code;
  for (const ErrorCode& invalid :
       {kInvalidParameterValue, kInvalidParameterCombination, kMissingParameter})
    if (code.name == invalid.name) return {service_->invalid_code};
  if (code.name == kAccessDenied.name) return {service_->denied_code, code.http_status};
  return code;
}

control::HttpResponse WireProtocol::EncodeError(const AwsError& error) const {
  const auto [name, http_status] = TranslateCode(error.code());
  const char* const party = http_status < 500 ? "Sender" : "Receiver";
  if (kind_ == Kind::kQuery) {
    const Json content{{"Error", {{"Type", party}, {"Code", name}, {"Message", error.what()}}},
                       {"RequestId", request_id_}};
    return Response(http_status, EncodeXml("ErrorResponse", service_->xml_namespace, content));
  }
  auto response = Response(http_status, EncodeJson({{"__type", name}, {"message", error.what()}}));
  response.headers["x-amzn-ErrorType"] = name;
  if (service_->service == Service::kCloudWatch)
    response.headers["x-amzn-query-error"] = fmt::format("{};{}", name, party);
  return response;
}

}  // namespace sixfold::rds
