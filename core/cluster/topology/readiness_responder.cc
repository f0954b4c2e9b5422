#include "core/cluster/topology/readiness_responder.h"

#include <fmt/format.h>
#include <sys/socket.h>

#include <cerrno>

namespace sixfold::topology {
namespace {

constexpr size_t kMaxCheckBytes = 4096;
constexpr uint64_t kCheckTimeoutUs = 5'000'000;

}  // namespace

void ReadinessResponder::Answer(UniqueFd socket, std::function<bool()> is_ready) {
  Check arrived{std::move(socket), std::move(is_ready)};
  if (!Advance(arrived)) return;
  if (pending_.size() == kMaxPending) pending_.pop_front();
  const auto check = pending_.insert(pending_.end(), std::move(arrived));
  check->readable = loop_.WatchFd(check->socket.get(), EventLoop::kRead, [this, check](unsigned) {
    if (!Advance(*check)) pending_.erase(check);
  });
  check->timeout = loop_.After(kCheckTimeoutUs, [this, check] { pending_.erase(check); });
}

bool ReadinessResponder::Advance(Check& check) {
  char bytes[kMaxCheckBytes];
  const ssize_t count = ::recv(check.socket.get(), bytes, sizeof(bytes), 0);
  if (count <= 0) return count < 0 && (errno == EAGAIN || errno == EINTR);
  check.request.append(bytes, static_cast<size_t>(count));
  if (!check.request.contains("\r\n\r\n")) return check.request.size() < kMaxCheckBytes;
  const std::string response =
      fmt::format("HTTP/1.1 {}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n",
                  check.is_ready() ? "200 OK" : "503 Service Unavailable");
  (void)::send(check.socket.get(), response.data(), response.size(), MSG_NOSIGNAL);
  return false;
}

}  // namespace sixfold::topology
