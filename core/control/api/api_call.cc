#include <event2/http.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdio>
#include <cstring>

#include "core/base/clock.h"
#include "core/base/unique_fd.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/control/api/api_server.h"

namespace sixfold::control {
namespace {

std::string EncodeQueryText(const std::string& text) {
  const std::unique_ptr<char, decltype(&std::free)> encoded(
      evhttp_uriencode(text.data(), static_cast<ev_ssize_t>(text.size()), 0), &std::free);
  return encoded.get();
}

std::string RequestTarget(const ApiRequest& request) {
  std::string query;
  for (const auto& [name, value] : request.query)
    query += fmt::format("{}{}={}", query.empty() ? '?' : '&', EncodeQueryText(name),
                         EncodeQueryText(value));
  return request.path + query;
}

std::string HeaderLines(const ApiRequest& request) {
  std::string lines;
  if (!request.caller.empty()) lines = fmt::format("{}: {}\r\n", kCallerHeader, request.caller);
  for (const auto& [name, value] : request.headers) lines += fmt::format("{}: {}\r\n", name, value);
  return lines;
}

Status SendWholeRequest(int fd, std::string_view text, const std::string& socket) {
  constexpr int kSendTimeoutMs = 10'000;
  while (!text.empty()) {
    const ssize_t sent = ::send(fd, text.data(), text.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EAGAIN) return ErrnoStatus(errno, "send to " + socket);
    if (sent >= 0) {
      text.remove_prefix(static_cast<size_t>(sent));
    } else if (pollfd writable{fd, POLLOUT, 0}; ::poll(&writable, 1, kSendTimeoutMs) == 0) {
      return DeadlineExceeded("{}: the server does not read the request", socket);
    }
  }
  return OkStatus();
}

}  // namespace

StatusOr<ApiResponse> CallApi(const std::string& socket, const ApiRequest& request,
                              uint64_t timeout_ms, const std::function<void()>& on_wait) {
  ASSIGN_OR_RETURN(const UniqueFd fd, topology::ConnectUnix(socket, SOCK_STREAM));
  // With HTTP/1.0 the response ends when the connection closes, so only the status line needs
  // parsing.
  const std::string text = fmt::format(
      "{} {} HTTP/1.0\r\nHost: sixfold\r\n{}Content-Type: application/json\r\nContent-Length: "
      "{}\r\n\r\n{}",
      request.method, RequestTarget(request), HeaderLines(request), request.body.size(),
      request.body);
  RETURN_IF_ERROR(SendWholeRequest(fd.get(), text, socket));
  const SystemClock clock;
  const uint64_t deadline_ms = clock.MonotonicMillis() + timeout_ms;
  std::string response;
  char buffer[16384];
  while (true) {
    const uint64_t now_ms = clock.MonotonicMillis();
    if (now_ms >= deadline_ms)
      return DeadlineExceeded("{}: no response within {} ms", socket, timeout_ms);
    pollfd waiting{fd.get(), POLLIN, 0};
    const int ready =
        ::poll(&waiting, 1, static_cast<int>(std::min<uint64_t>(deadline_ms - now_ms, 1000)));
    if (ready == 0 && on_wait) on_wait();
    const ssize_t count = ::recv(fd.get(), buffer, sizeof(buffer), 0);
    if (count < 0 && (errno == EAGAIN || errno == EINTR)) continue;
    if (count < 0) return ErrnoStatus(errno, "receive from " + socket);
    if (count == 0) break;
    response.append(buffer, static_cast<size_t>(count));
  }
  ApiResponse parsed;
  const size_t body = response.find("\r\n\r\n");
  if (std::sscanf(response.c_str(), "HTTP/1.%*d %d", &parsed.http_status) != 1 ||
      body == std::string::npos)
    return Unavailable("{}: the connection closed without a response", socket);
  parsed.body = response.substr(body + 4);
  return parsed;
}

}  // namespace sixfold::control
