#include "core/server/replication/forwarding/write_forwarding.h"

#include "core/base/net/trusted_hosts.h"
#include "core/cluster/topology/access_files.h"
#include "core/cluster/topology/epoch_routing.h"
#include "core/cluster/topology/global_status.h"
#include "core/cluster/topology/topology.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/server/instance.h"
#include "core/server/replication/forwarding/messages.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kForwardingSwitchCacheMs = 100;

StatusOr<topology::GlobalStatus> ReadOwnGlobalStatus(const Instance& instance) {
  return topology::ReadGlobalStatus(topology::GlobalStatusFile(instance.cluster().RunDir()));
}

/// Finds the host by its address, because it may have joined after this process started.
StatusOr<std::string> HostNameOf(const Instance& self, const topology::Member& member) {
  std::string_view address = member.mysql_address;
  address = address.substr(0, address.rfind(':'));
  if (address.starts_with('[')) address = address.substr(1, address.size() - 2);
  const auto trusted =
      self.tls() == nullptr ? nullptr : TrustedHosts::Of(self.tls()->context().get());
  const TrustedHosts::List hosts = trusted == nullptr ? nullptr : trusted->Current();
  const InstanceConfig* const known = self.cluster().FindInstance(member.id);
  const HostConfig* const configured =
      known == nullptr ? nullptr : self.cluster().FindHost(self.cluster().HostOf(*known));
  if (configured != nullptr && configured->address == address) return configured->name;
  if (hosts != nullptr)
    for (const TrustedHost& host : *hosts)
      if (host.address == address) return host.name;
  return Unavailable("the writer {} is on the unknown host {}", member.id, address);
}

}  // namespace

ForwardingScope WriteForwarding::scope() {
  if (accepts_writes()) return ForwardingScope::kNone;
  if (instance_.is_peer()) return ForwardingScope::kCoordinator;
  const uint64_t now_ms = clock_.MonotonicMillis();
  MutexLock lock(mutex_);
  if (now_ms >= configured_until_ms_) {
    configured_scope_ = ReadConfiguredScope();
    configured_until_ms_ = now_ms + kForwardingSwitchCacheMs;
  }
  return configured_scope_;
}

ForwardingScope WriteForwarding::ReadConfiguredScope() const {
  const auto access =
      topology::ReadClusterAccess(topology::ClusterAccessFile(instance_.cluster().RunDir()));
  if (!access.ok()) return ForwardingScope::kNone;
  if (const auto global = ReadOwnGlobalStatus(instance_); global.ok() && !global->primary)
    return access->global_write_forwarding ? ForwardingScope::kGlobal : ForwardingScope::kNone;
  return access->local_write_forwarding ? ForwardingScope::kLocal : ForwardingScope::kNone;
}

StatusOr<WriterAddress> WriteForwarding::FindWriter(ForwardingScope scope) const {
  if (scope != ForwardingScope::kGlobal) return FindLocalWriter();
  constexpr std::string_view kScheme = "unix:";
  ASSIGN_OR_RETURN(const topology::GlobalStatus global, ReadOwnGlobalStatus(instance_));
  if (!global.primary_sql_address.starts_with(kScheme))
    return Unavailable("there is no connection to the primary cluster");
  return WriterAddress{global.primary_sql_address.substr(kScheme.size()), ""};
}

ForwardingOrigin WriteForwarding::OriginOf(ConnectionId connection) const {
  const auto global = ReadOwnGlobalStatus(instance_);
  return {global.ok() ? global->region : "", instance_.cluster().id, instance_.id(), connection};
}

StatusOr<WriterAddress> WriteForwarding::FindLocalWriter() const {
  const ClusterConfig& cluster = instance_.cluster();
  ASSIGN_OR_RETURN(const topology::Topology record, topology::ReadRoutes(cluster.TopologyFile()));
  const topology::Member* writer = record.Find(record.writer);
  if (writer == nullptr) return Unavailable("the cluster has no writer");
  if (writer->local) return WriterAddress{cluster.ForwardingSocket(writer->id), "", writer->id};
  ASSIGN_OR_RETURN(std::string host, HostNameOf(instance_, *writer));
  return WriterAddress{writer->mysql_address, std::move(host), writer->id};
}

bool WriteForwarding::HasReached(ForwardingScope scope,
                                 const forwarding::Position& position) const {
  if (scope != ForwardingScope::kGlobal) return instance_.Progress().applied >= position.lsn;
  const StatusOr<instance::GlobalState> state = instance_.ReadGlobalState();
  if (!state.ok()) return false;
  // No more commits of a generation arrive once another has begun, or the cluster has been
  // detached.
  if (state->generation != position.generation) return state->generation > position.generation;
  return !state->secondary || state->source_applied >= position.lsn;
}

bool WriteForwarding::accepts_writes() const { return instance_.is_writer(); }

Status WriteForwarding::LoadGeneration() {
  ASSIGN_OR_RETURN(const instance::GlobalState state, instance_.ReadGlobalState());
  generation_.store(state.generation);
  return OkStatus();
}

forwarding::Position WriteForwarding::CurrentPosition() const {
  return {.generation = generation_.load(), .lsn = instance_.transactions()->SnapshotLsn()};
}

bool WriteForwarding::TryAdmitSession(ConnectionId connection, ForwardingOrigin origin) {
  const auto limit =
      static_cast<uint64_t>(globals_.Get(vars::MaxConnections()).integer *
                            globals_.Get(vars::ForwardingMaxConnectionsPct()).integer / 100);
  MutexLock lock(mutex_);
  const auto is_limited = [](const auto& session) { return !session.second.is_peer; };
  if (!origin.is_peer &&
      static_cast<uint64_t>(std::ranges::count_if(sessions_, is_limited)) >= limit)
    return false;
  sessions_.emplace(connection, std::move(origin));
  counters_.writer.open_sessions = sessions_.size();
  return true;
}

void WriteForwarding::ReleaseSession(ConnectionId connection) {
  MutexLock lock(mutex_);
  sessions_.erase(connection);
  counters_.writer.open_sessions = sessions_.size();
}

std::map<ConnectionId, ForwardingOrigin> WriteForwarding::Sessions() const {
  MutexLock lock(mutex_);
  return sessions_;
}

uint64_t WriteForwarding::idle_timeout_ms() const {
  return static_cast<uint64_t>(globals_.Get(vars::ForwardingIdleTimeout()).integer) * 1000;
}

std::vector<std::pair<std::string, uint64_t>> WriteForwarding::StatusVariables() const {
  std::vector<std::pair<std::string, uint64_t>> variables;
  const auto add = [&](std::string_view side, std::string_view name, uint64_t value) {
    variables.emplace_back(fmt::format("Aurora_fwd_{}_{}", side, name), value);
  };
  for (const auto& [side, counters] :
       {std::pair("replica", &counters_.reader), std::pair("writer", &counters_.writer)}) {
    add(side, "dml_stmt_count", counters->changes.count);
    add(side, "dml_stmt_duration", counters->changes.duration_us);
    add(side, "select_stmt_count", counters->selects.count);
    add(side, "select_stmt_duration", counters->selects.duration_us);
    add(side, "open_sessions", counters->open_sessions);
  }
  add("replica", "read_wait_count", counters_.read_waits.count);
  add("replica", "read_wait_duration", counters_.read_waits.duration_us);
  add("replica", "errors_session_limit", counters_.session_limit_errors);
  add("replica", "errors_session_terminated", counters_.terminated_sessions);
  add("replica", "errors_rpc_timeout", counters_.timeouts);
  return variables;
}

}  // namespace sixfold::server
