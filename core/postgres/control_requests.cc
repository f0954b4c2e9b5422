#include "core/postgres/control_requests.h"

#include <unistd.h>

#include <nlohmann/json.hpp>

#include "core/base/log.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/messages/table_sizes.h"
#include "core/postgres/counters.h"
#include "core/postgres/postmaster/admin_statements.h"

namespace sixfold::postgres {
namespace {

constexpr uint64_t kAdminStatementTimeoutMs = 10'000;
constexpr size_t kMaxWaitingCounts = 16;
constexpr useconds_t kDrainPollUs = 10'000;

/// Shortens the shutdown that follows with a checkpoint, and lets the open transactions end.
void AwaitQuietMoment(const Instance& instance, const Clock& clock, uint64_t timeout_ms) {
  const uint64_t end_ms = clock.MonotonicMillis() + timeout_ms;
  auto session = instance.OpenSession(timeout_ms);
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
    RunInBackground(reply, [&instance, configure]() -> StatusOr<std::string> {
      RETURN_IF_ERROR(instance.Configure(*configure));
      return EncodeSuccess(messages::ConfigureResult{instance.configuration().PendingChanges()});
    });
  } else if (const auto check = request.As<messages::CheckParametersCommand>()) {
    RunInBackground(reply, [this, check] { return CheckParameters(*check); });
  } else if (request.Is<messages::ParametersCommand>()) {
    RunStatements(reply, [&configuration = instance.configuration()](AdminSession& session) {
      return ListSettings(session, configuration.Sources(), configuration.PendingChanges());
    });
  } else {
    return false;
  }
  return true;
}

bool ControlRequests::ServeAdminCommand(const ReceivedCommand& request, const Reply& reply) {
  if (request.Is<messages::CountersCommand>()) {
    Count(reply);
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
  const bool is_writer = parts_.instance.is_writer();
  if (!is_writer) parts_.state.SetDraining(true);
  if (!is_writer || timeout_ms == 0) return reply(EncodeSuccess());
  RunInBackground(reply, [this, timeout_ms] {
    AwaitQuietMoment(parts_.instance, parts_.clock, timeout_ms);
    return EncodeSuccess();
  });
}

StatusOr<std::string> ControlRequests::CheckParameters(
    const messages::CheckParametersCommand& command) const {
  const ParameterCatalog& catalog = parts_.instance.configuration().catalog();
  messages::ParameterFindings findings;
  TextMap values;
  for (const auto& [name, value] : command.parameters) {
    if (!catalog.IsDynamic(name)) findings.static_names.push_back(name);
    if (value) values[name] = *value;
  }
  RETURN_IF_ERROR(catalog.Check(values));
  return EncodeSuccess(findings);
}

void ControlRequests::Count(const Reply& reply) {
  counter_replies_.push_back(reply);
  if (counter_replies_.size() > kMaxWaitingCounts) {
    counter_replies_.pop_back();
    return reply(EncodeRefusal(Unavailable("PostgreSQL does not respond")));
  }
  if (counter_replies_.size() > 1) return;
  const auto answer = std::make_shared<std::string>();
  const uint64_t uptime_s = (parts_.clock.MonotonicMillis() - started_ms_) / 1000;
  counting_worker_.Run([=, this] { *answer = DescribeCounters(parts_.instance, uptime_s); },
                       [=, this] {
                         for (const Reply& each : std::exchange(counter_replies_, {}))
                           each(*answer);
                       });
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
  RunInBackground(reply, [this, statements = std::move(statements)]() -> StatusOr<std::string> {
    ASSIGN_OR_RETURN(AdminSession session, parts_.instance.OpenSession(kAdminStatementTimeoutMs));
    return statements(session);
  });
}

}  // namespace sixfold::postgres
