#include "core/control/host/enrollment/host_service.h"

#include <algorithm>

#include "core/aws/encryption/aead.h"
#include "core/aws/signature/signature_v4.h"
#include "core/base/bytes.h"
#include "core/cluster/config/services/managed_etcd.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/host/enrollment/join_protocol.h"
#include "core/control/monitoring/load/metrics_text.h"
#include "core/control/store/spec/host_edits.h"
#include "core/control/store/spec/host_record.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kMaxTokenValidityS = 7 * 86'400;

bool ReachesEtcdOnlyLocally(const ClusterConfig& config) {
  return std::ranges::all_of(EtcdEndpoints(config), [](const std::string& endpoint) {
    return endpoint.starts_with("127.") || endpoint.starts_with("localhost:") ||
           endpoint.starts_with("[::1]");
  });
}

}  // namespace

HostEntry HostService::Describe(const HostConfig& host) const {
  const ClusterConfig& config = parts_.config;
  HostEntry entry{.config = host, .state = "up", .self = host.name == config.this_host};
  if (entry.self) {
    entry.report = parts_.own_report();
  } else if (const HostReport* const report = parts_.peers.report(host.name)) {
    entry.report = *report;
  } else {
    entry.state = ReadHostRecords(parts_.specs.store())[host.name].token_expires_s != 0
                      ? "joining"
                      : "unreachable";
  }
  for (const StorageNodeConfig& node : config.StorageNodes()) {
    if (node.host != host.name) continue;
    entry.storage_nodes.push_back(node.name);
    if (entry.config.az.empty()) entry.config.az = node.az;
  }
  for (const InstanceConfig& instance : config.instances)
    if (config.HostOf(instance) == host.name) entry.instances.push_back(instance.id);
  return entry;
}

std::vector<HostEntry> HostService::List() const {
  std::vector<HostEntry> entries;
  for (const HostConfig& host : parts_.config.hosts) entries.push_back(Describe(host));
  return entries;
}

uint64_t HostService::latest_revision() const {
  const auto cluster = parts_.specs.Find(parts_.config.id);
  return cluster.ok() ? (*cluster)->generation : 0;
}

std::string HostService::Metrics() const {
  const std::vector<HostEntry> hosts = List();
  MetricsText text(parts_.specs.default_id());
  text.Begin("sixfold_configuration_revision", "The latest revision of the shared configuration.");
  text.Add({}, static_cast<double>(latest_revision()));
  text.Begin("sixfold_host_applied_revision", "The revision that a reachable host has applied.");
  for (const HostEntry& host : hosts)
    if (host.state == "up")
      text.Add({{"host", host.config.name}}, static_cast<double>(host.report.revision.applied));
  return text.text();
}

StatusOr<HostConfig> HostService::ChooseIssuer() const {
  const ClusterConfig& config = parts_.config;
  if (HasCaKey(config.tls)) return *config.FindHost(config.this_host);
  for (const HostEntry& host : List())
    if (host.report.has_ca_key) return host.config;
  return FailedPrecondition(
      "no reachable host can issue a certificate. Copy the key of the cluster's CA to {} on one "
      "host, readable only by the user of sixfoldd; nothing was changed",
      CaKeyFile(config.tls));
}

StatusOr<JoinToken> HostService::MakeToken(const std::string& host,
                                           const std::string& prepared) const {
  ASSIGN_OR_RETURN(const HostConfig issuer, ChooseIssuer());
  ASSIGN_OR_RETURN(const std::string fingerprint, CaFingerprint(parts_.config.tls));
  const JoinToken token = JoinToken::Generate(host, issuer, fingerprint);
  return prepared.empty() ? token : token.ParseEquivalent(prepared);
}

void HostService::Add(const HostConfig& host, uint64_t valid_s, const std::string& prepared,
                      const ResultCallback<AddedHost>& done) {
  if (valid_s == 0 || valid_s > kMaxTokenValidityS)
    return done(InvalidArgument("a token must be valid for 1 to {} seconds", kMaxTokenValidityS));
  const StatusOr<JoinToken> token = MakeToken(host.name, prepared);
  if (!token.ok()) return done(token.status());
  const auto invite = [=, this](StatusOr<ChangeSummary> change) {
    if (!change.ok()) return done(change.status());
    if (ReachesEtcdOnlyLocally(parts_.config))
      change->warnings.push_back(
          "etcd.endpoints has only loopback addresses; unless the new host runs an etcd member, "
          "pass --etcd https://ADDRESS:PORT to `sixfoldctl join`");
    const HostRecord known = ReadHostRecords(parts_.specs.store())[host.name];
    if (known.token_expires_s == 0 && known.token_sha256 == signature::Sha256Hex(token->secret)) {
      change->warnings.push_back("this token has been used, and remains invalid");
      return done(AddedHost{*std::move(change), token->Encode(), 0});
    }
    const AddedHost added{*std::move(change), token->Encode(),
                          parts_.clock.WallMicros() / 1'000'000 + static_cast<int64_t>(valid_s)};
    const auto edit = [=, this](StoreTransaction& transaction) {
      HostRecord record = ReadHostRecords(parts_.specs.store())[host.name];
      record.token_sha256 = signature::Sha256Hex(token->secret);
      record.token_expires_s = added.expires_s;
      PutHostRecord(transaction, host.name, record);
      return OkStatus();
    };
    parts_.specs.store().Update(edit, [=](const Status& stored) {
      if (stored.ok()) return done(added);
      done(WithContext(stored, "the host was added without a token; repeat the command"));
    });
  };
  const auto add = [host](ClusterSpec& spec, const ClusterConfig& cluster) {
    return AddHostTo(spec, cluster, host);
  };
  parts_.change_hosts({add}, invite);
}

void HostService::Remove(const std::string& name, const ChangeCallback& done) {
  const auto plan = [name](ClusterSpec& spec, const ClusterConfig& cluster) {
    return RemoveHostFrom(spec, cluster, name);
  };
  ClusterSpec unused;
  if (const Status allowed = plan(unused, parts_.config); !allowed.ok()) return done(allowed);
  if (name == parts_.config.this_host)
    return done(FailedPrecondition("host {} cannot remove itself; run this on another host", name));
  parts_.move_writers(name, [=, this](const Status& moved) {
    if (!moved.ok())
      return done(WithContext(moved, fmt::format("host {} cannot be removed", name)));
    parts_.change_hosts({.edit = plan, .permissions = {.may_remove_writer = true}}, done);
  });
}

}  // namespace sixfold::control
