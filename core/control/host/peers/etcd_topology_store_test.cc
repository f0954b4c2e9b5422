// Tests EtcdTopologyStore with two hosts and a minimal fake etcd, which has keys, revisions, leases
// that never expire, and conditional transactions.
#include "core/control/host/peers/etcd_topology_store.h"

#include <event2/buffer.h>
#include <event2/http.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <map>
#include <nlohmann/json.hpp>

namespace sixfold::control {
namespace {

using Json = nlohmann::json;

class FakeEtcd {
 public:
  explicit FakeEtcd(EventLoop& loop) : http_(evhttp_new(loop.base())) {
    evhttp_bound_socket* const bound =
        evhttp_bind_socket_with_handle(http_, "127.0.0.1", 0);  // Any free port.
    sockaddr_in address{};
    socklen_t length = sizeof(address);
    getsockname(evhttp_bound_socket_get_fd(bound), reinterpret_cast<sockaddr*>(&address), &length);
    port_ = ntohs(address.sin_port);
    evhttp_set_gencb(http_, OnRequest, this);
  }
  ~FakeEtcd() { evhttp_free(http_); }

  enum class Behavior { kAnswers, kFails, kSendsMalformedJson };
  Behavior behavior = Behavior::kAnswers;
  std::string address() const { return fmt::format("127.0.0.1:{}", port_); }
  size_t revoked() const { return revoked_; }
  void Set(const std::string& key, const std::string& value) {
    keys_[key] = {value, ++revision_, keys_.contains(key) ? keys_[key].created : revision_};
  }
  void Remove(const std::string& key) { keys_.erase(key); }

 private:
  struct Value {
    std::string bytes;
    uint64_t changed = 0;
    uint64_t created = 0;
  };

  static void OnRequest(evhttp_request* request, void* self) {
    static_cast<FakeEtcd*>(self)->Answer(request);
  }
  void Answer(evhttp_request* request) {
    evbuffer* const input = evhttp_request_get_input_buffer(request);
    std::string body(evbuffer_get_length(input), '\0');
    evbuffer_remove(input, body.data(), body.size());
    const std::string path = evhttp_request_get_uri(request);
    if (behavior == Behavior::kFails) return evhttp_send_error(request, 503, "no leader");
    const Json answer = Result(path, Json::parse(body));
    const std::string text =
        behavior == Behavior::kSendsMalformedJson ? "{\"result\": 7" : answer.dump();
    evbuffer* const out = evbuffer_new();
    evbuffer_add(out, text.data(), text.size());
    evhttp_send_reply(request, 200, "OK", out);
    evbuffer_free(out);
  }
  Json Result(const std::string& path, const Json& body) {
    if (path == "/v3/lease/grant") return {{"ID", std::to_string(++leases_)}, {"TTL", "1"}};
    if (path == "/v3/lease/keepalive") return {{"result", {{"TTL", "1"}}}};
    if (path == "/v3/kv/range") return Range();
    if (path == "/v3/kv/txn") return Transaction(body);
    ++revoked_;
    return Json::object();
  }
  Json Range() const {
    Json kvs = Json::array();
    for (const auto& [key, value] : keys_) {
      kvs.push_back({{"key", EncodeBase64(key)},
                     {"value", EncodeBase64(value.bytes)},
                     {"mod_revision", std::to_string(value.changed)}});
    }
    return {{"kvs", kvs}};
  }
  bool Holds(const Json& compare) const {
    const auto found = keys_.find(*DecodeBase64(compare["key"].get<std::string>()));
    const Value value = found == keys_.end() ? Value() : found->second;
    if (compare["target"] == "CREATE")
      return compare["create_revision"] == std::to_string(value.created);
    if (compare["target"] == "MOD") return compare["mod_revision"] == std::to_string(value.changed);
    return compare["value"] == EncodeBase64(value.bytes);
  }
  Json Transaction(const Json& body) {
    for (const Json& compare : body["compare"]) {
      if (!Holds(compare)) return Json::object();  // etcd omits "succeeded" if it is false.
    }
    for (const Json& each : body["success"]) {
      const Json& put = each["request_put"];
      Set(*DecodeBase64(put["key"].get<std::string>()),
          *DecodeBase64(put["value"].get<std::string>()));
    }
    return {{"succeeded", true}, {"header", {{"revision", std::to_string(revision_)}}}};
  }

