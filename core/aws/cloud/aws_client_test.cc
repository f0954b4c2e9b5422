#include "core/aws/cloud/aws_client.h"

#include <absl/cleanup/cleanup.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <optional>

#include "core/aws/cloud/aws_error.h"
#include "test/lib/scripted_http_server.h"

namespace sixfold::cloud {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

std::string OnlyAnEndpointInTheEnvironment(const char* name) {
  return std::string_view(name) == "AWS_ENDPOINT_URL" ? "http://127.0.0.1:1" : "";
}

class AwsClientTest : public testing::Test {
 protected:
  void Serve(std::vector<std::string> replies) {
    server_.emplace(std::move(replies));
    client_.emplace(AwsConfig{.endpoint = "http://127.0.0.1:1",
                              .region = "eu-west-1",
                              .access_key = "AKIDHUSH",
                              .secret_key = "hush",
                              .endpoints = {{"lambda", server_->endpoint() + "/base/"},
                                            {"s3", server_->endpoint()}}},
                    OnlyAnEndpointInTheEnvironment, &counters_);
  }
  Status Invoke(CallLimits limits = {}, bool idempotent = false) {
    return client_
        ->Call({.service = AwsService::kLambda,
                .path = "/f",
                .body = "{}",
                .idempotent = idempotent,
                .limits = std::move(limits)})
        .status();
  }
  std::vector<std::string> Requests() {
    client_.reset();
    return server_->Finish();
  }

