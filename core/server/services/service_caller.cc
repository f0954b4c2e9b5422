#include "core/server/services/service_caller.h"

#include <absl/cleanup/cleanup.h>

#include "core/base/blocking.h"
#include "core/engine/catalog/builtin_roles.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {

void RequireServiceRole(Session& session, ServiceRole role) {
  session.server().accounts().RequireBuiltinRole(
      session, catalog::kBuiltinRoleNames[static_cast<size_t>(role)]);
}

ServiceCaller::ServiceCaller(Session& session, cloud::AwsService service)
    : session_(session), service_(service), client_(session.server().services().Current(service)) {}

Status ServiceCaller::Wait(std::string_view state,
                           const std::function<Status(const cloud::CallLimits&)>& work) {
  session_.CheckKilledOrTimedOut();
  // A request cannot be undone, so it must not reveal a commit that may still be refused.
  session_.transaction_state().AwaitDependencies();
  if (txn::Transaction* open = session_.transaction_state().current()) open->ReleaseViews();
  ServiceClients& services = session_.server().services();
  if (!services.TryBeginWait(service_))
    Fail(Unavailable("{} sessions are already waiting for this service; try again later",
                     ServiceClients::kMaxWaitingSessions));
  const absl::Cleanup end_wait = [&] { services.EndWait(service_); };
  Status status = Block(state, work);
  if (!status.ok()) session_.CheckKilledOrTimedOut();
  return status;
}

Status ServiceCaller::Block(std::string_view state,
                            const std::function<Status(const cloud::CallLimits&)>& work) {
  SessionActivity& activity = session_.activity();
  std::string previous_state = activity.ExchangeState(std::string(state));
  activity.set_waits_for(txn::WaitFor::kService);
  const absl::Cleanup restore = [&] {
    activity.set_waits_for(txn::WaitFor::kNothing);
    activity.ExchangeState(std::move(previous_state));
  };
  const BlockingScope blocking;
  return work({.cancelled = [&session = session_] {
    return session.activity().killed() != KillKind::kNone || session.statement().TimedOut();
  }});
}

cloud::HttpResponse ServiceCaller::Call(std::string_view state, cloud::AwsCall call) {
  call.service = service_;
  cloud::HttpResponse response;
  const Status status = Wait(state, [&](const cloud::CallLimits& limits) -> Status {
    call.limits.cancelled = limits.cancelled;
    ASSIGN_OR_RETURN(response, aws().Call(call));
    return OkStatus();
  });
  if (!status.ok()) Fail(status);
  return response;
}

void ServiceCaller::Fail(const Status& status) const {
  const std::string_view name = cloud::ToString(service_);
  std::string_view cause = MessageOf(status);
  if (cause.starts_with(fmt::format("{}: ", name))) cause.remove_prefix(name.size() + 2);
  if (service_ == cloud::AwsService::kS3) throw MakeError(ErrorCode::kS3Service, cause);
  if (service_ == cloud::AwsService::kLambda) throw MakeError(ErrorCode::kLambdaService, cause);
  throw MakeError(ErrorCode::kMachineLearningService, fmt::format("{} error: {}", name, cause));
}

}  // namespace sixfold::server
