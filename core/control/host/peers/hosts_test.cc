// Tests the communication between hosts. Two simulated hosts share one event loop and use different
// loopback addresses.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "core/base/disk/temporary_directory.h"
#include "core/control/host/peers/etcd_client.h"
#include "core/control/host/peers/host_links.h"
#include "core/control/host/peers/host_watch.h"
#include "core/control/host/peers/remote_instance.h"
#include "core/control/host/peers/topology_store.h"
#include "test/lib/test_certificates.h"

namespace sixfold::control {
namespace {

using testing::HasSubstr;

class HostsTest : public testing::Test {
 protected:
  HostsTest() {
    TestCa authority(directory_.path(), "ca");
    for (const char* host : {"host-a", "host-b"}) {
      ClusterConfig& config = configs_[host];
      config.id = "demo";
      config.data_dir = directory_ / host;
      config.settings.host_timeout_ms = 400;
      // The port depends on the pid, so that concurrent tests do not collide. It is below the range
      // of ephemeral ports.
      const auto port = static_cast<uint16_t>(20'000 + ::getpid() % 12'000);
      config.hosts = {{"host-a", "127.0.0.1", port}, {"host-b", "127.0.0.2", port}};
      config.this_host = host;
      config.tls = authority.Issue(host);
      config.azs = {{"az-a", {"/a"}, "host-a", 1}, {"az-b", {"/b"}, "host-b", 2}};
      config.instances = {{"db-1", "az-a", 0, 3}, {"db-2", "az-b", 1, 4}};
      std::filesystem::create_directories(config.RunDir());
    }
  }
  std::shared_ptr<HostLinks::Channel> Open(const std::string& host, HostLinks::Handler handler) {
    const std::shared_ptr links = HostLinks::Open(loop_, clock_, configs_[host]).value();
    return {new HostLinks::Channel(*links, configs_[host].id, std::move(handler)),
            [links](HostLinks::Channel* channel) { delete channel; }};
  }
  bool Until(const std::function<bool()>& condition) {
    const uint64_t end_ms = clock_.MonotonicMillis() + 20'000;
    const auto tick = loop_.Every(5'000, [] {});
    while (!condition() && clock_.MonotonicMillis() < end_ms) loop_.RunOnce();
    return condition();
  }
  /// Repeats a request until it succeeds, because the connection may not be established yet.
  std::string SendUntilAnswered(HostLinks::Channel& links, const std::string& host,
                                const std::string& to, const std::string& request) {
    std::string answer;
    Call call;
    EXPECT_TRUE(Until([&] {
      if (!answer.empty()) return true;
      if (!call.active())
        call = links.SendRequest(host, to, request, 500, [&](StatusOr<std::string> reply) {
          if (reply.ok()) answer = *reply;
        });
      return false;
    }));
    return answer;
  }

  EventLoop loop_;
  const SystemClock clock_;
  const TemporaryDirectory directory_{"hosts"};
  std::map<std::string, ClusterConfig> configs_;
};

TEST_F(HostsTest, DeliversRepliesInAnyOrderAtMostOnce) {
  const auto a = Open("host-a", [](const auto&, const auto&, const auto&) { FAIL(); });
  std::map<std::string, HostLinks::Answer> open;
  const auto b = Open("host-b", [&](const std::string& to, const std::string& request,
                                    const HostLinks::Answer& answer) {
    if (request == "now") return answer("reply from " + to);
    open[request] = answer;
  });
  EXPECT_EQ(SendUntilAnswered(*a, "host-b", "db-2", "now"), "reply from db-2");
  std::vector<std::string> answers;
  const auto note = [&](StatusOr<std::string> reply) {
    answers.push_back(reply.ok() ? *reply : std::string(MessageOf(reply.status())));
  };
  Call first = a->SendRequest("host-b", "x", "1", 10'000, note);
  Call second = a->SendRequest("host-b", "x", "2", 10'000, note);
  Call given_up = a->SendRequest("host-b", "x", "3", 10'000, note);
  Call late = a->SendRequest("host-b", "x", "4", 50, note);
  ASSERT_TRUE(Until([&] { return open.size() == 4; }));
  given_up = Call();
  open["3"]("canceled");
  open["2"]("two");
  open["1"](Unavailable("not one"));
  ASSERT_TRUE(Until([&] { return answers.size() == 3; }));
  open["4"]("too late");
  open["2"]("again");
  EXPECT_EQ(SendUntilAnswered(*a, "host-b", "db-2", "now"), "reply from db-2");
  EXPECT_THAT(answers,
              testing::UnorderedElementsAre("two", "host host-b: not one",
                                            "x on host host-b did not reply within 50 ms"));
}

TEST_F(HostsTest, RequestToAnUnreachableHostFailsImmediately) {
  const auto a = Open("host-a", [](const auto&, const auto&, const auto&) { FAIL(); });
  Status status;
  bool answered = false;
  const Call call =
      a->SendRequest("host-b", "sixfoldd", "?", 10'000, [&](StatusOr<std::string> reply) {
        answered = true;
        status = reply.status();
      });
  EXPECT_FALSE(answered);
  ASSERT_TRUE(Until([&] { return answered; }));
  EXPECT_THAT(std::string(MessageOf(status)), HasSubstr("host host-b"));
}

TEST_F(HostsTest, DeliversReportsAndDetectsAnUnreachableHost) {
  const auto a = Open("host-a", [](const auto&, const auto&, const auto&) {});
  HostReport report;
  report.host = "host-b";
  report.is_leader = true;
  report.storage["az-b"] = {7, 8, 9};
  InstanceReport& instance = report.instances["db-2"];
  instance.process = {4711, 12, 1};
  instance.pending_reboot = {"back_log"};
  instance.cpu_time = {12'345, 8};
  instance.page.emplace();
  instance.page->state = topology::InstanceState::kReady;
  instance.page->role = topology::InstanceRole::kWriter;
  instance.page->epoch = 5;
  instance.page->replica_lag_us = 77;
  instance.page->endpoints = {{"demo", 3}};
  auto b =
      Open("host-b", [&](const std::string&, const std::string&, const HostLinks::Answer& answer) {
        answer(EncodeHostReport(report));
      });
  HostWatch watch(clock_, configs_["host-a"], *a);
  const topology::InstanceProber prober(loop_, clock_, "demo");
  RemoteInstance remote(clock_, configs_["host-a"], configs_["host-a"].instances[1], watch, prober,
                        *a);
  remote.Poll(0);
  EXPECT_TRUE(remote.running());  // It counts as running until a report says otherwise.
  EXPECT_FALSE(remote.ready());
  ASSERT_TRUE(Until([&] {
    watch.Poll();
    remote.Poll(0);
    return remote.ready();
  }));
  EXPECT_TRUE(watch.report("host-b")->is_leader);
  EXPECT_EQ(watch.report("host-b")->storage.at("az-b").restarts, 9u);
  EXPECT_TRUE(remote.writer());
  EXPECT_EQ(remote.page()->epoch, 5u);
  EXPECT_EQ(remote.page()->SessionsOf("demo"), 3u);
  EXPECT_EQ(remote.pid(), 4711u);
  EXPECT_EQ(remote.pending_reboot(), std::vector<std::string>{"back_log"});
  ASSERT_TRUE(remote.cpu_time());
  EXPECT_EQ(remote.cpu_time()->used_ms, 12'345u);
  EXPECT_EQ(remote.cpu_time()->cpus, 8u);
  const auto mirrored =
      topology::InstanceStatusReader(configs_["host-a"].StatusPage("db-2")).Read();
  ASSERT_TRUE(mirrored.ok());
  EXPECT_TRUE(mirrored->RemoteAndFresh(clock_.MonotonicNanos()));
  EXPECT_EQ(mirrored->replica_lag_us, 77u);
  b.reset();
  ASSERT_TRUE(Until([&] {
    watch.Poll();
    remote.Poll(0);
    return !remote.running();
  }));
  EXPECT_FALSE(remote.page());
  EXPECT_EQ(watch.report("host-b"), nullptr);
}

TEST_F(HostsTest, AnotherClusterIsNotServed) {
  configs_["host-b"].id = "other";
  const auto a = Open("host-a", [](const auto&, const auto&, const auto&) {});
  const auto b = Open("host-b", [](const auto&, const auto&, const auto&) { FAIL(); });
  std::string error;
  Call call;
  ASSERT_TRUE(Until([&] {
    if (error.contains("not running on this host")) return true;
    if (!call.active())
      call = a->SendRequest("host-b", "sixfoldd", "?", 500, [&](StatusOr<std::string> reply) {
        error = std::string(MessageOf(reply.status()));
      });
    return false;
  }));
}

TEST(HostReport, RejectsMalformedInput) {
  for (const char* text : {"", "{}", "[]", R"({"host":"a","leads":1})",
                           R"({"host":"a","leads":true,"instances":[],"storage":{},"proxy":7})"})
    EXPECT_FALSE(ParseHostReport(text).ok()) << text;
}

TEST(EtcdClient, SpeaksBase64) {
  EXPECT_EQ(EncodeBase64("/sixfold/demo/"), "L3NpeGZvbGQvZGVtby8=");
  EXPECT_EQ(*DecodeBase64("L3NpeGZvbGQvZGVtby8="), "/sixfold/demo/");
  EXPECT_FALSE(DecodeBase64("*").ok());
}

TEST(EtcdClient, TriesTheNextEndpointAfterAFailure) {
  EventLoop loop;
  EtcdClient client(loop, std::vector<std::string>{"127.0.0.1:1", "127.0.0.1:2"});
  std::vector<std::string> errors;
  for (int i = 0; i < 3; ++i) {
    client.Post("/v3/kv/range", "{}", [&](StatusOr<std::string> answer) {
      errors.emplace_back(MessageOf(answer.status()));
      loop.Stop();
    });
    EXPECT_TRUE(client.busy());
    loop.Run();
  }
  ASSERT_EQ(errors.size(), 3u);
  EXPECT_THAT(errors[0], HasSubstr("etcd at 127.0.0.1:1"));
  EXPECT_THAT(errors[1], HasSubstr("etcd at 127.0.0.1:2"));
  EXPECT_THAT(errors[2], HasSubstr("etcd at 127.0.0.1:1"));
}

TEST(LocalTopologyStore, IsTheLeaderAndAppliesRecordsImmediately) {
  std::vector<uint64_t> in_force;
  LocalTopologyStore store(
      {}, [&](const topology::Topology& record) { in_force.push_back(record.revision); });
  EXPECT_TRUE(store.is_leader());
  topology::Topology record;
  record.revision = 3;
  store.Put(record);
  EXPECT_EQ(in_force, std::vector<uint64_t>{3});
  EXPECT_EQ(store.record(), record);
}

}  // namespace
}  // namespace sixfold::control
