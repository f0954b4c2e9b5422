// Fuzzes the HTTP server of the console and the metrics, which unauthenticated clients can reach.
// The input is the bytes of one connection.
#include <sys/socket.h>

#include "core/base/check.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/control/api/api_server.h"

namespace {

using namespace sixfold;  // NOLINT

constexpr int kMaxIterations =
    1'000;  // The server notices a closed connection within a few iterations.

struct Service {
  const TemporaryDirectory directory{"http-fuzz"};
  const ClusterSettings settings;
  EventLoop loop;
  std::unique_ptr<control::ApiServer> server;

  Service() {
    auto opened = control::ApiServer::Open(
        loop, settings, directory / "api",
        [](const control::ApiRequest& request, const control::ApiReply& reply) {
          std::string seen = request.method + request.path + request.token + request.body;
          for (const auto& [key, value] : request.query) seen += key + value;
          reply(200, seen);
        });
    CHECK(opened.ok(), "{}", ToString(opened.status()));
    server = *std::move(opened);
  }
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static Service service;
  const auto client = topology::ConnectUnix(service.directory / "api", SOCK_STREAM);
  CHECK(client.ok(), "{}", ToString(client.status()));
  (void)::send(client->get(), data, size, MSG_NOSIGNAL);
  ::shutdown(client->get(), SHUT_WR);
  char answer[4096];
  for (int turn = 0; turn < kMaxIterations; ++turn) {
    service.loop.RunPending();
    if (::recv(client->get(), answer, sizeof(answer), 0) == 0) break;
  }
  return 0;
}
