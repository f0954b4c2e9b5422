#include "proxy/cancel_requests.h"

#include <sys/socket.h>

#include "core/base/bytes.h"

namespace sixfold::proxy {
namespace {

constexpr uint32_t kCancelRequestCode = 80877102;
constexpr size_t kMinCancelBytes = 16, kMaxCancelBytes = 268;
constexpr uint64_t kFirstMessageWaitUs = 1'000'000;
constexpr uint64_t kCancelWaitUs = 2'000'000;

bool IsCancelRequest(std::string_view bytes) {
  return bytes.size() >= kMinCancelBytes && LoadBigEndian32(bytes.data()) == bytes.size() &&
         LoadBigEndian32(bytes.data() + sizeof(uint32_t)) == kCancelRequestCode;
}

}  // namespace

void CancelRequests::Inspect(Client client) {
  const auto pending = pending_.insert(pending_.end(), {std::move(client)});
  pending->readable = loop_.WatchFd(pending->client.fd.get(), EventLoop::kRead,
                                    [this, pending](unsigned) { Classify(pending); });
  pending->timeout = loop_.After(kFirstMessageWaitUs, [this, pending] { Classify(pending); });
}

void CancelRequests::Classify(Position pending) {
  pending->readable.Cancel();
  char bytes[kMaxCancelBytes];
  const int socket = pending->client.fd.get();
  const ssize_t count = ::recv(socket, bytes, sizeof(bytes), MSG_PEEK | MSG_DONTWAIT);
  const std::string_view request(bytes, count < 0 ? 0 : static_cast<size_t>(count));
  if (!IsCancelRequest(request)) {
    Client client = std::move(pending->client);
    pending_.erase(pending);
    if (count != 0) events_.admit(std::move(client));
    return;
  }
  // Closing a socket with unread bytes would reset the connection.
  (void)::recv(socket, bytes, request.size(), MSG_DONTWAIT);
  pending->timeout = loop_.After(kCancelWaitUs, [this, pending] { pending_.erase(pending); });
  for (const std::string& instance : events_.instances()) SendCopy(pending, request, instance);
}

void CancelRequests::SendCopy(Position pending, std::string_view request,
                              const std::string& instance) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends) != 0) return;
  (void)::send(ends[0], request.data(), request.size(), MSG_NOSIGNAL);
  const auto copy = pending->copies.insert(pending->copies.end(), {UniqueFd(ends[0])});
  copy->closed = loop_.WatchFd(ends[0], EventLoop::kRead, [this, pending, copy](unsigned) {
    pending->copies.erase(copy);
    if (pending->copies.empty()) pending_.erase(pending);
  });
  events_.deliver({.fd = UniqueFd(ends[1]), .address = pending->client.address}, instance);
}

}  // namespace sixfold::proxy
