#include "core/control/host/peers/etcd_topology_store.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/check.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/store/state/data_directory.h"

namespace sixfold::control {

using Json = nlohmann::json;

namespace {

constexpr uint64_t kTickUs = 50'000;

/// Returns true unless this host lacks the local copies from which the leader's backup and
/// replication processes read, or cannot run those processes because a disk hangs.
bool IsEligibleAsLeader(const ClusterConfig& config) {
  if (!CheckProcessesCanStart(config).ok()) return false;
  return config.azs.empty() ||
         std::ranges::any_of(config.azs, [&](const AzConfig& az) { return config.IsLocal(az); });
}

}  // namespace

EtcdTopologyStore::EtcdTopologyStore(TaskLoop& loop, const Clock& clock,
                                     const ClusterConfig& config, std::unique_ptr<EtcdApi> client,
                                     topology::Topology last, RecordCallback on_record)
    : TopologyStore(std::move(last), std::move(on_record)),
      loop_(loop),
      clock_(clock),
      config_(config),
      client_(std::move(client)) {
  tick_ = loop_.Every(kTickUs, [this] {
    if (holds_leader_key_ && !is_leader()) SetLeader(false, /*why=*/"");
    if (clock_.MonotonicMillis() - read_ms_ >= EtcdReadIntervalMs(config_)) read_due_ = true;
    SendNextRequest();
  });
}

std::string EtcdTopologyStore::Key(const std::string& name) const {
  return "/sixfold/" + config_.storage_id() + "/" + name;
}

std::string EtcdTopologyStore::LeaderValue() const { return config_.this_host + " " + lease_; }

bool EtcdTopologyStore::is_leader() const {
  return holds_leader_key_ && !resigned_ && clock_.MonotonicMillis() < lease_until_ms_;
}

bool EtcdTopologyStore::has_leader() const {
  const bool other_host_leads = !leader_.empty() && leader_ != config_.this_host;
  return is_leader() || (other_host_leads && keys_are_current_ && !resigned_);
}

void EtcdTopologyStore::SetLeader(bool is_leader, std::string_view why) {
  if (holds_leader_key_ == is_leader) return;
  holds_leader_key_ = is_leader;
  if (is_leader) return log::Info("cluster {}: this host is now the leader", config_.id);
  // is_leader() follows the clock, so the term can have ended while the loop was blocked.
  const uint64_t now_ms = clock_.MonotonicMillis();
  const std::string reason =
      now_ms < lease_until_ms_
          ? std::string(why)
          : fmt::format("its etcd lease expired {} ms ago", now_ms - lease_until_ms_);
  log::Info("cluster {}: this host is no longer the leader{}{}", config_.id,
            reason.empty() ? "" : ": ", reason);
}

void EtcdTopologyStore::RecordError(const std::string& last_error) {
  if (last_error_.empty() && !last_error.empty())
    log::Warning("cluster {}: {}", config_.id, last_error);
  if (!last_error_.empty() && last_error.empty())
    log::Info("cluster {}: etcd is reachable again", config_.id);
  last_error_ = last_error;
}

void EtcdTopologyStore::Resign() {
  if (resigned_) return;
  SetLeader(false, "the cluster is stopping on this host");
  resigned_ = true;
  tick_.Cancel();
  if (!client_->busy()) Revoke();
}

/// Revokes the lease. If the request fails, the lease expires by itself.
void EtcdTopologyStore::Revoke() {
  if (lease_.empty()) return;
  const std::string lease = std::exchange(lease_, "");
  client_->Post("/v3/lease/revoke", FormatJson(Json{{"ID", lease}}), [](const auto&) {});
}

/// Sends the most urgent request that is due, unless one is in progress.
void EtcdTopologyStore::SendNextRequest() {
  if (client_->busy() || resigned_) return;
  const uint64_t now_ms = clock_.MonotonicMillis();
  const uint64_t third_ms = config_.etcd.lease_s * 1000 / 3;
  const bool eligible = IsEligibleAsLeader(config_);
  if (eligible && lease_.empty())
    return Post("/v3/lease/grant", {{"TTL", config_.etcd.lease_s}, {"ID", 0}},
                &EtcdTopologyStore::OnGranted);
  if (eligible && now_ms - renewed_ms_ >= third_ms)
    return Post("/v3/lease/keepalive", {{"ID", lease_}}, &EtcdTopologyStore::OnLeaseRenewed);
  if (read_due_) return ReadKeys();
  if (!known_) return;
  if (eligible && leader_.empty()) return CreateKey("leader", LeaderValue(), lease_);
  if (volume_id_.empty() && !proposed_volume_.empty())
    return CreateKey("volume", proposed_volume_, "");
  if (!created_ && record_created_) return CreateKey("created", "1", "");
}

void EtcdTopologyStore::Post(const std::string& path, const Json& json, Handle handle) {
  const uint64_t sent_ms = clock_.MonotonicMillis();
  client_->Post(path, FormatJson(json), [this, handle, sent_ms](StatusOr<std::string> answer) {
    if (resigned_) return Revoke();
    if (!answer.ok()) return OnRequestFailed(std::string(MessageOf(answer.status())));
    try {
      (this->*handle)(ParseJsonText(*answer), sent_ms);
    } catch (const Json::exception& error) {
      return OnRequestFailed(fmt::format("etcd sent a malformed response: {}", error.what()));
    }
    RecordError("");
    SendNextRequest();
  });
}

/// Handles a failed request. It may or may not have taken effect, so the keys are read again.
void EtcdTopologyStore::OnRequestFailed(const std::string& last_error) {
  keys_are_current_ = false;
  read_due_ = true;
  RecordError(last_error);
}

void EtcdTopologyStore::OnGranted(const Json& json, uint64_t sent_ms) {
  lease_ = json.at("ID").get<std::string>();
  renewed_ms_ = sent_ms;
  lease_until_ms_ = sent_ms + config_.etcd.lease_s * 900;
}

void EtcdTopologyStore::OnLeaseRenewed(const Json& json, uint64_t sent_ms) {
  // etcd omits empty and zero values, and encodes integers as strings.
  if (json.at("result").value("TTL", "0") == "0") {
    lease_.clear();
    return SetLeader(false, "etcd reports that its lease has expired");
  }
  renewed_ms_ = sent_ms;
  lease_until_ms_ = sent_ms + config_.etcd.lease_s * 900;
}

void EtcdTopologyStore::ReadKeys() {
  read_due_ = false;
  read_ms_ = clock_.MonotonicMillis();
  Post("/v3/kv/range", EtcdRange(Key("")), &EtcdTopologyStore::OnRead);
}

void EtcdTopologyStore::OnRead(const Json& json, uint64_t) {
  std::string leader, volume;
  bool created = false;
  for (const Json& entry : json.value("kvs", Json::array())) {
    const std::string key = DecodeBase64(entry.at("key").get<std::string>()).value_or("");
    const std::string value = DecodeBase64(entry.value("value", "")).value_or("");
    if (key == Key("leader")) leader = value;
    if (key == Key("volume")) volume = value;
    if (key == Key("created")) created = true;
  }
  volume_id_ = volume;
  created_ = created;
  leader_ = leader.substr(0, leader.find(' '));
  known_ = keys_are_current_ = true;
  SetLeader(
      !lease_.empty() && leader == LeaderValue() && clock_.MonotonicMillis() < lease_until_ms_,
      leader.empty() ? "" : "the leader key in etcd belongs to " + leader_);
}

void EtcdTopologyStore::CreateKey(const std::string& name, const std::string& value,
                                  const std::string& lease) {
  const EtcdTransaction create{
      .expected = {{Key(name), ""}}, .puts = {{Key(name), value}}, .lease = lease};
  Post("/v3/kv/txn", EtcdRequest(create), &EtcdTopologyStore::OnWritten);
}

/// Schedules a read of the keys, which shows whether this host's write succeeded.
void EtcdTopologyStore::OnWritten(const Json&, uint64_t) { read_due_ = true; }

}  // namespace sixfold::control
