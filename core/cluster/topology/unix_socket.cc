#include "core/cluster/topology/unix_socket.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cerrno>
#include <cstring>

#include "core/base/check.h"
#include "core/base/disk/disk_guard.h"
#include "core/base/disk/private_files.h"

namespace sixfold::topology {
namespace {

/// Holds the address of a socket file. A path that is too long for sun_path is reached through a
/// descriptor of its directory.
struct SocketFileAddress {
  sockaddr_un address{};
  UniqueFd directory;

  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&address); }
};

StatusOr<SocketFileAddress> UnixAddress(const std::string& path) {
  constexpr size_t kMaxBytes = sizeof(sockaddr_un::sun_path) - 1;
  SocketFileAddress result;
  std::string reached = path;
  if (const size_t slash = path.rfind('/'); path.size() > kMaxBytes && slash != path.npos) {
    result.directory.Reset(
        ::open(path.substr(0, slash + 1).c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
    if (!result.directory.valid())
      return Unavailable("open the directory of socket {}: {}", path, std::strerror(errno));
    reached = fmt::format("/proc/self/fd/{}{}", result.directory.get(), path.substr(slash));
  }
  if (reached.empty() || reached.size() > kMaxBytes)
    return InvalidArgument("socket path {}: the file name is empty or too long", path);
  result.address.sun_family = AF_UNIX;
  std::memcpy(result.address.sun_path, reached.data(), reached.size());
  return result;
}

StatusOr<UniqueFd> CreateSocketFile(const std::string& path, int type) {
  ASSIGN_OR_RETURN(const SocketFileAddress address, UnixAddress(path));
  UniqueFd fd(::socket(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd.valid()) return ErrnoStatus(errno, "create a socket for " + path);
  RETURN_IF_ERROR(PrepareSocketFile(fd.get(), path));
  if (::bind(fd.get(), address.get(), sizeof(sockaddr_un)) != 0)
    return ErrnoStatus(errno, "bind socket " + path);
  if (::listen(fd.get(), 512) != 0) return ErrnoStatus(errno, "listen on socket " + path);
  return fd;
}

constexpr size_t kMaxDescriptors = 4;

std::vector<UniqueFd> DescriptorsOf(msghdr& header) {
  std::vector<UniqueFd> received;
  for (cmsghdr* rights = CMSG_FIRSTHDR(&header); rights != nullptr;
       rights = CMSG_NXTHDR(&header, rights)) {
    if (rights->cmsg_level != SOL_SOCKET || rights->cmsg_type != SCM_RIGHTS) continue;
    for (size_t at = 0; at + sizeof(int) <= rights->cmsg_len - CMSG_LEN(0); at += sizeof(int)) {
      int fd;
      std::memcpy(&fd, CMSG_DATA(rights) + at, sizeof(fd));
      received.emplace_back(fd);
    }
  }
  return received;
}

}  // namespace

StatusOr<UniqueFd> ListenUnix(const std::string& path, int type) {
  return AccessDisk(path, std::bind_front(CreateSocketFile, path, type));
}

bool IsSocketInUse(const std::string& path) {
  const auto address = UnixAddress(path);
  const UniqueFd fd(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!address.ok() || !fd.valid()) return true;
  if (::connect(fd.get(), address->get(), sizeof(sockaddr_un)) == 0) return true;
  // A full backlog, another socket type or a lack of permission do not show that it is stale.
  const int error = errno;
  struct stat info {};
  return error != ECONNREFUSED && ::lstat(path.c_str(), &info) == 0 && S_ISSOCK(info.st_mode);
}

StatusOr<UniqueFd> ConnectUnix(const std::string& path, int type) {
  ASSIGN_OR_RETURN(const SocketFileAddress address, UnixAddress(path));
  UniqueFd fd(::socket(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd.valid()) return ErrnoStatus(errno, "create a socket for " + path);
  if (::connect(fd.get(), address.get(), sizeof(sockaddr_un)) != 0)
    return Unavailable("connect to socket {}: {}", path, std::strerror(errno));
  return fd;
}

bool SendWithDescriptors(int socket, const void* message, size_t bytes,
                         std::span<const int> descriptors) {
  CHECK(!descriptors.empty() && descriptors.size() <= kMaxDescriptors);
  iovec part{const_cast<void*>(message), bytes};
  alignas(cmsghdr) char control[CMSG_SPACE(kMaxDescriptors * sizeof(int))] = {};
  msghdr header{.msg_iov = &part,
                .msg_iovlen = 1,
                .msg_control = control,
                .msg_controllen = CMSG_SPACE(descriptors.size_bytes())};
  cmsghdr* const rights = CMSG_FIRSTHDR(&header);
  rights->cmsg_level = SOL_SOCKET;
  rights->cmsg_type = SCM_RIGHTS;
  rights->cmsg_len = CMSG_LEN(descriptors.size_bytes());
  std::memcpy(CMSG_DATA(rights), descriptors.data(), descriptors.size_bytes());
  while (::sendmsg(socket, &header, MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
    if (errno != EINTR) return false;
  return true;
}

ssize_t ReceiveWithDescriptors(int socket, void* message, size_t bytes,
                               std::vector<UniqueFd>* descriptors) {
  iovec part{message, bytes};
  alignas(cmsghdr) char control[CMSG_SPACE(kMaxDescriptors * sizeof(int))];
  msghdr header{
      .msg_iov = &part, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof(control)};
  ssize_t count;
  while ((count = ::recvmsg(socket, &header, MSG_CMSG_CLOEXEC | MSG_DONTWAIT)) < 0)
    if (errno != EINTR) return count;
  *descriptors = DescriptorsOf(header);
  return count;
}

}  // namespace sixfold::topology
