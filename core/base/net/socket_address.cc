#include "core/base/net/socket_address.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <sys/un.h>

#include <cstring>

#include "core/base/disk/disk_guard.h"
#include "core/base/disk/private_files.h"
#include "core/base/net/tcp_options.h"

namespace sixfold {
namespace {

Status ParseUnix(const std::string& path, SocketAddress* out) {
  const size_t slash = path.rfind('/');
  const std::string directory = slash == std::string::npos ? "." : path.substr(0, slash + 1);
  const std::string name = slash == std::string::npos ? path : path.substr(slash + 1);
  auto* address = reinterpret_cast<sockaddr_un*>(&out->storage);
  std::string reached = path;
  if (path.size() >= sizeof(address->sun_path)) {
    out->directory.Reset(open(directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
    if (!out->directory.valid())
      return ErrnoStatus(errno, fmt::format("open directory {}", directory));
    reached = fmt::format("/proc/self/fd/{}/{}", out->directory.get(), name);
    if (reached.size() >= sizeof(address->sun_path))
      return InvalidArgument("socket name {} is too long", name);
  }
  address->sun_family = AF_UNIX;
  std::memcpy(address->sun_path, reached.c_str(), reached.size() + 1);
  out->length = sizeof(*address);
  return OkStatus();
}

Status ParseTcp(const std::string& rest, SocketAddress* out) {
  const size_t colon = rest.rfind(':');
  if (colon == std::string::npos) return InvalidArgument("address {} has no port", rest);
  std::string host = rest.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int error = getaddrinfo(host.c_str(), rest.substr(colon + 1).c_str(), &hints, &found);
  if (error != 0) return Unavailable("cannot resolve {}: {}", rest, gai_strerror(error));
  std::memcpy(&out->storage, found->ai_addr, found->ai_addrlen);
  out->length = found->ai_addrlen;
  freeaddrinfo(found);
  return OkStatus();
}

std::string BoundAddress(int fd) {
  sockaddr_storage storage{};
  socklen_t length = sizeof(storage);
  getsockname(fd, reinterpret_cast<sockaddr*>(&storage), &length);
  return NumericAddress(storage, length);
}

StatusOr<ListeningSocket> BindAndListen(SocketAddress& address, const std::string& text) {
  UniqueFd fd(socket(address.family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd.valid()) return ErrnoStatus(errno, "create a socket");
  const int on = 1;
  if (address.family() == AF_UNIX) {
    RETURN_IF_ERROR(PrepareSocketFile(fd.get(), text.substr(5)));
  } else {
    setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
  }
  if (bind(fd.get(), address.get(), address.length) != 0 || listen(fd.get(), 128) != 0) {
    return ErrnoStatus(errno, fmt::format("listen on {}", text));
  }
  std::string bound = text;
  if (address.family() != AF_UNIX) bound = text.substr(0, 4) + BoundAddress(fd.get());
  return ListeningSocket{std::move(fd), std::move(bound)};
}

}  // namespace

StatusOr<SocketAddress> ParseSocketAddress(const std::string& text) {
  SocketAddress address;
  if (text.starts_with("unix:")) {
    RETURN_IF_ERROR(ParseUnix(text.substr(5), &address));
  } else if (text.starts_with("tcp:")) {
    RETURN_IF_ERROR(ParseTcp(text.substr(4), &address));
  } else if (text.starts_with("tls:")) {
    const size_t at = text.find('@');
    const size_t from = at == std::string::npos ? 4 : at + 1;
    address.tls = true;
    if (at != std::string::npos) address.peer = text.substr(4, at - 4);
    RETURN_IF_ERROR(ParseTcp(text.substr(from), &address));
  } else {
    return InvalidArgument("address {} must start with unix:, tcp: or tls:", text);
  }
  return address;
}

void SetSocketOptions(int fd, int family) {
  if (family != AF_UNIX) return SetTcpPeerOptions(fd);
  const int buffer_bytes = 1 << 20;
  setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &buffer_bytes, sizeof(buffer_bytes));
}

std::string NumericAddress(const sockaddr_storage& storage, socklen_t length) {
  char host[INET6_ADDRSTRLEN] = {};
  char port[8] = {};
  getnameinfo(reinterpret_cast<const sockaddr*>(&storage), length, host, sizeof(host), port,
              sizeof(port), NI_NUMERICHOST | NI_NUMERICSERV);
  const bool colons = std::string_view(host).contains(':');
  return colons ? fmt::format("[{}]:{}", host, port) : fmt::format("{}:{}", host, port);
}

StatusOr<UniqueFd> BeginConnect(SocketAddress& address, const std::string& text) {
  UniqueFd fd(socket(address.family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd.valid()) return ErrnoStatus(errno, "create a socket");
  SetSocketOptions(fd.get(), address.family());
  if (connect(fd.get(), address.get(), address.length) != 0 && errno != EINPROGRESS)
    return ErrnoStatus(errno, fmt::format("connect to {}", text));
  return fd;
}

StatusOr<ListeningSocket> OpenListeningSocket(SocketAddress& address, const std::string& text) {
  if (address.family() != AF_UNIX) return BindAndListen(address, text);
  return AccessDisk(text.substr(5), [text]() -> StatusOr<ListeningSocket> {
    ASSIGN_OR_RETURN(SocketAddress own, ParseSocketAddress(text));
    return BindAndListen(own, text);
  });
}

}  // namespace sixfold
