// The handoff library, which sixfold-postgres preloads into the postmaster. It replaces the
// postmaster's first listening socket by the channel from the instance, and makes accept() return
// the clients that arrive there. core/postgres/sandbox/sandbox_layout.h describes the messages.
//
// The postmaster has one thread, and forks a backend right after each accept().
#include <fcntl.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "core/postgres/sandbox/sandbox_layout.h"

namespace {

using sixfold::postgres::ClientMessage;
using sixfold::postgres::kChannelDescriptor;

bool has_replaced_listener = false;
int channel = -1;       // The descriptor that the postmaster takes for its listening socket.
int session_pipe = -1;  // The pipe of the last client, until its backend has been forked.

void CloseSessionPipe() {
  if (session_pipe >= 0) ::close(session_pipe);
  session_pipe = -1;
}

/// A child closes the listening sockets, and may reuse their numbers.
void ForgetDescriptors() { channel = session_pipe = -1; }

__attribute__((constructor)) void Initialize() {
  ::unsetenv("LD_PRELOAD");  // The programs that PostgreSQL runs do not need the library.
  ::pthread_atfork(nullptr, CloseSessionPipe, ForgetDescriptors);
}

int ReceiveClient(sockaddr* address, socklen_t* address_bytes) {
  ClientMessage message{};
  int descriptors[2];
  iovec part{&message, sizeof(message)};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(descriptors))];
  msghdr header{};
  header.msg_iov = &part;
  header.msg_iovlen = 1;
  header.msg_control = control;
  header.msg_controllen = sizeof(control);
  if (::recvmsg(channel, &header, MSG_CMSG_CLOEXEC | MSG_DONTWAIT) < 0) return -1;
  const cmsghdr* const rights = CMSG_FIRSTHDR(&header);
  const size_t received_bytes = rights == nullptr ? 0 : rights->cmsg_len - CMSG_LEN(0);
  if (received_bytes != 0) std::memcpy(descriptors, CMSG_DATA(rights), received_bytes);
  if (received_bytes != sizeof(descriptors)) {
    if (received_bytes != 0) ::close(descriptors[0]);
    errno = ECONNABORTED;
    return -1;
  }
  CloseSessionPipe();
  session_pipe = descriptors[1];
  (void)!::write(session_pipe, "A", 1);
  if (message.address_bytes < *address_bytes) *address_bytes = message.address_bytes;
  std::memcpy(address, &message.address, *address_bytes);
  return descriptors[0];
}

}  // namespace

extern "C" int listen(int socket, int backlog) noexcept {
  if (has_replaced_listener) return static_cast<int>(::syscall(SYS_listen, socket, backlog));
  if (::dup3(kChannelDescriptor, socket, O_CLOEXEC) < 0) return -1;
  ::close(kChannelDescriptor);
  has_replaced_listener = true;
  channel = socket;
  return 0;
}

extern "C" int accept(int socket, sockaddr* address, socklen_t* address_bytes) {
  return socket == channel ? ReceiveClient(address, address_bytes)
                           : ::accept4(socket, address, address_bytes, 0);
}
