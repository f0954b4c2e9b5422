#include "core/control/hosts/etcd_store.h"

#include <nlohmann/json.hpp>

#include "core/base/check.h"
#include "core/base/log.h"

namespace sixfold::control {

using Json = nlohmann::json;

namespace {

constexpr uint64_t kTickUs = 50'000;
constexpr uint64_t kReadEveryMs = 200;

/// Returns the string field `key`, or `otherwise` if it is missing. etcd's JSON omits empty and
/// zero values, and encodes integers as strings.
std::string TextOf(const Json& json, const char* key, const std::string& otherwise) {
  const auto found = json.find(key);
  return found != json.end() && found->is_string() ? found->get<std::string>() : otherwise;
}

Json CompareTo(const std::string& key, const char* target, const char* field,
               const std::string& value) {
  return Json{{"key", EncodeBase64(key)}, {"target", target}, {"result", "EQUAL"}, {field, value}};
}

Json Holds(const std::string& key, const std::string& value) {
  return CompareTo(key, "VALUE", "value", EncodeBase64(value));
}

/// Returns a transaction that stores the key if all conditions in `compare` hold.
std::string PutWhere(const Json& compare, const std::string& key, const std::string& value,
                     const std::string& lease = "") {
  Json put{{"key", EncodeBase64(key)}, {"value", EncodeBase64(value)}};
  if (!lease.empty()) put["lease"] = lease;
  return Json{{"compare", compare}, {"success", Json::array({Json{{"request_put", put}}})}}.dump();
}

}  // namespace

EtcdStore::EtcdStore(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                     InForce in_force)
    : loop_(loop),
      clock_(clock),
      config_(config),
      in_force_(std::move(in_force)),
      client_(loop, config.etcd.endpoints) {
  tick_ = loop_.Every(kTickUs, [this] {
    if (holds_lead_ && !leads()) SetLeads(false, "its etcd lease expired");
    if (clock_.MonotonicMillis() - read_ms_ >= kReadEveryMs) read_due_ = true;
    Next();
  });
}

EtcdStore::~EtcdStore() = default;

std::string EtcdStore::Key(const std::string& name) const {
  return "/sixfold/" + config_.id + "/" + name;
}

std::string EtcdStore::LeaderValue() const { return config_.this_host + " " + lease_; }

bool EtcdStore::leads() const {
  return holds_lead_ && !resigned_ && clock_.MonotonicMillis() < lease_until_ms_;
}

void EtcdStore::SetLeads(bool leads, std::string_view why) {
  if (holds_lead_ == leads) return;
  holds_lead_ = leads;
  if (!leads) {
    wanted_.reset();
    wanted_readers_.reset();
  }
  log::Info("cluster {}: this host {}{}{}", config_.id,
            leads ? "is now the leader" : "is no longer the leader",
            leads || why.empty() ? "" : ": ", leads ? "" : why);
}

void EtcdStore::LoseLease(std::string_view why) {
  lease_.clear();
  SetLeads(false, why);
}

void EtcdStore::NoteTrouble(const std::string& trouble) {
  if (trouble_.empty() && !trouble.empty()) log::Warning("cluster {}: {}", config_.id, trouble);
  if (!trouble_.empty() && trouble.empty())
    log::Info("cluster {}: etcd is reachable again", config_.id);
  trouble_ = trouble;
}

void EtcdStore::Put(const topology::Topology& record) {
  if (!leads()) return;
  wanted_ = record;
  Next();
}

void EtcdStore::PutReaders(const std::string& readers) {
  if (!leads()) return;
  wanted_readers_ = readers;
  Next();
}

void EtcdStore::Resign() {
  if (resigned_) return;
  SetLeads(false, "sixfoldd is shutting down");
  resigned_ = true;
  tick_.Cancel();
  if (!client_.busy()) Revoke();
}

/// Revokes the lease. If the request fails, the lease expires by itself.
void EtcdStore::Revoke() {
  if (lease_.empty()) return;
  const std::string lease = std::exchange(lease_, "");
  client_.Post("/v3/lease/revoke", Json{{"ID", lease}}.dump(), [](const auto&) {});
}

/// Sends the most urgent request that is due, unless one is in progress.
void EtcdStore::Next() {
  if (client_.busy() || resigned_) return;
  const uint64_t now_ms = clock_.MonotonicMillis();
  const uint64_t third_ms = config_.etcd.lease_s * 1000 / 3;
  if (lease_.empty()) return GrantLease();
  if (now_ms - kept_alive_ms_ >= third_ms) return KeepAlive();
  if (wanted_ && leads()) return StoreRecord();
  if (wanted_readers_ && leads()) return StoreReaders();
  if (read_due_) return ReadKeys();
  if (!known_) return;
  if (leader_.empty()) return ClaimLead();
  if (volume_id_.empty() && !proposed_volume_.empty())
    return CreateKey("volume", proposed_volume_, "");
  if (!created_ && note_created_) return CreateKey("created", "1", "");
}

void EtcdStore::Post(const std::string& path, const std::string& json, Handle handle) {
  const uint64_t asked_ms = clock_.MonotonicMillis();
  client_.Post(path, json, [this, handle, asked_ms](StatusOr<std::string> answer) {
    if (resigned_) return Revoke();
    if (!answer.ok()) return GotNoAnswer(std::string(MessageOf(answer.status())));
    try {
      (this->*handle)(*answer, asked_ms);
    } catch (const Json::exception& error) {
      return GotNoAnswer(fmt::format("etcd sent a malformed response: {}", error.what()));
    }
    NoteTrouble("");
    Next();
  });
}

/// Handles a failed request. It may or may not have taken effect, so the keys are read again.
void EtcdStore::GotNoAnswer(const std::string& trouble) {
  storing_.reset();
  read_due_ = true;
  NoteTrouble(trouble);
}

void EtcdStore::GrantLease() {
  Post("/v3/lease/grant", Json{{"TTL", config_.etcd.lease_s}, {"ID", 0}}.dump(),
       &EtcdStore::OnGranted);
}

void EtcdStore::OnGranted(const std::string& json, uint64_t asked_ms) {
  lease_ = Json::parse(json).at("ID").get<std::string>();
  kept_alive_ms_ = asked_ms;
  lease_until_ms_ = asked_ms + config_.etcd.lease_s * 900;
}

void EtcdStore::KeepAlive() {
  Post("/v3/lease/keepalive", Json{{"ID", lease_}}.dump(), &EtcdStore::OnKeptAlive);
}

void EtcdStore::OnKeptAlive(const std::string& json, uint64_t asked_ms) {
  const Json result = Json::parse(json).at("result");
  if (TextOf(result, "TTL", "0") == "0")
    return LoseLease("etcd reports that its lease has expired");
  kept_alive_ms_ = asked_ms;
  lease_until_ms_ = asked_ms + config_.etcd.lease_s * 900;
}

void EtcdStore::ReadKeys() {
  read_due_ = false;
  read_ms_ = clock_.MonotonicMillis();
  std::string end = Key("");
  ++end.back();  // The end of the prefix range: "0" follows "/" in ASCII.
  Post("/v3/kv/range",
       Json{{"key", EncodeBase64(Key(""))}, {"range_end", EncodeBase64(end)}}.dump(),
       &EtcdStore::OnRead);
}

void EtcdStore::OnRead(const std::string& json, uint64_t) {
  std::string leader, record, revision = "0", volume, readers;
  bool created = false;
  const Json answer = Json::parse(json);
  for (const Json& entry : answer.value("kvs", Json::array())) {
    const std::string key = DecodeBase64(entry.at("key").get<std::string>()).value_or("");
    const std::string value = DecodeBase64(TextOf(entry, "value", "")).value_or("");
    if (key == Key("leader")) leader = value;
    if (key == Key("volume")) volume = value;
    if (key == Key("readers")) readers = value;
    if (key == Key("created")) created = true;
    if (key != Key("topology")) continue;
    record = value;
    revision = TextOf(entry, "mod_revision", "0");
  }
  volume_id_ = volume;
  readers_ = readers;
  created_ = created;
  leader_ = leader.substr(0, leader.find(' '));
  if (revision != record_revision_) {
    record_revision_ = revision;
    auto parsed = topology::ParseTopology(record);
    if (parsed.ok()) {
      record_ = std::move(*parsed);
      in_force_(record_);
    } else if (revision != "0") {
      log::Error("cluster {}: ignoring an invalid topology record in etcd: {}", config_.id,
                 MessageOf(parsed.status()));
    }
  }
  known_ = true;
  // Leadership is updated last, because a leader must know the current record.
  SetLeads(!lease_.empty() && leader == LeaderValue(),
           leader.empty() ? "" : "the leader key in etcd belongs to " + leader_);
}

void EtcdStore::CreateKey(const std::string& name, const std::string& value,
                          const std::string& lease) {
  const Json absent = Json::array({CompareTo(Key(name), "CREATE", "create_revision", "0")});
  Post("/v3/kv/txn", PutWhere(absent, Key(name), value, lease), &EtcdStore::OnWritten);
}

void EtcdStore::ClaimLead() { CreateKey("leader", LeaderValue(), lease_); }

/// Schedules a read of the keys, which shows whether this host's write succeeded.
void EtcdStore::OnWritten(const std::string&, uint64_t) { read_due_ = true; }

void EtcdStore::StoreRecord() {
  storing_ = std::exchange(wanted_, std::nullopt);
  const Json as_read = CompareTo(Key("topology"), "MOD", "mod_revision", record_revision_);
  Post("/v3/kv/txn",
       PutWhere(Json::array({Holds(Key("leader"), LeaderValue()), as_read}), Key("topology"),
                topology::EncodeTopology(*storing_)),
       &EtcdStore::OnStored);
}

void EtcdStore::StoreReaders() {
  const std::string readers = *std::exchange(wanted_readers_, std::nullopt);
  Post("/v3/kv/txn",
       PutWhere(Json::array({Holds(Key("leader"), LeaderValue())}), Key("readers"), readers),
       &EtcdStore::OnWritten);
}

void EtcdStore::OnStored(const std::string& json, uint64_t) {
  const Json answer = Json::parse(json);
  if (!answer.value("succeeded", false)) {
    storing_.reset();
    read_due_ = true;
    return SetLeads(false, "the leader key or the topology record in etcd changed concurrently");
  }
  record_revision_ = answer.at("header").at("revision").get<std::string>();
  record_ = std::move(*std::exchange(storing_, std::nullopt));
  in_force_(record_);
}

}  // namespace sixfold::control
