// Tests the network over TLS: hosts of the same cluster can connect, and all other peers are
// refused.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <filesystem>

#include "core/base/disk/temporary_directory.h"
#include "core/base/log.h"
#include "core/base/net/posix_network.h"
#include "core/base/unique_fd.h"
#include "test/lib/test_certificates.h"

namespace sixfold {
namespace {

using testing::HasSubstr;

std::string* captured_log = nullptr;

class TlsNetworkTest : public testing::Test {
 protected:
  TlsNetworkTest() {
    captured_log = &log_;
    log::Redirect([](log::Level, std::string_view text) {
      if (captured_log != nullptr) captured_log->append(text).append("\n");
    });
  }
  ~TlsNetworkTest() override { captured_log = nullptr; }

  std::unique_ptr<TlsIdentity> Load(const TlsFiles& files) {
    auto identity = TlsIdentity::Load(files, {"host-a", "host-b"});
    EXPECT_TRUE(identity.ok()) << ToString(identity.status());
    return std::move(*identity);
  }

  /// Connects a client to a server that it expects to be called `name`. Returns true if a message
  /// is echoed back.
  bool Echoes(const TlsFiles& server_files, const TlsFiles& client_files, std::string_view name) {
    return Echoes(*Load(server_files), *Load(client_files), name);
  }
  bool Echoes(const TlsIdentity& server_identity, const TlsIdentity& client_identity,
              std::string_view name) {
    PosixNetwork server(loop_, &server_identity), client(loop_, &client_identity);
    std::vector<std::unique_ptr<Connection>> accepted;
    std::unique_ptr<Connection> connection;
    bool echoed = false;
    const auto listener =
        server.Listen("tls:127.0.0.1:0", [&](std::unique_ptr<Connection> connected) {
          ++accepted_;
          accepted.push_back(std::move(connected));
          accepted.back()->Start(
              [&, raw = accepted.back().get()](uint16_t type, std::string_view body) {
                raw->Send(type, body);
              },
              [](const Status&) {});
        });
    EXPECT_TRUE(listener.ok()) << ToString(listener.status());
    const std::string address = (*listener)->address();
    EXPECT_TRUE(address.starts_with("tls:127.0.0.1:"));
    client.Connect(fmt::format("tls:{}@{}", name, address.substr(4)),
                   [&](StatusOr<std::unique_ptr<Connection>> connected) {
                     error_ = connected.status();
                     if (!connected.ok()) return loop_.Stop();
                     connection = std::move(*connected);
                     connection->Start(
                         [&](uint16_t, std::string_view body) {
                           echoed = body == "hello";
                           loop_.Stop();
                         },
                         [&](const Status& reason) {
                           error_ = reason;
                           loop_.Stop();
                         });
                     connection->Send(7, "hel", "lo");
                   });
    loop_.Run();
    // Give the other side time to log its refusal.
    for (int i = 0; !echoed && i < 100 && !log_.contains("refused"); ++i) RunLoopBriefly();
    return echoed;
  }
  /// Replaces each file atomically, as certificate renewal tools do.
  static void Replace(const TlsFiles& files, const TlsFiles& by) {
    for (const auto file : {&TlsFiles::ca, &TlsFiles::cert, &TlsFiles::key}) {
      std::filesystem::copy_file(by.*file, files.*file + ".new");
      std::filesystem::rename(files.*file + ".new", files.*file);
    }
  }
  void RunLoopBriefly() {
    const auto limit = loop_.After(10'000, [this] { loop_.Stop(); });
    loop_.Run();
  }

  EventLoop loop_;
  const TemporaryDirectory directory_{"tls"};
  TestCa ours_{directory_.path(), "ca"};
  TestCa theirs_{directory_.path(), "other-ca"};
  std::string log_;
  Status error_;
  int accepted_ = 0;
};

TEST_F(TlsNetworkTest, HostsOfOneClusterTalk) {
  EXPECT_TRUE(Echoes(ours_.Issue("host-a"), ours_.Issue("host-b"), "host-a"));
  EXPECT_EQ(log_, "");
}

TEST_F(TlsNetworkTest, LargeMessagesAndManySmallOnesPass) {
  const auto identity = Load(ours_.Issue("host-a"));
  PosixNetwork network(loop_, identity.get());
  std::unique_ptr<Connection> server, client;
  const std::string big(9 << 20, 'b');
  size_t answers = 0, bytes = 0;
  const auto listener =
      network.Listen("tls:127.0.0.1:0", [&](std::unique_ptr<Connection> connected) {
        server = std::move(connected);
        server->Start([&](uint16_t type, std::string_view body) { server->Send(type + 1, body); },
                      [&](const Status&) {});
      });
  ASSERT_TRUE(listener.ok());
  network.Connect("tls:host-a@" + (*listener)->address().substr(4),
                  [&](StatusOr<std::unique_ptr<Connection>> connected) {
                    ASSERT_TRUE(connected.ok()) << ToString(connected.status());
                    client = std::move(*connected);
                    client->Send(1, "before Start");
                    client->Start(
                        [&](uint16_t type, std::string_view body) {
                          EXPECT_EQ(type, 2);
                          bytes += body.size();
                          if (++answers < 1002) return;
                          loop_.Stop();
                          client.reset();  // This also destroys the running lambda.
                        },
                        [&](const Status& reason) {
                          ADD_FAILURE() << ToString(reason);
                          loop_.Stop();
                        });
                    client->Send(1, "ab", big);
                    for (int i = 0; i < 1000; ++i) client->Send(1, "small", "one");
                  });
  loop_.Run();
  EXPECT_EQ(answers, 1002u);
  EXPECT_EQ(bytes, 12 + 2 + big.size() + 8000);
}

TEST_F(TlsNetworkTest, AnotherCaIsRefusedByBothSides) {
  EXPECT_FALSE(Echoes(ours_.Issue("host-a"), theirs_.Issue("host-b"), "host-a"));
  EXPECT_EQ(accepted_, 0);
  EXPECT_THAT(log_, HasSubstr("refused tls:host-a@127.0.0.1:"));
  EXPECT_THAT(log_, HasSubstr("certificate is refused: unable to get local issuer"));
}

TEST_F(TlsNetworkTest, ClientOfAnotherCaIsRefusedEvenIfItTrustsOurs) {
  TlsFiles files = theirs_.Issue("host-b");
  files.ca = ours_.Issue("host-b").ca;
  EXPECT_FALSE(Echoes(ours_.Issue("host-a"), files, "host-a"));
  EXPECT_EQ(accepted_, 0);
  EXPECT_THAT(log_, HasSubstr("refused 127.0.0.1:"));
  EXPECT_THAT(log_, HasSubstr("unable to get local issuer certificate"));
}

TEST_F(TlsNetworkTest, AnExpiredCertificateIsRefused) {
  EXPECT_FALSE(Echoes(ours_.Issue("host-a"), ours_.Issue("host-b", -60), "host-a"));
  EXPECT_EQ(accepted_, 0);
  EXPECT_THAT(log_, HasSubstr("the peer's certificate is refused: certificate has expired"));
}

TEST_F(TlsNetworkTest, ServerWithAnotherHostsCertificateIsRefused) {
  EXPECT_FALSE(Echoes(ours_.Issue("host-b"), ours_.Issue("host-a"), "host-a"));
  EXPECT_THAT(std::string(MessageOf(error_)), HasSubstr("it does not name host-a"));
}

TEST_F(TlsNetworkTest, AHostThatIsNotOfTheClusterIsRefused) {
  EXPECT_FALSE(Echoes(ours_.Issue("host-a"), ours_.Issue("host-x"), "host-a"));
  EXPECT_EQ(accepted_, 0);
  EXPECT_THAT(log_, HasSubstr("it names no host of this cluster"));
}

TEST_F(TlsNetworkTest, ReplacedFilesApplyToTheNextConnection) {
  const TlsFiles files{directory_ / "live-ca.pem", directory_ / "live.pem",
                       directory_ / "live.key"};
  Replace(files, ours_.Issue("host-a"));
  const auto renewed = Load(files), of_ours = Load(ours_.Issue("host-b")),
             of_theirs = Load(theirs_.Issue("host-b"));
  ASSERT_TRUE(renewed->CheckOwnCertificate("host-a").ok());
  EXPECT_TRUE(Echoes(*renewed, *of_ours, "host-a"));
  EXPECT_FALSE(Echoes(*renewed, *of_theirs, "host-a"));

  Replace(files, theirs_.Issue("host-b"));  // This certificate is not valid for host-a.
  EXPECT_TRUE(Echoes(*renewed, *of_ours, "host-a"));
  EXPECT_THAT(log_, HasSubstr("does not name host host-a"));
  EXPECT_THAT(log_, HasSubstr("still serving the previous certificate to other hosts"));

  Replace(files, theirs_.Issue("host-a"));
  EXPECT_TRUE(Echoes(*renewed, *of_theirs, "host-a"));
  EXPECT_TRUE(Echoes(*of_theirs, *renewed, "host-b"));
  EXPECT_FALSE(Echoes(*renewed, *of_ours, "host-a"));
}

TEST_F(TlsNetworkTest, PlainBytesAreRefused) {
  const auto identity = Load(ours_.Issue("host-a"));
  PosixNetwork tls(loop_, identity.get()), plain(loop_);
  int accepted = 0;
  const auto listener =
      tls.Listen("tls:127.0.0.1:0", [&](std::unique_ptr<Connection>) { ++accepted; });
  ASSERT_TRUE(listener.ok());
  std::unique_ptr<Connection> connection;
  Status reason;
  plain.Connect("tcp:" + (*listener)->address().substr(4),
                [&](StatusOr<std::unique_ptr<Connection>> connected) {
                  ASSERT_TRUE(connected.ok());
                  connection = std::move(*connected);
                  connection->Start([](uint16_t, std::string_view) { FAIL(); },
                                    [&](const Status& status) {
                                      reason = status;
                                      loop_.Stop();
                                    });
                  connection->Send(1, "hello");
                });
  loop_.Run();
  EXPECT_FALSE(reason.ok());
  EXPECT_EQ(accepted, 0);
  EXPECT_THAT(log_, HasSubstr("refused 127.0.0.1:"));
  EXPECT_THAT(log_, HasSubstr("wrong version number"));
}

TEST_F(TlsNetworkTest, IdlePeersDoNotBlockHandshakes) {
  const auto identity = Load(ours_.Issue("host-a"));
  PosixNetwork network(loop_, identity.get());
  const auto listener = network.Listen("tls:127.0.0.1:0", [](std::unique_ptr<Connection>) {});
  ASSERT_TRUE(listener.ok());
  const std::string address = (*listener)->address().substr(4);
  std::vector<std::unique_ptr<Connection>> idle;
  for (size_t wanted = 100; wanted <= 300; wanted += 100) {  // Stay within the listen backlog.
    for (int i = 0; i < 100; ++i)
      network.Connect("tcp:" + address, [&](StatusOr<std::unique_ptr<Connection>> connected) {
        ASSERT_TRUE(connected.ok()) << ToString(connected.status());
        idle.push_back(std::move(*connected));
        if (idle.size() == wanted) loop_.Stop();
      });
    loop_.Run();
  }
  Status status;
  network.Connect("tls:host-a@" + address, [&](StatusOr<std::unique_ptr<Connection>> connected) {
    status = connected.status();
    loop_.Stop();
  });
  loop_.Run();
  EXPECT_TRUE(status.ok()) << ToString(status);
}

TEST_F(TlsNetworkTest, WithoutACertificateThereIsNoTls) {
  PosixNetwork network(loop_);
  EXPECT_FALSE(network.Listen("tls:127.0.0.1:0", [](std::unique_ptr<Connection>) {}).ok());
  Status status;
  network.Connect("tls:host-a@127.0.0.1:1", [&](StatusOr<std::unique_ptr<Connection>> connected) {
    status = connected.status();
    loop_.Stop();
  });
  loop_.Run();
  EXPECT_THAT(std::string(MessageOf(status)), HasSubstr("no TLS certificate is configured"));
}

TEST_F(TlsNetworkTest, TheLogIsNotFlooded) {
  const auto identity = Load(ours_.Issue("host-a"));
  RefusalLog refusals;
  for (int i = 0; i < 1000; ++i) refusals.Record("10.0.0.1:1", Unavailable("no"));
  EXPECT_LE(std::count(log_.begin(), log_.end(), '\n'), 2);
}

TEST_F(TlsNetworkTest, FilesAreCheckedAtTheStart) {
  const TlsFiles good = ours_.Issue("host-a");
  EXPECT_TRUE(Load(good)->CheckOwnCertificate("host-a").ok());
  EXPECT_THAT(std::string(MessageOf(Load(good)->CheckOwnCertificate("host-b"))),
              HasSubstr("does not name host host-b"));
  EXPECT_THAT(
      std::string(MessageOf(Load(ours_.Issue("host-a", -60))->CheckOwnCertificate("host-a"))),
      HasSubstr("certificate has expired"));
  TlsFiles files = theirs_.Issue("host-a");
  files.ca = good.ca;
  EXPECT_THAT(std::string(MessageOf(Load(files)->CheckOwnCertificate("host-a"))),
              HasSubstr("unable to get local issuer"));
  files = good;
  files.key = ours_.Issue("host-a").key;
  EXPECT_FALSE(TlsIdentity::Load(files, {"host-a"}).ok());
  files.key = directory_ / "none";
  const auto missing = TlsIdentity::Load(files, {"host-a"});
  EXPECT_THAT(std::string(MessageOf(missing.status())), HasSubstr("tls.key"));
  EXPECT_THAT(std::string(MessageOf(missing.status())), HasSubstr("/none"));
}

}  // namespace
}  // namespace sixfold
