#include "core/control/host/etcd/etcd_monitor.h"

#include "core/cluster/config/services/managed_etcd.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kStoreReadsPerEtcdProbe = 10;
constexpr uint64_t kEtcdProbeRetryMs = 500;
/// This outlasts an election in etcd.
constexpr uint64_t kEtcdProbeGraceMs = 4'000;

StatusOr<EtcdDatabase> ParseEtcdDatabase(const std::string& reply) try {
  const nlohmann::json json = ParseJsonText(reply);
  EtcdDatabase database{json.at("header").at("member_id"), json.at("header").value("revision", "0"),
                        std::strtoull(json.value("dbSize", "0").c_str(), nullptr, 10)};
  for (const std::string& error : json.value("errors", std::vector<std::string>()))
    for (const char* alarm : kEtcdAlarms)
      if (error.find(alarm) != error.npos) database.alarms.insert(alarm);
  return database;
} catch (const nlohmann::json::exception& error) {
  return Unavailable("etcd sent a malformed status: {}", error.what());
}

}  // namespace

void CheckEtcdQuorum(EtcdApi& client, const StatusCallback& done) {
  client.Post("/v3/kv/range", FormatJson(EtcdRange("/sixfold")),
              [done](const StatusOr<std::string>& reply) { done(reply.status()); });
}

EtcdMonitor::EtcdMonitor(EventLoop& loop, const Clock& clock, const ClusterConfig& config)
    : loop_(loop),
      clock_(clock),
      managed_(config.etcd.endpoints.empty()),
      interval_ms_(kStoreReadsPerEtcdProbe * EtcdReadIntervalMs(config)) {
  for (const std::string& endpoint : EtcdEndpoints(config))
    probes_[endpoint].client =
        std::make_unique<EtcdClient>(loop, std::vector{endpoint}, config.tls);
  for (auto& [endpoint, probe] : probes_) Begin(probe);
}

uint64_t EtcdMonitor::ExpiryMs() const {
  return clock_.MonotonicMillis() + interval_ms_ + kEtcdProbeGraceMs;
}

void EtcdMonitor::Begin(Probe& probe) {
  probe.client->Post(
      "/v3/maintenance/status", "{}", [this, &probe](const StatusOr<std::string>& reply) {
        const auto database = reply.ok() ? ParseEtcdDatabase(*reply) : reply.status();
        if (!database.ok()) return Finish(probe, database.status());
        probe.database = *database;
        probe.database_until_ms = ExpiryMs();
        CheckEtcdQuorum(*probe.client, [this, &probe](const Status& read) {
          Finish(probe, read.ok()
                            ? read
                            : Unavailable("etcd at {} is running, but is not part of a quorum",
                                          probe.client->endpoint()));
        });
      });
}

void EtcdMonitor::Finish(Probe& probe, const Status& outcome) {
  probe.outcome = outcome;
  if (outcome.ok()) probe.quorum_until_ms = ExpiryMs();
  probe.next = loop_.After((outcome.ok() ? interval_ms_ : kEtcdProbeRetryMs) * 1000,
                           [this, &probe] { Begin(probe); });
}

bool EtcdMonitor::known() const {
  return std::ranges::all_of(probes_,
                             [](const auto& entry) { return entry.second.outcome.has_value(); });
}

const EtcdDatabase* EtcdMonitor::DatabaseAt(const std::string& endpoint) const {
  const Probe& probe = probes_.at(endpoint);
  return clock_.MonotonicMillis() < probe.database_until_ms ? &probe.database : nullptr;
}

EtcdStatus EtcdMonitor::Describe() const {
  EtcdStatus status{.managed = managed_};
  for (const auto& [endpoint, probe] : probes_) {
    EtcdMemberStatus member{endpoint};
    if (const EtcdDatabase* const database = DatabaseAt(endpoint)) {
      member.bytes = database->bytes;
      status.alarms.insert(database->alarms.begin(), database->alarms.end());
    }
    if (clock_.MonotonicMillis() >= probe.quorum_until_ms)
      member.problem = probe.outcome.value_or(OkStatus()).ok()
                           ? fmt::format("the state of etcd at {} is unknown", endpoint)
                           : std::string(MessageOf(*probe.outcome));
    status.members.push_back(std::move(member));
  }
  return status;
}

}  // namespace sixfold::control