  evhttp* http_;
  uint16_t port_ = 0;
  std::map<std::string, Value> keys_;
  uint64_t revision_ = 0;
  uint64_t leases_ = 0;
  size_t revoked_ = 0;
};

class EtcdTopologyStoreTest : public testing::Test {
 protected:
  struct Host {
    ClusterConfig config;
    topology::Topology in_force;
    std::unique_ptr<EtcdTopologyStore> store;
  };
  EtcdTopologyStoreTest() {
    for (Host* host : {&a_, &b_}) {
      host->config.id = "demo";
      host->config.this_host = host == &a_ ? "host-a" : "host-b";
      host->config.etcd.endpoints = {etcd_.address()};
      host->config.etcd.lease_s = 1;
    }
  }
  EtcdTopologyStore& Start(Host& host) {
    host.store = std::make_unique<EtcdTopologyStore>(
        loop_, clock_, host.config, std::make_unique<EtcdClient>(loop_, host.config),
        topology::Topology(),
        [&host](const topology::Topology& record) { host.in_force = record; });
    return *host.store;
  }
  bool Until(const std::function<bool()>& condition) {
    const uint64_t end_ms = clock_.MonotonicMillis() + 20'000;
    const auto tick = loop_.Every(5'000, [] {});
    while (!condition() && clock_.MonotonicMillis() < end_ms) loop_.RunOnce();
    return condition();
  }
  static topology::Topology Record(uint64_t revision) {
    topology::Topology record;
    record.cluster = "demo";
    record.epoch = Epoch(1);
    record.revision = revision;
    return record;
  }
  static constexpr const char* kLeaderKey = "/sixfold/demo/leader";

  EventLoop loop_;
  SystemClock clock_;
  FakeEtcd etcd_{loop_};
  Host a_, b_;
};

TEST_F(EtcdTopologyStoreTest, ElectsOneOfTwoHosts) {
  EtcdTopologyStore& a = Start(a_);
  ASSERT_TRUE(Until([&] { return a.is_leader(); }));
  EtcdTopologyStore& b = Start(b_);
  ASSERT_TRUE(Until([&] { return b.known(); }));
  EXPECT_EQ(b.leader(), "host-a");
  EXPECT_FALSE(b.is_leader());
}

TEST_F(EtcdTopologyStoreTest, LeadershipExpiresWithoutEtcd) {
  EtcdTopologyStore& a = Start(a_);
  ASSERT_TRUE(Until([&] { return a.is_leader(); }));
  etcd_.behavior = FakeEtcd::Behavior::kFails;
  EXPECT_TRUE(Until([&] { return !a.is_leader(); }));
  EXPECT_NE(a.last_error().find("503"), std::string::npos);
  etcd_.behavior = FakeEtcd::Behavior::kAnswers;
  EXPECT_TRUE(Until([&] { return a.is_leader() && a.last_error().empty(); }));
}

TEST_F(EtcdTopologyStoreTest, LosingTheLeaderKeyEndsLeadership) {
  EtcdTopologyStore& a = Start(a_);
  ASSERT_TRUE(Until([&] { return a.is_leader(); }));
  etcd_.Set(kLeaderKey, "host-b 99");
  EXPECT_TRUE(Until([&] { return !a.is_leader() && a.leader() == "host-b"; }));
  etcd_.Remove(kLeaderKey);
  EXPECT_TRUE(Until([&] { return a.is_leader(); }));
}

TEST_F(EtcdTopologyStoreTest, RereadsTheKeysAfterAMalformedResponse) {
  EtcdTopologyStore& a = Start(a_);
  ASSERT_TRUE(Until([&] { return a.is_leader(); }));
  etcd_.behavior = FakeEtcd::Behavior::kSendsMalformedJson;
  ASSERT_TRUE(Until([&] { return a.last_error().contains("malformed"); }));
  etcd_.Set(kLeaderKey, "host-b 99");
  etcd_.behavior = FakeEtcd::Behavior::kAnswers;
  EXPECT_TRUE(Until([&] { return a.leader() == "host-b"; }));
}

TEST_F(EtcdTopologyStoreTest, RecordTakesEffectWithoutEtcd) {
  etcd_.behavior = FakeEtcd::Behavior::kFails;
  Start(a_).Put(Record(7));
  EXPECT_EQ(a_.in_force, Record(7));
}

TEST_F(EtcdTopologyStoreTest, ResigningRevokesTheLease) {
  EtcdTopologyStore& a = Start(a_);
  ASSERT_TRUE(Until([&] { return a.is_leader(); }));
  a.Resign();
  EXPECT_FALSE(a.is_leader());
  EXPECT_TRUE(Until([&] { return etcd_.revoked() == 1; }));
}

}  // namespace
}  // namespace sixfold::control
