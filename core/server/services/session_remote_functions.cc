#include "core/server/services/session_remote_functions.h"

#include "core/aws/cloud/lambda_client.h"
#include "core/base/uuid.h"
#include "core/engine/txn/outbox/outbox.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/charset.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/services/durable_call.h"
#include "core/server/services/service_caller.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using cloud::InvocationType;

constexpr int64_t kDurableMode = 1;  // The value DURABLE of sixfold_lambda_async_mode.

/// Represents one call that the account and the configuration permit.
class PermittedCall {
 public:
  /// Throws unless the call is permitted.
  PermittedCall(Session& session, std::string_view function, InvocationType type)
      : session_(session),
        caller_(session, cloud::AwsService::kLambda),
        text_(function),
        type_(type) {
    RequireServiceRole(session, ServiceRole::kLambda);
    StatusOr<cloud::LambdaFunction> parsed = cloud::LambdaFunction::Parse(function);
    Require(parsed.status());
    function_ = *std::move(parsed);
    Require(cloud::CheckFunctionAllowed(caller_.aws().config(), function_));
  }

  /// Sends the call and returns the response. The response to an event is discarded.
  std::string Send(std::string_view payload) {
    RequireWithinLimit(payload);
    session_.statement().RecordExternalEffect();
    std::string response;
    const Status status =
        caller_.Wait("Invoking Lambda function", [&](const auto& limits) -> Status {
          ASSIGN_OR_RETURN(response,
                           cloud::InvokeFunction(caller_.aws(), function_,
                                                 {type_, payload, /*call_id=*/"", limits}));
          return OkStatus();
        });
    Require(status);
    if (type_ == InvocationType::kEvent) return "";
    if (types::WellFormedBytes(types::kUtf8mb4Charset, response) != response.size())
      Require(InvalidArgument("the response of Lambda function '{}' is not UTF-8", function_.name));
    return response;
  }

  /// Adds the call to the session's transaction and returns its ID.
  std::string AddToTransaction(std::string_view payload) {
    // The calls of the commits whose row locks this transaction has taken must be announced first.
    session_.transaction_state().AwaitDependencies();
    const Uuid id = Uuid::Generate(session_.random());
    RequireWithinLimit(PayloadWithCallId(payload, id));
    const CallQueueName queue{session_.server().instance().cluster().storage_id(), text_};
    try {
      txn::Outbox::Add(session_.transaction(), {.queue = queue.ToString(),
                                                .id = id,
                                                .created_us = session_.clock().WallMicros(),
                                                .account = session_.account(),
                                                .payload = std::string(payload)});
    } catch (const SqlError& error) {
      if (error.code() != ErrorCode::kOptionPreventsStatement &&
          error.code() != ErrorCode::kCantExecuteInReadOnlyTransaction)
        throw;
      throw SqlError(
          error.code(), error.sqlstate(),
          error.message() +
              " (a durable call of lambda_async is a write; make it in a read-write "
              "transaction on the writer, or set sixfold_lambda_async_mode = IMMEDIATE)");
    }
    return id.ToString();
  }

 private:
  void Require(const Status& status) const {
    if (!status.ok()) caller_.Fail(status);
  }

  void RequireWithinLimit(std::string_view payload) const {
    const size_t limit = cloud::MaxPayloadBytes(type_);
    if (payload.size() <= limit) return;
    caller_.Fail(
        InvalidArgument("the payload for Lambda function '{}' has {} bytes; the limit is {}",
                        function_.name, payload.size(), limit));
  }

  Session& session_;
  ServiceCaller caller_;
  const std::string_view text_;  // The name or ARN as the statement gave it.
  const InvocationType type_;
  cloud::LambdaFunction function_;
};

}  // namespace

std::string SessionRemoteFunctions::CallSync(std::string_view function, std::string_view payload) {
  return PermittedCall(session_, function, InvocationType::kRequestResponse).Send(payload);
}

std::string SessionRemoteFunctions::CallAsync(std::string_view function, std::string_view payload) {
  PermittedCall call(session_, function, InvocationType::kEvent);
  const bool durable =
      session_.settings().Variable(vars::LambdaAsyncMode()).integer == kDurableMode;
  return durable ? call.AddToTransaction(payload) : call.Send(payload);
}

}  // namespace sixfold::server
