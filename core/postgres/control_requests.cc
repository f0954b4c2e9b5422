#include "core/postgres/control_requests.h"

#include <unistd.h>

#include <nlohmann/json.hpp>

#include "core/base/log.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/messages/table_sizes.h"
#include "core/postgres/postmaster/admin_statements.h"

namespace sixfold::postgres {
namespace {

constexpr uint64_t kAdminStatementTimeoutMs = 10'000;
constexpr useconds_t kDrainPollUs = 10'000;

/// Shortens the shutdown that follows with a checkpoint, and lets the open transactions end.
void AwaitQuietMoment(const Postmaster& postmaster, const Clock& clock, uint64_t timeout_ms) {
  const uint64_t end_ms = clock.MonotonicMillis() + timeout_ms;
  auto session = postmaster.OpenSession(timeout_ms);
  if (!session.ok() || !session->Execute("CHECKPOINT").ok()) return;
  while (clock.MonotonicMillis() < end_ms && HasOpenTransactions(*session).value_or(false))
    ::usleep(kDrainPollUs);
}

}  // namespace

ControlRequests::ControlRequests(Dependencies dependencies)
    : parts_(std::move(dependencies)),
      promoter_(parts_.loop, parts_.instance, parts_.state,
                std::bind_front(&Instance::Promote, &parts_.instance)) {}

void ControlRequests::Serve(const std::string& text, const Reply& reply) try {
  const ReceivedCommand request(text);
  if (!request.name())
    return reply(EncodeRefusal("invalid request: expected a JSON object with the key \"cmd\""));
  if (ServeRoleCommand(request, reply) || ServeParameterCommand(request, reply) ||
      ServeAdminCommand(request, reply))
    return;
  reply(EncodeRefusal(
      fmt::format("a PostgreSQL instance does not support the command \"{}\"", *request.name())));
} catch (const nlohmann::json::exception& error) {
  reply(EncodeRefusal(error.what()));
}

bool ControlRequests::ServeRoleCommand(const ReceivedCommand& request, const Reply& reply) {
  if (request.Is<messages::StatusCommand>()) {
    messages::InstanceStatusResult status = instance::DescribeRole(parts_.instance);
    status.sessions = parts_.sessions.size();
    reply(EncodeSuccess(status));
  } else if (const auto promote = request.As<messages::PromoteCommand>()) {
    promoter_.Promote(*promote, reply);
  } else if (request.Is<messages::DemoteCommand>() || request.Is<messages::ShutdownCommand>()) {
    parts_.stop([reply] { reply(EncodeSuccess()); });
  } else if (request.Is<messages::ReplaceProcessCommand>()) {
    const messages::SessionCounts counts{.closed = parts_.sessions.size()};
    parts_.stop([reply, counts] { reply(EncodeSuccess(counts)); });
  } else if (const auto drain = request.As<messages::DrainCommand>()) {
    Drain(drain->drain_timeout_ms, reply);
  } else if (request.Is<messages::UndrainCommand>()) {
    parts_.state.SetDraining(false);
    reply(EncodeSuccess());
  } else {
    return false;
  }
  return true;
}

bool ControlRequests::ServeParameterCommand(const ReceivedCommand& request, const Reply& reply) {
  Instance& instance = parts_.instance;
  if (const auto configure = request.As<messages::ConfigureCommand>()) {
    instance.Configure(*configure);
    reply(EncodeSuccess(messages::ConfigureResult{instance.PendingChanges()}));
  } else if (const auto check = request.As<messages::CheckParametersCommand>()) {
    RunInBackground(reply, [this, check] { return CheckParameters(*check); });
  } else if (request.Is<messages::ParametersCommand>()) {
    RunStatements(reply, [&instance](AdminSession& session) {
      return ListSettings(session, instance.ParameterSources(), instance.PendingChanges());
    });
  } else {
    return false;
  }
  return true;
}

bool ControlRequests::ServeAdminCommand(const ReceivedCommand& request, const Reply& reply) {
  if (request.Is<messages::CountersCommand>()) {
    const uint64_t uptime_s = (parts_.clock.MonotonicMillis() - started_ms_) / 1000;
    reply(EncodeSuccess(nlohmann::json{{"uptime_s", uptime_s}}));
  } else if (request.Is<messages::TablesCommand>()) {
    reply(EncodeRefusal(CheckEngineHas(kPostgresqlEngine, Feature::kTableSizes)));
  } else if (const auto list = request.As<messages::SessionsCommand>()) {
    RunStatements(reply, [=](AdminSession& session) { return ListSessions(session, list->after); });
  } else if (const auto kill = request.As<messages::KillCommand>()) {
    RunStatements(reply, [=](AdminSession& session) {
      return KillSession(session, kill->session, kill->query_only);
    });
  } else if (const auto reset = request.As<messages::ResetPasswordCommand>()) {
    RunStatements(reply, [reset, user = parts_.instance.cluster().master_user](auto& session) {
      return ResetMasterPassword(session, user, reset->password);
    });
  } else {
    return false;
  }
  return true;
}

void ControlRequests::Drain(uint64_t timeout_ms, const Reply& reply) {
  const Postmaster* const postmaster = parts_.instance.postmaster();
  if (postmaster == nullptr) parts_.state.SetDraining(true);
  if (postmaster == nullptr || timeout_ms == 0) return reply(EncodeSuccess());
  RunInBackground(reply, [this, postmaster, timeout_ms] {
    AwaitQuietMoment(*postmaster, parts_.clock, timeout_ms);
    return EncodeSuccess();
  });
}

StatusOr<std::string> ControlRequests::CheckParameters(
    const messages::CheckParametersCommand& command) const {
  messages::ParameterFindings findings;
  TextMap values;
  for (const auto& [name, value] : command.parameters) {
    findings.static_names.push_back(name);
    if (value) values[name] = *value;
  }
  RETURN_IF_ERROR(parts_.instance.CheckParameters(values));
  return EncodeSuccess(findings);
}

void ControlRequests::RunInBackground(const Reply& reply,
                                      std::function<StatusOr<std::string>()> job) {
  worker_.Run(
      [reply, job = std::move(job)] {
        const StatusOr<std::string> result = job();
        reply(result.ok() ? *result : EncodeRefusal(result.status()));
      },
      [] {});
}

void ControlRequests::RunStatements(const Reply& reply, Statements statements) {
  const Postmaster* const postmaster = parts_.instance.postmaster();
  if (postmaster == nullptr)
    return reply(EncodeRefusal(Unavailable("it is a reader, and only the writer runs PostgreSQL")));
  RunInBackground(reply, [postmaster, statements]() -> StatusOr<std::string> {
    ASSIGN_OR_RETURN(AdminSession session, postmaster->OpenSession(kAdminStatementTimeoutMs));
    return statements(session);
  });
}

}  // namespace sixfold::postgres