  AwsCallCounters counters_;
  std::optional<ScriptedHttpServer> server_;
  std::optional<AwsClient> client_;
};

TEST_F(AwsClientTest, RepeatsOnlyThrottledCallsUnlessTheyAreIdempotent) {
  Serve({Reply(429), Reply(200), Reply(500), kDisconnect, Reply(500), kDisconnect, Reply(200)});
  EXPECT_EQ(Invoke(), OkStatus());
  EXPECT_TRUE(absl::IsUnavailable(Invoke()));
  EXPECT_THAT(ToString(Invoke()), HasSubstr("the server closed the connection"));
  EXPECT_EQ(Invoke({}, /*idempotent=*/true), OkStatus());
  const AwsCallCount& count = counters_[static_cast<size_t>(AwsService::kLambda)];
  EXPECT_EQ(count.calls, 4u);
  EXPECT_EQ(count.failures, 2u);
  const auto requests = Requests();
  ASSERT_EQ(requests.size(), 7u);
  EXPECT_THAT(requests[0], StartsWith("POST /base/f "));
}

TEST_F(AwsClientTest, ReturnsTheHeadersOfAnObject) {
  Serve({"HTTP/1.1 200 OK\r\nContent-Length: 5\r\nETag:  \"e\"\r\n\r\n"});
  const auto response = client_->Call({.method = "HEAD", .bucket = "b", .key = "k 1"});
  EXPECT_EQ(response.value().headers.at("etag"), "\"e\"");
  EXPECT_THAT(Requests().at(0), StartsWith("HEAD /b/k%201 "));
}

TEST_F(AwsClientTest, EndsAtTheTimeLimitOrOnCancellation) {
  Serve({kNeverAnswer, kNeverAnswer});
  EXPECT_TRUE(absl::IsCancelled(Invoke({.cancelled = [&] { return server_->connections() > 0; }})));
  EXPECT_THAT(ToString(Invoke({.timeout_ms = 20}, /*idempotent=*/true)), HasSubstr("timed out"));
}

TEST_F(AwsClientTest, BoundsResponses) {
  std::string many_headers = "HTTP/1.1 200 OK\r\n";
  for (int i = 0; i < 10'000; ++i) many_headers += fmt::format("x-{}: y\r\n", i);
  Serve({Reply(200, "1234"), Reply(200, "12345"), Reply(400, std::string(100'000, 'x')),
         many_headers});
  EXPECT_EQ(Invoke({.max_response_bytes = 4}), OkStatus());
  EXPECT_THAT(ToString(Invoke({.max_response_bytes = 4}, true)), HasSubstr("the limit is 4 bytes"));
  EXPECT_EQ(MessageOf(Invoke({.max_response_bytes = 4})),
            "Lambda: the server answered HTTP 400: " + std::string(300, 'x'));
  EXPECT_THAT(ToString(Invoke()), HasSubstr("headers"));
}

TEST_F(AwsClientTest, NamesTheErrorButNotTheUrlOrTheCredentials) {
  Serve({Reply(404, R"({"__type":"a.b#Missing","message":"AKIDHUSH hush\n\u001b."})"),
         Reply(404, "Cannot POST /hush")});
  const Status status = Invoke();
  EXPECT_EQ(MessageOf(status), "Lambda: Missing (HTTP 404): *** *** ?");
  EXPECT_TRUE(absl::IsNotFound(status));
  EXPECT_EQ(AwsErrorType(status), "Missing");
  EXPECT_EQ(MessageOf(client_->PostJson(server_->endpoint() + "/hush?a=b", "{}").status()),
            server_->endpoint() + ": the server answered HTTP 404");
  const std::string webhook = Requests().at(1);
  EXPECT_THAT(webhook, StartsWith("POST /hush?a=b "));
  EXPECT_EQ(webhook.find("authorization"), webhook.npos);
}

TEST_F(AwsClientTest, AWebPageIsNotASuccessfulResult) {
  const std::string page = Reply(200, "\n<!DOCTYPE html><title>Sign in</title>");
  Serve({page, page, page, page, Reply(200, R"("<html>")"), Reply(200, "<Result/>")});
  EXPECT_THAT(ToString(Invoke()), HasSubstr("an HTML page"));
  EXPECT_TRUE(absl::IsUnavailable(client_->PostJson(server_->endpoint(), "{}").status()));
  EXPECT_FALSE(client_->Call({.method = "PUT", .bucket = "b", .key = "k"}).ok());
  EXPECT_EQ(client_->Call({.method = "GET", .bucket = "b", .key = "k"}).status(), OkStatus());
  EXPECT_EQ(Invoke(), OkStatus());
  EXPECT_EQ(Invoke(), OkStatus());
  EXPECT_EQ(counters_[static_cast<size_t>(AwsService::kLambda)].failures, 2u);
}

TEST_F(AwsClientTest, RefusesRequestsThatCouldReachAnotherTarget) {
  Serve({Reply(200)});
  for (const AwsCall& call : std::vector<AwsCall>{
           {.bucket = "b", .key = "a/../../backups/x"},
           {.bucket = "b/backups"},
           {.bucket = ".."},
           {.service = AwsService::kLambda, .path = "/functions/../x"},
           {.service = AwsService::kLambda, .headers = {{"accept", "a\r\nhost: other"}}}})
    EXPECT_TRUE(absl::IsInvalidArgument(client_->Call(call).status()));
  EXPECT_FALSE(client_->PostJson("file:///etc/passwd", "").ok());
  EXPECT_THAT(Requests(), testing::IsEmpty());

  AwsClient unconfigured({.access_key = "A", .secret_key = "s"}, OnlyAnEndpointInTheEnvironment);
  EXPECT_TRUE(absl::IsFailedPrecondition(unconfigured.Call({.bucket = "b"}).status()));
}

TEST_F(AwsClientTest, AddressesAmazonIfOnlyARegionIsConfigured) {
  // The server is the proxy, so the requests do not leave this host.
  ScriptedHttpServer proxy({kDisconnect, kDisconnect, kDisconnect, kDisconnect});
  ::setenv("https_proxy", proxy.endpoint().c_str(), 1);
  const absl::Cleanup unset = [] { ::unsetenv("https_proxy"); };
  AwsClient client({.region = "eu-west-1", .access_key = "A", .secret_key = "s"},
                   OnlyAnEndpointInTheEnvironment);
  using enum AwsService;
  for (const AwsService service : {kSageMaker, kBedrock, kCloudWatch})
    EXPECT_FALSE(client.Call({.service = service}).ok());
  EXPECT_TRUE(absl::IsInvalidArgument(client.Call({.service = kLambda, .region = "s3"}).status()));
  EXPECT_FALSE(client.Call({.bucket = "b", .region = "cn-north-1"}).ok());
  EXPECT_THAT(proxy.Finish(),
              testing::ElementsAre(StartsWith("CONNECT runtime.sagemaker.eu-west-1.amazonaws.com:"),
                                   StartsWith("CONNECT bedrock-runtime.eu-west-1.amazonaws.com:"),
                                   StartsWith("CONNECT monitoring.eu-west-1.amazonaws.com:"),
                                   StartsWith("CONNECT b.s3.cn-north-1.amazonaws.com.cn:")));
}

TEST(AwsErrorTest, ReadsEveryFormatAndToleratesMalformedBodies) {
  const auto describe = [](std::string body, std::map<std::string, std::string> headers = {}) {
    return ParseAwsError({400, std::move(body), std::move(headers)}, {"A", "hush"}).Describe();
  };
  EXPECT_EQ(describe("<Error><Code>C</Code><Message>a &lt; b.</Message></Error>"),
            "C (HTTP 400): a < b");
  EXPECT_EQ(describe("<E><!-- <Code>X</Code> --><Code a='1'>C</Code><Message>&#x61;</Message></E>"),
            "C (HTTP 400): a");
  EXPECT_EQ(describe(R"({"Message":"m"})", {{"x-amzn-errortype", "T:http://internal/"}}),
            "T (HTTP 400): m");
  for (const std::string& body :
       std::vector<std::string>{"", "{", R"({"__type":[],"message":1})", "<Code>a b</Code>",
                                "{\"a\":" + std::string(60'000, '[')})
    EXPECT_EQ(describe(body), "the server answered HTTP 400");
  EXPECT_THAT(describe(std::string(298, 'x') + "hush"), testing::EndsWith("x**"));
}

}  // namespace
}  // namespace sixfold::cloud
