#include "core/base/net/posix_network.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "core/base/disk/temporary_directory.h"

namespace sixfold {
namespace {

struct Echo {
  std::unique_ptr<Connection> server, client;
};

void RunEcho(const std::string& address) {
  EventLoop loop;
  PosixNetwork network(loop);
  Echo echo;
  auto listener = network.Listen(address, [&](std::unique_ptr<Connection> accepted) {
    echo.server = std::move(accepted);
    echo.server->Start(
        [&](uint16_t type, std::string_view body) { echo.server->Send(type + 1, body); },
        [&](const Status&) { loop.Stop(); });
  });
  ASSERT_TRUE(listener.ok()) << listener.status();
  const std::string big(9 << 20, 'b');
  int answers = 0;
  network.Connect((*listener)->address(), [&](StatusOr<std::unique_ptr<Connection>> connected) {
    ASSERT_TRUE(connected.ok()) << connected.status();
    echo.client = std::move(*connected);
    echo.client->Start(
        [&](uint16_t type, std::string_view body) {
          ++answers;
          EXPECT_EQ(type, answers + 1);
          EXPECT_EQ(body.size(), answers == 1 ? 5u : answers == 2 ? big.size() + 2 : 0u);
          if (answers == 3) echo.client.reset();  // Destroys the connection in its own callback.
        },
        [&](const Status&) { FAIL(); });
    echo.client->Send(1, "hello");
    echo.client->Send(2, "ab", big);
    echo.client->Send(3, "");
  });
  loop.Run();
  EXPECT_EQ(answers, 3);
}

TEST(PosixNetwork, EchoesOverTcp) { RunEcho("tcp:127.0.0.1:0"); }

TEST(PosixNetwork, EchoesOverUnixSocketsWithLongPaths) {
  const TemporaryDirectory directory("net");
  const std::string deep = directory / std::string(120, 'd');
  std::filesystem::create_directories(deep);
  RunEcho("unix:" + directory / "s.sock");
  RunEcho("unix:" + deep + "/s.sock");
}

TEST(PosixNetwork, EnqueuedMessagesArriveTogetherAndInOrder) {
  const TemporaryDirectory directory("net");
  EventLoop loop;
  PosixNetwork network(loop);
  Echo echo;
  std::vector<std::pair<std::string, bool>> received;  // The body and has_next_message().
  const auto on_message = [&](uint16_t, std::string_view body) {
    received.emplace_back(body.substr(0, 2), echo.server->has_next_message());
    if (received.size() == 3) {
      echo.client->Enqueue(1, "d");
      echo.client->Enqueue(1, "e", std::string(1 << 20, 'e'));  // Too large to be held back.
    }
    if (received.size() == 5) loop.Stop();
  };
  auto listener = network.Listen("unix:" + directory / "s.sock", [&](auto accepted) {
    echo.server = std::move(accepted);
    echo.server->Start(on_message, [](const Status&) { FAIL(); });
  });
  ASSERT_TRUE(listener.ok()) << listener.status();
  network.Connect((*listener)->address(), [&](StatusOr<std::unique_ptr<Connection>> connected) {
    ASSERT_TRUE(connected.ok()) << connected.status();
    echo.client = std::move(*connected);
    echo.client->Start([](uint16_t, std::string_view) { FAIL(); }, [](const Status&) { FAIL(); });
    for (const char* body : {"a", "b", "c"}) echo.client->Enqueue(1, body);
    echo.client->Flush();
  });
  loop.Run();
  const std::vector<std::pair<std::string, bool>> expected = {
      {"a", true}, {"b", true}, {"c", false}, {"d", false}, {"ee", false}};
  EXPECT_EQ(received, expected);
}

TEST(PosixNetwork, RefusedConnectionIsReported) {
  EventLoop loop;
  PosixNetwork network(loop);
  Status status;
  network.Connect("unix:/tmp/sixfold-no-listener.sock",
                  [&](StatusOr<std::unique_ptr<Connection>> connected) {
                    status = connected.status();
                    loop.Stop();
                  });
  loop.Run();
  EXPECT_FALSE(status.ok());
}

}  // namespace
}  // namespace sixfold
