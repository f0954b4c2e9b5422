#include "core/aws/cloud/s3_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>

#include "core/aws/cloud/s3_response.h"
#include "test/lib/scripted_http_server.h"

namespace sixfold::cloud {
namespace {

using ::testing::HasSubstr;

std::string ErrorReply(int code, const char* error, const char* message = "Text.") {
  return Reply(code,
               fmt::format("<Error><Code>{}</Code><Message>{}</Message></Error>", error, message));
}

/// Holds a store together with the scripted server that it calls.
class ScriptedServer {
 public:
  explicit ScriptedServer(std::vector<std::string> replies, int64_t stall_timeout_s = 30)
      : server_(std::move(replies)),
        store_(std::make_unique<S3Store>(
            S3Location{"bucket", "p/"}, AwsConfig{server_.endpoint(), "", "A", "hush"},
            [](const char*) { return ""; },
            HttpOptions{
                .stall_timeout_s = stall_timeout_s, .max_attempts = 3, .first_delay_ms = 1})) {}

  ObjectStore& store() { return *store_; }
  int connections() const { return server_.connections(); }

  std::vector<std::string> Finish() {
    store_.reset();
    return server_.Finish();
  }

 private:
  ScriptedHttpServer server_;
  std::unique_ptr<S3Store> store_;
};

TEST(S3StoreTest, RetriesTemporaryFailuresOnOneConnection) {
  ScriptedServer server({ErrorReply(503, "SlowDown"), Reply(200), Reply(200, "bytes")});
  EXPECT_EQ(server.store().Put("a b/c+d", "bytes"), OkStatus());
  EXPECT_EQ(server.store().Get("x").value(), "bytes");
  EXPECT_EQ(server.connections(), 1);
  const auto requests = server.Finish();
  ASSERT_EQ(requests.size(), 3u);
  EXPECT_TRUE(requests[1].starts_with("PUT /bucket/p/a%20b/c%2Bd ")) << requests[1];
  EXPECT_TRUE(requests[1].ends_with("\r\n\r\nbytes"));
}

TEST(S3StoreTest, NeverReturnsATruncatedObject) {
  const std::string truncated = "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\ncut";
  ScriptedServer server({truncated, truncated, truncated, Reply(200, "too late")});
  const Status status = server.store().Get("x").status();
  EXPECT_TRUE(absl::IsUnavailable(status));
  EXPECT_THAT(ToString(status), HasSubstr("cannot read s3://bucket/p/x"));
}

TEST(S3StoreTest, ClassifiesErrorsAndHidesTheSecret) {
  ScriptedServer server({ErrorReply(404, "NoSuchKey"), ErrorReply(404, "NoSuchBucket"), Reply(404),
                         ErrorReply(507, "XMinioStorageFull"), ErrorReply(403, "Denied", "hush?")});
  ObjectStore& store = server.store();
  EXPECT_TRUE(absl::IsNotFound(store.Get("x").status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(store.Get("x").status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(store.Delete("x")));
  EXPECT_TRUE(absl::IsResourceExhausted(store.Put("x", "")));
  EXPECT_EQ(ToString(store.Put("x", "")),
            "PERMISSION_DENIED: cannot write s3://bucket/p/x: Denied (HTTP 403): ***?; check the "
            "credentials and their permissions");
}

TEST(S3StoreTest, PutIfAbsentRecognizesItsOwnLostWrite) {
  const std::string exists = ErrorReply(412, "PreconditionFailed");
  ScriptedServer server(
      {kDisconnect, exists, Reply(200, "mine"), exists, Reply(500), exists, Reply(200, "theirs")});
  EXPECT_EQ(server.store().PutIfAbsent("x", "mine"), OkStatus());
  EXPECT_TRUE(absl::IsAlreadyExists(server.store().PutIfAbsent("x", "mine")));
  EXPECT_TRUE(absl::IsAlreadyExists(server.store().PutIfAbsent("x", "mine")));
  EXPECT_THAT(server.Finish().at(0), HasSubstr("if-none-match: *"));
}

TEST(S3StoreTest, ListsAllPages) {
  ScriptedServer server(
      {Reply(200,
             "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>t/=</"
             "NextContinuationToken><Contents><Key>p/d/</Key><Size>0</Size></Contents><Contents>"
             "<Key>p/d/a&amp;b</Key><Size>7</Size></Contents></ListBucketResult>"),
       Reply(200,
             "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>p/d/c</Key><Size>8"
             "</Size></Contents></ListBucketResult>")});
  EXPECT_THAT(
      server.store().List("d/").value(),
      ::testing::ElementsAre(::testing::FieldsAre("d/a&b", 7), ::testing::FieldsAre("d/c", 8)));
  EXPECT_THAT(server.Finish().at(1),
              HasSubstr("GET /bucket?continuation-token=t%2F%3D&list-type=2&prefix=p%2Fd%2F "));
}

TEST(S3StoreTest, RejectsIncompleteLists) {
  for (const char* xml : {"", "<html></html>", "<ListBucketResult><IsTruncated>false</IsTruncated>",
                          "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>",
                          "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>k</"
                          "Key></Contents></ListBucketResult>"})
    EXPECT_TRUE(absl::IsUnavailable(ParseS3ListPage(xml).status())) << xml;
}

TEST(S3StoreTest, AbandonsAStalledAttempt) {
  ScriptedServer server({kNeverAnswer, Reply(200, "bytes")}, /*stall_timeout_s=*/1);
  EXPECT_EQ(server.store().Get("x").value(), "bytes");
}

TEST(S3StoreTest, CancelInterruptsACall) {
  ScriptedServer server({kNeverAnswer, Reply(200)});
  std::jthread canceller([&] {
    while (server.connections() == 0) std::this_thread::yield();
    server.store().Cancel();
  });
  EXPECT_TRUE(absl::IsCancelled(server.store().Get("x").status()));
}

TEST(S3StoreTest, AddressesAmazonByHostAndOtherServicesByPath) {
  const auto address = [](const std::string& endpoint, const std::string& bucket) {
    const HttpRequest request = AddressS3Object({endpoint, "eu-west-1"}, bucket, "k");
    return request.origin + " " + request.path;
  };
  EXPECT_EQ(address("", "b"), "https://b.s3.eu-west-1.amazonaws.com /k");
  EXPECT_EQ(address("", "a.b"), "https://s3.eu-west-1.amazonaws.com /a.b/k");
  EXPECT_EQ(address("http://h:9000/s3", "b"), "http://h:9000 /s3/b/k");
}

}  // namespace
}  // namespace sixfold::cloud
