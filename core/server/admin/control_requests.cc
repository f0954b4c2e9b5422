#include "core/server/admin/control_requests.h"

#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/base/os/process_memory.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/messages/table_sizes.h"
#include "core/cluster/topology/control_socket.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/sql_error.h"
#include "core/instance/instance_memory.h"
#include "core/instance/server_state.h"
#include "core/server/admin/admin_commands.h"
#include "core/server/admin/largest_tables.h"
#include "core/server/admin/lock_waits.h"
#include "core/server/admin/scheduled_events.h"
#include "core/server/backtrack/backtrack_requests.h"
#include "core/server/bootstrap.h"
#include "core/server/capacity/instance_capacity.h"
#include "core/server/connection_registry.h"
#include "core/server/handoff/graceful_shutdown.h"
#include "core/server/handoff/handoff_port.h"
#include "core/server/instance.h"
#include "core/server/monitor/load_samples.h"
#include "core/server/monitor/past_waits.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/connection.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/replication/blue_green/standby_schema.h"
#include "core/server/replication/forwarding/write_forwarding.h"
#include "core/server/replication/multi_writer/writer_group.h"
#include "core/server/replication/replica/replica.h"
#include "core/server/replication/source/binlog_source.h"
#include "core/server/server.h"
#include "core/server/services/durable_call_sender.h"
#include "core/server/services/service_clients.h"
#include "core/server/session/session.h"
#include "core/server/upgrade/version_switch.h"
#include "core/server/variables/parameter_value.h"
#include "core/server/variables/parameters.h"
#include "core/server/variables/persisted_variables.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_effects.h"
#include "core/server/worker_pool.h"

