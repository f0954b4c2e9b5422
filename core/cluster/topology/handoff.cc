#include "core/cluster/topology/handoff.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>

#include "core/cluster/topology/unix_socket.h"

namespace sixfold::topology {
namespace {

/// Defines the wire format of a handoff, which is its little-endian memory layout.
struct HandoffMessage {
  uint32_t magic;
  uint16_t version;
  uint16_t flags;  // kExpectsWriter, kHasSession, kSameInstance
  uint64_t id;
  char endpoint[64];
  char client_address[128];
};
static_assert(sizeof(HandoffMessage) == 208);
constexpr uint16_t kExpectsWriter = 1;
constexpr uint16_t kHasSession = 2;
constexpr uint16_t kSameInstance = 4;

struct HandoffReplyMessage {
  uint32_t magic;
  uint16_t version;
  uint16_t verdict;
  uint64_t id;
};
static_assert(sizeof(HandoffReplyMessage) == 16);

void PutText(char* to, size_t size, std::string_view from) {
  std::memcpy(to, from.data(), std::min(from.size(), size - 1));
}

Status SendFailed(std::string_view what) {
  // ETOOMANYREFS means that more descriptors are in flight than this process may have open.
  if (errno == EAGAIN || errno == ENOBUFS || errno == ETOOMANYREFS)
    return ResourceExhausted("{}: the socket is full", what);
  return Aborted("{}: {}", what, std::strerror(errno));
}

StatusOr<Handoff> ToHandoff(const HandoffMessage& message, std::vector<UniqueFd> received) {
  const size_t expected = (message.flags & kHasSession) != 0 ? 2 : 1;
  if (received.size() != expected)
    return InvalidArgument("receive a client: got {} descriptors, expected {}", received.size(),
                           expected);
  Handoff handoff;
  handoff.id = message.id;
  handoff.endpoint.assign(message.endpoint, ::strnlen(message.endpoint, sizeof(message.endpoint)));
  handoff.client_address.assign(message.client_address,
                                ::strnlen(message.client_address, sizeof(message.client_address)));
  handoff.expects_writer = (message.flags & kExpectsWriter) != 0;
  handoff.same_instance = (message.flags & kSameInstance) != 0;
  handoff.client = std::move(received[0]);
  if (expected == 2) handoff.session = std::move(received[1]);
  return handoff;
}

}  // namespace

std::string_view ToString(HandoffVerdict verdict) {
  switch (verdict) {
    case HandoffVerdict::kAccepted:
      return "accepted";
    case HandoffVerdict::kNotReady:
      return "not ready";
    case HandoffVerdict::kTooMany:
      return "too many connections";
    case HandoffVerdict::kBadMessage:
      return "bad message";
    case HandoffVerdict::kNotRestored:
      return "session not restored";
  }
  return "unknown";
}

Status SendClient(int socket, const Handoff& handoff, int client, int session) {
  HandoffMessage message{};
  message.magic = kHandoffMagic;
  message.version = kHandoffVersion;
  message.flags = static_cast<uint16_t>((handoff.expects_writer ? kExpectsWriter : 0) |
                                        (handoff.same_instance ? kSameInstance : 0) |
                                        (session >= 0 ? kHasSession : 0));
  message.id = handoff.id;
  PutText(message.endpoint, sizeof(message.endpoint), handoff.endpoint);
  PutText(message.client_address, sizeof(message.client_address), handoff.client_address);

  const int descriptors[2] = {client, session};
  const bool sent = SendWithDescriptors(socket, &message, sizeof(message),
                                        std::span(descriptors, session >= 0 ? 2 : 1));
  return sent ? OkStatus() : SendFailed("hand off a client");
}

Status SendReply(int socket, const HandoffReply& reply) {
  const HandoffReplyMessage message{kHandoffMagic, kHandoffVersion,
                                    static_cast<uint16_t>(reply.verdict), reply.id};
  while (::send(socket, &message, sizeof(message), MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
    if (errno != EINTR) return SendFailed("confirm a handoff");
  return OkStatus();
}

StatusOr<std::optional<HandoffEvent>> ReceiveHandoff(int socket) {
  HandoffMessage message{};
  std::vector<UniqueFd> received;
  const ssize_t count = ReceiveWithDescriptors(socket, &message, sizeof(message), &received);
  if (count < 0 && errno == EAGAIN) return std::nullopt;
  if (count < 0) return Aborted("receive a handoff: {}", std::strerror(errno));
  if (count == 0) return Aborted("receive a handoff: connection closed by the peer");
  // Both message types begin with the magic number and the version.
  if ((count != sizeof(message) && count != sizeof(HandoffReplyMessage)) ||
      message.magic != kHandoffMagic || message.version != kHandoffVersion)
    return InvalidArgument("receive a handoff: not a valid message of version {}", kHandoffVersion);
  if (count == sizeof(message)) {
    ASSIGN_OR_RETURN(Handoff handoff, ToHandoff(message, std::move(received)));
    return std::optional<HandoffEvent>(std::move(handoff));
  }
  HandoffReplyMessage reply;
  std::memcpy(&reply, &message, sizeof(reply));
  const bool known = reply.verdict <= static_cast<uint16_t>(HandoffVerdict::kNotRestored);
  const auto verdict =
      known ? static_cast<HandoffVerdict>(reply.verdict) : HandoffVerdict::kBadMessage;
  return std::optional<HandoffEvent>(HandoffReply{reply.id, verdict});
}

StatusOr<UniqueFd> MakeSessionFile(std::string_view state) {
  UniqueFd file(::memfd_create("session", MFD_CLOEXEC | MFD_ALLOW_SEALING));
  if (!file.valid()) return ErrnoStatus(errno, "create the session state file");
  while (!state.empty()) {
    const ssize_t count = ::write(file.get(), state.data(), state.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return ErrnoStatus(errno, "write the session state file");
    state.remove_prefix(static_cast<size_t>(count));
  }
  if (::fcntl(file.get(), F_ADD_SEALS, F_SEAL_WRITE | F_SEAL_GROW | F_SEAL_SHRINK) != 0)
    return ErrnoStatus(errno, "seal the session state file");
  return file;
}

StatusOr<std::string> ReadSessionFile(int file, size_t max_bytes) {
  struct stat about {};
  if (::fstat(file, &about) != 0) return ErrnoStatus(errno, "stat the session state file");
  if (!S_ISREG(about.st_mode) || static_cast<uint64_t>(about.st_size) > max_bytes)
    return InvalidArgument("the session state is not a regular file of at most {} bytes",
                           max_bytes);
  std::string state(static_cast<size_t>(about.st_size), '\0');
  size_t done = 0;
  while (done < state.size()) {
    const ssize_t count =
        ::pread(file, state.data() + done, state.size() - done, static_cast<off_t>(done));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return ErrnoStatus(errno, "read the session state file");
    if (count == 0) return Corrupt("the session state file is truncated after {} bytes", done);
    done += static_cast<size_t>(count);
  }
  return state;
}

}  // namespace sixfold::topology
