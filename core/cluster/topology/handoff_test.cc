#include "core/cluster/topology/handoff.h"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

namespace sixfold::topology {
namespace {

class HandoffTest : public testing::Test {
 protected:
  HandoffTest() {
    int pair[2];
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, pair), 0);
    proxy_.Reset(pair[0]);
    compute_.Reset(pair[1]);
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair), 0);
    client_.Reset(pair[0]);
    accepted_.Reset(pair[1]);
  }
  static std::optional<Handoff> NextClient(int socket) {
    auto event = ReceiveHandoff(socket);
    if (!event.ok() || !event->has_value() || !std::holds_alternative<Handoff>(**event)) return {};
    return std::get<Handoff>(std::move(**event));
  }
  static std::optional<HandoffReply> NextReply(int socket) {
    auto event = ReceiveHandoff(socket);
    if (!event.ok() || !event->has_value()) return {};
    const auto* reply = std::get_if<HandoffReply>(&**event);
    return reply == nullptr ? std::nullopt : std::optional(*reply);
  }

  UniqueFd proxy_, compute_, client_, accepted_;
};

TEST_F(HandoffTest, PassesTheSocketAndItsConfirmation) {
  Handoff sent;
  sent.id = 7;
  sent.endpoint = "demo";
  sent.client_address = "127.0.0.1:4711";
  sent.expects_writer = true;
  ASSERT_TRUE(SendClient(proxy_.get(), sent, accepted_.get()).ok());
  accepted_.Reset();
  const auto received = NextClient(compute_.get());
  ASSERT_TRUE(received.has_value());
  EXPECT_EQ(received->id, 7u);
  EXPECT_EQ(received->endpoint, "demo");
  EXPECT_EQ(received->client_address, "127.0.0.1:4711");
  EXPECT_TRUE(received->expects_writer);
  EXPECT_FALSE(received->session.valid());
  ASSERT_EQ(::write(received->client.get(), "x", 1), 1);
  char byte;
  EXPECT_EQ(::read(client_.get(), &byte, 1), 1);
  ASSERT_TRUE(SendReply(compute_.get(), {7, HandoffVerdict::kNotReady}).ok());
  const auto reply = NextReply(proxy_.get());
  ASSERT_TRUE(reply.has_value());
  EXPECT_EQ(reply->id, 7u);
  EXPECT_EQ(reply->verdict, HandoffVerdict::kNotReady);
}

TEST_F(HandoffTest, PassesASessionAlongBothWays) {
  const std::string state(300'000, 's');
  auto file = MakeSessionFile(state);
  ASSERT_TRUE(file.ok()) << ToString(file.status());
  for (const auto& [from, to] :
       {std::pair(compute_.get(), proxy_.get()), std::pair(proxy_.get(), compute_.get())}) {
    ASSERT_TRUE(SendClient(from, {}, accepted_.get(), file->get()).ok());
    const auto received = NextClient(to);
    ASSERT_TRUE(received.has_value());
    const auto read = ReadSessionFile(received->session.get(), state.size());
    ASSERT_TRUE(read.ok()) << ToString(read.status());
    EXPECT_EQ(*read, state);
    EXPECT_EQ(ReadSessionFile(received->session.get(), state.size() - 1).status().code(),
              StatusCode::kInvalidArgument);
    EXPECT_EQ(::write(received->session.get(), "x", 1), -1);  // The file is sealed.
  }
  EXPECT_FALSE(ReadSessionFile(accepted_.get(), 100).ok());
}

TEST_F(HandoffTest, NothingWaitingIsNoError) {
  EXPECT_FALSE(ReceiveHandoff(compute_.get())->has_value());
}

TEST_F(HandoffTest, AFullSocketIsExhaustedAndAClosedOneAborted) {
  Status status;
  for (int i = 0; i < 100'000 && status.ok(); ++i)
    status = SendClient(proxy_.get(), {}, accepted_.get());
  EXPECT_EQ(status.code(), StatusCode::kResourceExhausted);
  compute_.Reset();
  EXPECT_EQ(SendClient(proxy_.get(), {}, accepted_.get()).code(), StatusCode::kAborted);
  EXPECT_FALSE(ReceiveHandoff(proxy_.get()).ok());
}

TEST_F(HandoffTest, InvalidMessagesAreRejected) {
  ASSERT_EQ(::send(proxy_.get(), "hello", 5, 0), 5);
  EXPECT_EQ(ReceiveHandoff(compute_.get()).status().code(), StatusCode::kInvalidArgument);
  const std::string zeros(208, '\0');
  ASSERT_EQ(::send(compute_.get(), zeros.data(), zeros.size(), 0), 208);
  EXPECT_EQ(ReceiveHandoff(proxy_.get()).status().code(), StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace sixfold::topology
