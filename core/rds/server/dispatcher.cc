#include "core/rds/server/dispatcher.h"

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/api/permissions.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kInvalidAction{"InvalidAction"};
constexpr ErrorCode kUnknownOperation{"UnknownOperationException"};
constexpr ErrorCode kWrongRegion{"SignatureDoesNotMatch", 403};
constexpr size_t kMaxQuotedActionBytes = 100;

std::string CallerOf(const Signer& signer) {
  return fmt::format("access key {} ({})", signer.key.access_key, signer.key.role);
}

ApiRole RoleOfKey(const AccessKey& key) {
  return control::ParseApiRole(key.role).value_or(ApiRole::kUnauthenticated);
}

bool MayCall(const AccessKey& key, const Action& action) {
  return control::Permits(RoleOfKey(key), action.role);
}

/// Converts the exception that is being handled. Anything but an AwsError is a bug.
AwsError CurrentError(const std::string& request_id) {
  try {
    throw;
  } catch (const AwsError& error) {
    return error;
  } catch (const std::exception& error) {
    log::Error("request {} failed: {}", request_id, error.what());
    return AwsError(kInternalFailure, "The request failed. See rds-api.log for request {}.",
                    request_id);
  }
}

}  // namespace

Dispatcher::Dispatcher(Config config, ActionTable actions, KeySource keys, const Clock& clock)
    : config_(std::move(config)),
      actions_(std::move(actions)),
      keys_(std::move(keys)),
      clock_(clock),
      audit_(clock, config_.clusters.front().LogFile(control::kAdminAuditProgram, "")) {}

Signer Dispatcher::Authenticate(const control::ApiRequest& request) const {
  Signer signer = VerifySignature(request, keys_, clock_.WallMicros() / 1'000'000);
  const std::string& region = config_.rds_api->region;
  // Clients sign requests to the global endpoint of STS for us-east-1.
  if (!region.empty() && signer.region != region && signer.service != "sts")
    throw AwsError(kWrongRegion,
                   "The request is signed for the region {}, but this server is in {}.",
                   signer.region, region);
  return signer;
}

control::HttpResponse Dispatcher::Execute(const control::ApiRequest& request,
                                          const Signer& signer) {
  const std::string id = control::NewRequestId();
  WireProtocol protocol(request, id);
  bool audited = false;
  try {
    const ServiceInfo& service = FindService(signer.service);
    protocol.set_service(service);
    DecodedRequest decoded = protocol.Decode();
    const Action& action = FindAction(service, decoded.action);
    audited = action.role > ApiRole::kViewer && service.service != Service::kDataApi;
    // The parameters of a refused request are left out, because they could flood the log.
    if (audited)
      audit_.RecordRequest(
          id, {.caller = CallerOf(signer),
               .address = request.address,
               .action = fmt::format("{}:{}", service.signing_name, action.name),
               .parameters = MayCall(signer.key, action) ? FormatJson(decoded.parameters) : ""});
    const Json result = RunAction(action, Parameters(std::move(decoded.parameters)), signer);
    if (audited) audit_.RecordResult(id, 200, "");
    return protocol.EncodeResult(action.name, result);
  } catch (const std::exception&) {
    const AwsError error = CurrentError(id);
    if (audited) audit_.RecordResult(id, error.code().http_status, error.what());
    return protocol.EncodeError(error);
  }
}

const Action& Dispatcher::FindAction(const ServiceInfo& service, const std::string& name) const {
  for (const auto& [offered_by, action] : actions_.entries())
    if (offered_by == service.service && (action.path.empty() ? action.name : action.path) == name)
      return action;
  throw AwsError(service.version.empty() ? kUnknownOperation : kInvalidAction,
                 "Sixfold does not support the action {} of the service {}. The supported actions "
                 "are listed in docs/reference/aws-actions.md.",
                 name.substr(0, kMaxQuotedActionBytes), service.signing_name);
}

Json Dispatcher::RunAction(const Action& action, const Parameters& parameters,
                           const Signer& signer) {
  if (!MayCall(signer.key, action))
    throw AwsError(kAccessDenied, "The access key {} has the role {}, but {} requires {}.",
                   signer.key.access_key, signer.key.role, action.name, NameOf(action.role));
  parameters.CheckSupported(action.parameters);
  const Account account{config_.rds_api->account_id, signer.region};
  const ControlClient control(config_, CallerOf(signer), RoleOfKey(signer.key));
  return action.run({parameters, signer.key, account, config_, control, locks_, clock_});
}

}  // namespace sixfold::rds
