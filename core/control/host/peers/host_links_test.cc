#include "core/control/host/peers/host_links.h"

#include <gtest/gtest.h>

#include <fstream>

#include "core/base/disk/temporary_directory.h"
#include "core/base/net/posix_network.h"
#include "core/protocol/certificate.h"

namespace sixfold::control {
namespace {

/// Writes a self-signed certificate for the hosts a and b.
TlsFiles WriteSharedIdentity(const TemporaryDirectory& directory) {
  const TlsFiles files{directory / "host.pem", directory / "host.pem", directory / "host.key"};
  const protocol::CertificateRequest request{
      .common_name = "a",
      .names = {"a", "b"},
      .valid_from_s = 1,
      .expires_s = SystemClock().WallMicros() / 1'000'000 + 3'600,
      .is_also_client = true};
  const auto key = protocol::PrivateKey::GenerateEc().value();
  std::ofstream(files.key) << key.ToPem();
  std::ofstream(files.cert) << protocol::Certificate::Issue(request, key).value().ToPem();
  return files;
}

TEST(HostLinks, TheCallbackOfAnUnansweredRequestMayRemoveHosts) {
  const TemporaryDirectory directory("host-links");
  const SystemClock clock;
  EventLoop loop;
  ClusterConfig config;
  config.data_dir = directory / "var";
  config.tls = WriteSharedIdentity(directory);
  const auto identity = TlsIdentity::Load(config.tls, {"a", "b"}).value();
  PosixNetwork network(loop, identity.get());
  std::unique_ptr<Connection> silent;
  const auto listener =
      network.Listen("tls:127.0.0.1:0", [&](auto accepted) { silent = std::move(accepted); })
          .value();
  const auto port = static_cast<uint16_t>(
      std::stoi(listener->address().substr(listener->address().rfind(':') + 1)));
  config.this_host = "a";
  config.hosts = {{"a", "127.0.0.1", 0}, {"b", "127.0.0.1", port}, {"c", "127.0.0.1", 0}};
  const auto links = HostLinks::Open(loop, clock, config).value();
  HostLinks::Channel channel(*links, "", nullptr);
  const uint64_t deadline_ms = clock.MonotonicMillis() + 60'000;
  while (silent == nullptr && clock.MonotonicMillis() < deadline_ms) loop.RunOnce();

  std::vector<std::string> errors;
  const auto remove_host = [&](const StatusOr<std::string>& reply) {
    errors.emplace_back(MessageOf(reply.status()));
    std::erase_if(config.hosts, [](const HostConfig& host) { return host.name == "b"; });
    links->SyncHosts();
  };
  const Call first = channel.SendRequest("b", "sixfoldd", "{}", 60'000, remove_host);
  const Call second = channel.SendRequest("b", "sixfoldd", "{}", 60'000, remove_host);
  while (errors.size() < 2) loop.RunOnce();
  for (const std::string& error : errors)
    EXPECT_TRUE(error.starts_with("host b: no reply")) << error;
}

}  // namespace
}  // namespace sixfold::control
