#include "core/base/os/systemd_journal.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>

#include "core/base/bytes.h"

namespace sixfold {

JournalEntry::JournalEntry(int priority)
    : bytes_(fmt::format("PRIORITY={}\nSYSLOG_IDENTIFIER=sixfold\n", priority)) {}

JournalEntry& JournalEntry::Add(std::string_view field, std::string_view value) {
  bytes_ += field;
  if (value.find('\n') == value.npos) {
    bytes_ += '=';
  } else {  // A multi-line value is preceded by its length.
    bytes_ += '\n';
    PutFixed<uint64_t>(&bytes_, value.size());
  }
  bytes_.append(value).append("\n");
  return *this;
}

Journal::Journal(uint32_t timeout_ms)
    : socket_(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)),
      flags_(MSG_NOSIGNAL | (timeout_ms == 0 ? MSG_DONTWAIT : 0)) {
  const timeval timeout{timeout_ms / 1000, timeout_ms % 1000 * 1000};
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
}

bool Journal::Send(std::string_view entry) const {
  const sockaddr_un address{AF_UNIX, "/run/systemd/journal/socket"};
  return ::sendto(socket_.get(), entry.data(), entry.size(), flags_,
                  reinterpret_cast<const sockaddr*>(&address), sizeof(address)) >= 0;
}

}  // namespace sixfold
