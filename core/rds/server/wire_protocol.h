// Translates between HTTP and actions, in the three protocols that the services use:
//
// clang-format off
//   protocol   services                              action in       parameters   response
//   query      RDS, STS, CloudWatch                  field Action    form         XML
//   JSON       Performance Insights, Secrets         X-Amz-Target    JSON body    JSON
//              Manager, CloudWatch in newer SDKs
//   REST-JSON  Data API                              path            JSON body    JSON
// clang-format on
#pragma once

#include <string>
#include <string_view>

#include "core/control/api/api_server.h"
#include "core/rds/action/action.h"

namespace sixfold::rds {

struct ServiceInfo {
  Service service;
  std::string_view signing_name;  // The name in the credential scope of a signature.
  std::string_view version;       // Empty for a service without the query protocol.
  std::string_view xml_namespace;
  /// The service's codes for an invalid parameter and for a missing permission. They are empty if
  /// it uses the common codes.
  std::string_view invalid_code;
  std::string_view denied_code;
};

/// Returns the service with this signing name. Throws AwsError if the server does not offer it.
const ServiceInfo& FindService(const std::string& signing_name);

struct DecodedRequest {
  std::string action;  // The name of the action, or its path in the REST-JSON protocol.
  Json parameters;     // An object.
};

class WireProtocol {
 public:
  /// Selects the protocol of a request, which must outlive the object.
  WireProtocol(const control::ApiRequest& request, std::string request_id);

  /// Sets the service, which determines the XML namespace and the codes of errors.
  void set_service(const ServiceInfo& service) { service_ = &service; }
  /// Parses the request, after set_service(). Throws AwsError if it is malformed.
  DecodedRequest Decode() const;
  control::HttpResponse EncodeResult(std::string_view action, const Json& result) const;
  control::HttpResponse EncodeError(const AwsError& error) const;

 private:
  enum class Kind { kQuery, kJson, kRestJson };

  DecodedRequest DecodeQuery() const;
  ErrorCode TranslateCode(ErrorCode code) const;
  control::HttpResponse Response(int http_status, std::string body) const;

  const control::ApiRequest& request_;
  const std::string request_id_;
  const Kind kind_;
  const ServiceInfo* service_;
};

}  // namespace sixfold::rds
