// Tests that no request crashes a read server, and that no reply crashes its client.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "storage/remote/client/server_link.h"
#include "storage/remote/test_servers.h"

namespace sixfold::storage::remote {
namespace {

class MalformedMessagesTest : public testing::Test {
 protected:
  using Request = std::pair<uint16_t, std::string>;

  MalformedMessagesTest() {
    servers_.Fill("row", 50, 20);
    servers_.Add("a", "a", {.evaluate = [](const auto&) { return "result"; }, .apply_wait_us = 0});
  }

  template <typename Message>
  Request Encode(const Message& message) {
    return {static_cast<uint16_t>(Message::kType),
            EncodeRequest(servers_.volume().mapped_reader().volume(), message)};
  }
  std::vector<Request> ValidRequests() {
    const Lsn lsn = servers_.volume().durable();
    return {Encode(LeaseRequest{"test", Uuid(), 1, lsn, {{lsn, ConnectionId(1)}}}),
            Encode(ChangesRequest{Lsn(4096)}),
            Encode(GetRequest{{lsn}, {"row00001", "row00002"}}),
            Encode(ScanRequest{{lsn}, {"row", "s"}, true, 100}),
            Encode(DescribeRequest{}),
            Encode(SampleRequest{{lsn}, {"row", "s"}, 4}),
            Encode(EvaluateRequest{lsn, {"a", "b"}, "payload"})};
  }
  /// Returns the server's error, or OK.
  Status Handle(const Request& request) {
    std::string reply;
    const ReplyType type =
        servers_.server("a").service->Handle(request.first, request.second, &reply);
    if (type != ReplyType::kError) return OkStatus();
    const ErrorReply error = DecodeMessage<ErrorReply>(reply).value();
    return Status(error.code, error.message);
  }
  void Mutate(std::string* bytes) {
    const size_t at = random_.Uniform(bytes->size() + 1);
    bytes->replace(at, random_.Uniform(3), random_.Bytes(random_.Uniform(3)));
  }

  TestServers servers_;
  SeededRandom random_{1};
};

TEST_F(MalformedMessagesTest, TruncatedRequestsAreRefused) {
  for (Request request : ValidRequests()) {
    ASSERT_EQ(Handle(request), OkStatus());
    while (!request.second.empty()) {
      request.second.pop_back();
      EXPECT_TRUE(absl::IsDataLoss(Handle(request)));
    }
  }
}

TEST_F(MalformedMessagesTest, RequestsOfOtherClustersAndVolumesAreRefused) {
  EXPECT_THAT(ToString(Handle(Encode(LeaseRequest{"other"}))), testing::HasSubstr("cluster other"));
  Request request = Encode(DescribeRequest{});
  request.second = EncodeRequest(Uuid::Generate(random_), DescribeRequest{});
  EXPECT_THAT(ToString(Handle(request)), testing::HasSubstr("has volume"));
  EXPECT_TRUE(absl::IsUnimplemented(Handle({99, Encode(DescribeRequest{}).second})));
}

TEST_F(MalformedMessagesTest, EmptyRangesAndOverlongKeysAreRefused) {
  const ReadPoint point = {servers_.volume().durable()};
  const std::string overlong(100'000, 'k');
  for (const KeyRange& range : {KeyRange{"b", "a"}, KeyRange{overlong, ""}, KeyRange{"", overlong}})
    EXPECT_TRUE(absl::IsInvalidArgument(Handle(Encode(ScanRequest{point, range}))));
  EXPECT_TRUE(absl::IsInvalidArgument(Handle(Encode(GetRequest{point, {overlong}}))));
  EXPECT_TRUE(absl::IsInvalidArgument(Handle(Encode(GetRequest{point, {}}))));
}

TEST_F(MalformedMessagesTest, ServerSurvivesMutatedRequests) {
  const std::vector<Request> valid = ValidRequests();
  for (int i = 0; i < 20'000; ++i) {
    Request request = valid[random_.Uniform(valid.size())];
    Mutate(&request.second);
    if (random_.Uniform(4) == 0) request.first = static_cast<uint16_t>(random_.Uniform(9));
    // A mutated request for changes could ask the server to wait.
    if (request.first != static_cast<uint16_t>(RequestType::kChanges))
      Handle(request).IgnoreError();
  }
  EXPECT_GT(servers_.server("a").service->counters().errors, 1000u);
  for (const Request& request : valid) EXPECT_EQ(Handle(request), OkStatus());
}

TEST_F(MalformedMessagesTest, ClientSurvivesMutatedReplies) {
  size_t failures = 0;
  for (size_t i = 0; i < 1000; ++i) {
    servers_.server("a").on_reply = nullptr;
    const auto reader = servers_.Open().value();
    const auto view = reader->OpenView(reader->Progress().applied).value();
    servers_.server("a").on_reply = [&](RequestType, std::string* reply) { Mutate(reply); };
    RowView row;
    view->Prefetch(std::vector<std::string>{"row00030", "row00040"});
    failures += !view->Get("row00020", &row).ok();
    failures += !TestServers::Scan(*view, {}, /*backward=*/i % 2 == 0).ok();
    servers_.Put(TestServers::Key("row", i % 50), "changed");
    failures += !reader->FollowChanges().ok();
  }
  EXPECT_GT(failures, 500u);
}

}  // namespace
}  // namespace sixfold::storage::remote