namespace sixfold::server {
namespace {

using nlohmann::json;

std::string ReplyOrFailure(const StatusOr<std::string>& reply) {
  return reply.ok() ? *reply : EncodeRefusal(reply.status());
}

/// Validates changed parameters, names the static ones, and warns of those that will have no
/// effect. An entry without a value is a parameter that is being removed.
std::string CheckParameters(const messages::CheckParametersCommand& command,
                            ServerVariables& variables) {
  messages::ParameterFindings findings;
  for (const auto& [name, proposed] : command.parameters) {
    bool is_on = false;
    if (proposed) {
      const auto parsed = ParseParameter(name, *proposed);
      if (!parsed.ok()) return EncodeRefusal(MessageOf(parsed.status()));
      if (const auto refusal =
              UnsupportedBinlogSetting(AllVariables()[parsed->index], parsed->value))
        return EncodeRefusal(*refusal);
      if (const auto warning = NoEffectWarning(AllVariables()[parsed->index], parsed->value))
        findings.warnings.emplace_back(*warning);
      is_on = parsed->value.integer != 0;
    }
    const VariableIndex index = FindVariable(name);
    if (index == kNoVariable) continue;
    const VariableDef& def = AllVariables()[index];
    if (def.name == kLowerCaseTableNames) {
      const Status same = variables.table_name_case().CheckParameter(is_on);
      if (!same.ok()) return EncodeRefusal(MessageOf(same));
      continue;
    }
    if (NeedsRestart(def)) findings.static_names.push_back(name);
    if (const auto value = variables.persisted().PersistedValue(def.name)) {
      findings.warnings.emplace_back(
          fmt::format("{0} is overridden by SET PERSIST {0} = {1}; to use the parameter, run RESET "
                      "PERSIST {0} and reboot the instances",
                      def.name, *value));
    }
  }
  return EncodeSuccess(findings);
}

std::string ApplyConfiguration(Server& server, const messages::ConfigureCommand& command) {
  const Status changed =
      server.variables().parameters().Change({command.cluster, command.instance, command.az});
  if (!changed.ok()) return EncodeRefusal(MessageOf(changed));
  std::optional<ServerlessConfig> range;
  if (command.serverless)
    range = ServerlessConfig{command.serverless->min_acu, command.serverless->max_acu};
  server.Resize(command.size_class, range);
  server.GlobalsChanged();
  return EncodeSuccess(messages::ConfigureResult{server.variables().parameters().Pending()});
}

/// Adds the resources that the process has and those that it has used to a reply to "counters".
void AddResourceCounters(const InstanceCapacity& capacity, json& counted) {
  const ProcessConsumption consumption = ProcessConsumption::Measure();
  counted["cpu_us"] = consumption.cpu_us;
  counted["read_bytes"] = consumption.read_bytes;
  counted["memory_used_bytes"] = PrivateMemoryBytes(static_cast<uint64_t>(::getpid()));
  const InstanceResources resources = capacity.resources();
  counted["max_memory_bytes"] = instance::EffectiveMemoryBytes(resources.memory_bytes);
  counted["max_cpus"] =
      resources.workers == 0 ? HostCpus() : std::min(resources.workers, HostCpus());
}

/// Serves the command "replace": ends the process and keeps its sessions for the next one.
void ReplaceProcess(Server& server, uint64_t timeout_ms, const ControlRequests::Reply& reply) {
  const auto stop = [&server, reply](size_t sessions) {
    server.StopGracefully([&server, reply, sessions] {
      const size_t kept = server.handoffs().returned();
      reply(EncodeSuccess(
          messages::SessionCounts{.kept = kept, .closed = sessions - std::min(sessions, kept)}));
    });
  };
  if (!server.graceful_shutdown().HoldSessions(timeout_ms, stop))
    reply(EncodeRefusal("the process is already stopping"));
}

Status LoadBlueGreenRole(Server& server) try {
  server.blue_green().Load();
  return OkStatus();
} catch (const SqlError& error) {
  // Any error is returned to the caller as a Status.
  return Unavailable("cannot read the role in a blue/green deployment: {}", error.message());
}

std::string ExecuteBlueGreenCommand(Server& server, const messages::BlueGreenCommand& command) {
  const auto status = server.blue_green().Execute(command);
  return status.ok() ? EncodeSuccess(*status) : EncodeRefusal(status.status());
}

std::string DescribeTableLayouts(Server& server, const std::string& after) try {
  if (!server.instance().is_writer()) return EncodeRefusal(Unavailable("this is not the writer"));
  return EncodeSuccess(ListTableLayouts(*server.instance().transactions(), after));
} catch (const SqlError& error) {
  // Any error means that the catalog is unreadable, because none is specific to a client.
  return EncodeRefusal(Unavailable("cannot read the tables: {}", error.message()));
}

/// Makes the instance the writer. During a backtrack, it only continues the rewinding.
Status TakeWriterRole(Server& server, const storage::FailoverCondition* condition) {
  Instance& instance = server.instance();
  RETURN_IF_ERROR(instance.Promote(condition));
  if (!instance.backtracking()) {
    const std::optional<bool> lower_case = server.variables().parameters().LowerCaseNames();
    RETURN_IF_ERROR(BootstrapCatalog(instance, server.accounts(), lower_case.value_or(false)));
    if (lower_case) {
      const Status same = server.variables().table_name_case().CheckParameter(*lower_case);
      if (!same.ok()) log::Warning("ignoring a parameter: {}", MessageOf(same));
    }
    RETURN_IF_ERROR(LoadBlueGreenRole(server));
    RETURN_IF_ERROR(FollowEngineVersion(server));
    server.variables().persisted().Load();
    server.GlobalsChanged();
  }
  instance.StartBacktrackThread();
  return OkStatus();
}

/// Adds nothing unless this process has replicated from an external source, or has tried to.
void AddReplicaCounters(const Replica& replica, json& counted) {
  const ReplicaStatus status = replica.status();
  if (!status.receiver.running && !status.applier.running && status.received_bytes == 0 &&
      status.receiver.error_number == 0) {
    return;
  }
  for (const auto& [name, value] : status.Counters()) counted[name] = value;
  counted["receiver_connected"] = status.connected ? 1 : 0;
  counted["receiver_errno"] = status.receiver.error_number;
  counted["applier_running"] = status.applier.running ? 1 : 0;
  counted["applier_errno"] = status.applier.error_number;
  const std::optional<uint64_t> lag_s = replica.SecondsBehind();
  counted["applier_lag_s"] = lag_s ? static_cast<int64_t>(*lag_s) : -1;
}

void AddForwardingCounters(const WriteForwarding::Counters& counters, json& counted) {
  const std::pair<const char*, const TimedCounter*> operations[] = {
      {"replica_dml", &counters.reader.changes},
      {"replica_select", &counters.reader.selects},
      {"replica_read_wait", &counters.read_waits},
      {"writer_dml", &counters.writer.changes},
      {"writer_select", &counters.writer.selects}};
  for (const auto& [name, counter] : operations) {
    counted["forwarding"][name] = {{"count", counter->count.load()},
                                   {"seconds", static_cast<double>(counter->duration_us) / 1e6}};
  }
  counted["forwarding_replica_sessions"] = counters.reader.open_sessions.load();
  counted["forwarding_writer_sessions"] = counters.writer.open_sessions.load();
  counted["forwarding_errors"] =
      counters.session_limit_errors + counters.terminated_sessions + counters.timeouts;
}

/// Each listed wait becomes a time series in Prometheus, so only a few long ones are listed.
void AddLockWaitCounters(const SessionLockWaits& waits, json& counted) {
  constexpr uint64_t kMinSeconds = 5;
  constexpr size_t kMaxWaits = 10;
  std::vector<messages::SessionLockWait> longest;
  for (const auto& [id, wait] : waits)
    if (wait.time_s >= kMinSeconds) longest.push_back(wait);
  std::ranges::stable_sort(longest, std::greater(), &messages::SessionLockWait::time_s);
  longest.resize(std::min(longest.size(), kMaxWaits));
  counted["blocked_sessions"] = waits.size();
  counted["long_lock_waits"] = longest;
}

}  // namespace

ControlRequests::ControlRequests(Server& server, EventLoop& loop)
    : server_(server),
      promoter_(loop, server.instance(), server.state(),
                std::bind_front(TakeWriterRole, std::ref(server))) {}

void ControlRequests::Serve(const std::string& request, Reply reply) try {
  Execute(ReceivedCommand(request), reply);
} catch (const json::exception& error) {
  reply(EncodeRefusal(error.what()));
}

void ControlRequests::Execute(const ReceivedCommand& request, const Reply& reply) {
  if (!request.name())
    return reply(EncodeRefusal("invalid request: expected a JSON object with the key \"cmd\""));
  const auto answer = [reply](const StatusOr<std::string>& result) {
    reply(ReplyOrFailure(result));
  };
  if (request.Is<messages::StatusCommand>()) return reply(Status());
  if (request.Is<messages::CountersCommand>()) return reply(Counters());
  if (const auto command = request.As<messages::FollowCapacityCommand>()) {
    server_.capacity().Follow(command->acu);
    return reply(EncodeSuccess());
  }
  if (const auto command = request.As<messages::PromoteCommand>())
    return promoter_.Promote(*command, reply);
  if (request.Is<messages::DemoteCommand>() || request.Is<messages::ShutdownCommand>())
    return EndProcess(reply);
  if (const auto command = request.As<messages::LoadCommand>())
    return reply(server_.monitoring().load_samples().Json(command->after));
  if (const auto command = request.As<messages::CheckParametersCommand>())
    return RunInBackground([=, this] { reply(CheckParameters(*command, server_.variables())); });
  if (request.Is<messages::ScheduledEventsCommand>())
    return RunInBackground([=, this] { answer(DescribeScheduledEvents(server_)); });
  if (const auto command = request.As<messages::TablesCommand>())
    return RunInBackground([=, this] { answer(DescribeLargestTables(server_, command->limit)); });
  if (request.Is<messages::ParametersCommand>())
    return RunInBackground([=, this] { reply(ShowParameters()); });
  if (const auto command = request.As<messages::ConfigureCommand>())
    return RunInBackground([=, this] { reply(ApplyConfiguration(server_, *command)); });
  if (const auto command = request.As<messages::UpgradeEngineCommand>())
    return RunInBackground([=, this] { answer(UpgradeEngine(server_, *command)); });
  if (request.Is<messages::FollowEngineVersionCommand>())
    return RunInBackground([=, this] {
      const sixfold::Status followed = FollowEngineVersion(server_);
      reply(followed.ok() ? EncodeSuccess() : EncodeRefusal(followed));
    });
  if (const auto command = request.As<messages::SessionsCommand>())
    return reply(ListSessions(server_, command->after));
  if (const auto command = request.As<messages::KillCommand>())
    return answer(KillSession(server_.connections(), command->session, command->query_only));
  if (const auto command = request.As<messages::ResetPasswordCommand>())
    return RunInBackground([=, this] { answer(ResetMasterPassword(server_, command->password)); });
  if (const auto command = request.As<messages::BlueGreenCommand>())
    return RunInBackground([=, this] { reply(ExecuteBlueGreenCommand(server_, *command)); });
  if (const auto command = request.As<messages::TableLayoutsCommand>())
    return RunInBackground([=, this] { reply(DescribeTableLayouts(server_, command->after)); });
  if (const auto command = request.As<messages::DisconnectClientsCommand>()) {
    server_.blue_green().Disconnect(*command);
    return reply(EncodeSuccess());
  }
  if (const auto command = request.As<messages::BacktrackCommand>())
    return StartBacktrack(server_.instance(), command->id, command->target_us, answer);
  if (const auto command = request.As<messages::CancelBacktrackCommand>())
    return CancelBacktrack(server_.instance(), command->id, answer);
  if (const auto command = request.As<messages::BacktracksCommand>())
    return RunInBackground([=, this] {
      answer(DescribeBacktracks(server_.instance(), server_.clock(), command->target_us));
    });
  if (const auto command = request.As<messages::DrainCommand>())
    return server_.graceful_shutdown().DrainConnections(command->drain_timeout_ms,
                                                        [reply] { reply(EncodeSuccess()); });
  if (const auto command = request.As<messages::ReplaceProcessCommand>())
    return ReplaceProcess(server_, command->timeout_ms, reply);
  if (request.Is<messages::UndrainCommand>()) {
    server_.graceful_shutdown().CancelConnectionDraining();
    server_.state().SetDraining(false);
    return reply(EncodeSuccess());
  }
  reply(EncodeRefusal(fmt::format("unknown command \"{}\"", *request.name())));
}

std::string ControlRequests::Status() const {
  messages::InstanceStatusResult status = instance::DescribeRole(server_.instance());
  status.super_read_only = server_.globals().IsOn("super_read_only");
  status.standby = server_.blue_green().is_standby();
  status.sessions = server_.connections().connection_count();
  return EncodeSuccess(status);
}

std::string ControlRequests::Counters() const {
  const StatusCounters& counters = server_.monitoring().counters();
  json counted{{"ok", true},
               {"uptime_s", (server_.clock().MonotonicMillis() - server_.started_ms()) / 1000}};
  const DurableCallSender::Backlog backlog = server_.durable_calls().backlog();
  const BinlogSource::Metrics binlog = server_.binlog().metrics();
  const std::pair<const char*, uint64_t> named[] = {
      {"binlog_files", binlog.files},
      {"binlog_stored_bytes", binlog.stored_bytes},
      {"binlog_transactions", binlog.transactions},
      {"binlog_written_bytes", binlog.written_bytes},
      {"binlog_clients", binlog.clients},
      {"binlog_sent_bytes", binlog.sent_bytes},
      {"queries", counters.Get(Counted::kQuestions)},
      {"slow_queries", counters.Get(Counted::kSlowQueries)},
      {"connections", counters.connections},
      {"aborted_connects", counters.aborted_connects},
      {"aborted_clients", counters.aborted_clients},
      {"errors", counters.errors},
      {"lambda_pending_calls", backlog.calls},
      {"lambda_pending_s", backlog.oldest_age_s},
      {"bytes_received", counters.Get(Counted::kBytesReceived)},
      {"bytes_sent", counters.Get(Counted::kBytesSent)}};
  for (const auto& [name, count] : named) counted[name] = count;
  if (auto* transactions = server_.instance().transactions(); transactions != nullptr) {
    counted["deadlocks"] = transactions->locks().deadlocks();
    counted["lock_waits"] = transactions->locks().waits();
  }
  uint64_t open = 0, blocked = 0;
  server_.connections().ForEachConnection([&](Connection& connection) {
    open += connection.session().activity().transaction_since_us() != 0 ? 1 : 0;
    blocked += connection.session().activity().waits_for() == txn::WaitFor::kRow ? 1 : 0;
  });
  AddResourceCounters(server_.capacity(), counted);
  AddLockWaitCounters(FindLockWaits(server_), counted);
  AddReplicaCounters(server_.replica(), counted);
  AddForwardingCounters(server_.forwarding().counters(), counted);
  if (const WriterGroup* const writers = server_.writers())
    for (const auto& [name, count] : writers->Counters()) counted[name] = count;
  counted["worker_wait_ms"] = server_.pool().limit().waited_ns() / 1'000'000;
  counted["active_transactions"] = open;
  counted["blocked_transactions"] = blocked;
  const WaitStats rows = AllWaits(server_.monitoring().past_waits(),
                                  server_.connections())[static_cast<size_t>(txn::WaitFor::kRow)];
  counted["row_lock_ms"] = rows.total_ns / 1'000'000;
  constexpr const char* kWorkCount[StatusCounters::kWorkCount] = {
      "select", "insert", "update", "delete", "ddl", "commit", "other"};
  for (size_t i = 0; i < StatusCounters::kWorkCount; ++i) {
    const double seconds = static_cast<double>(counters.work_us[i].load()) / 1e6;
    counted["statements"][kWorkCount[i]] = {{"count", counters.work_count[i].load()},
                                            {"seconds", seconds}};
  }
  for (const ServiceUsage& usage : server_.services().Usage()) {
    counted["services"][std::string(usage.name)] = {
        {"calls", usage.calls}, {"failures", usage.failures}, {"waiting", usage.waiting_sessions}};
  }
  return FormatJson(counted);
}

/// Runs a job that may wait for a lock or a log file on a background thread, so that it does not
/// block the main loop. Jobs run one at a time, in order.
void ControlRequests::RunInBackground(std::function<void()> job) {
  auto before = std::make_shared<BackgroundThread>(std::move(background_));
  background_ = BackgroundThread([before, job = std::move(job)] {
    before->Join();
    job();
  });
}

std::string ControlRequests::ShowParameters() const {
  json rows = json::array();
  for (const Parameters::Row& row : server_.variables().parameters().Rows())
    rows.push_back({{"name", row.name},
                    {"value", row.value},
                    {"source", row.source},
                    {"dynamic", row.dynamic},
                    {"pending", row.pending},
                    {"allowed", row.allowed},
                    {"has_effect", row.has_effect}});
  return FormatJsonLossy(json{{"ok", true}, {"parameters", std::move(rows)}});
}

void ControlRequests::EndProcess(Reply reply) {
  server_.StopGracefully([reply = std::move(reply)] { reply(EncodeSuccess()); });
}

}  // namespace sixfold::server
