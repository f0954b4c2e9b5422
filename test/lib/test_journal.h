// Provides a fake systemd journal for tests.
//
// The journal's socket has a fixed path. The calling thread, and the threads that it starts,
// therefore get a private /run in a new mount namespace, which requires root.
#pragma once

#include <sched.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>

#include <string>

#include "core/base/unique_fd.h"

namespace sixfold {

/// Receives the entries that are sent to the journal's socket.
class TestJournal {
 public:
  TestJournal() {
    if (::unshare(CLONE_NEWNS) != 0 ||
        ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
        ::mount("none", "/run", "tmpfs", 0, nullptr) != 0)
      return;
    ::mkdir("/run/systemd", 0755);
    ::mkdir("/run/systemd/journal", 0755);
    const sockaddr_un address{AF_UNIX, "/run/systemd/journal/socket"};
    available_ =
        ::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0;
  }

  /// Returns true if the fake journal could be set up.
  bool available() const { return available_; }
  /// Waits up to 10 seconds for the next entry. Returns an empty string if none arrives.
  std::string Next() const {
    const timeval timeout{10, 0};
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
    return Receive(0);
  }
  /// Returns the next entry without waiting, or an empty string if there is none.
  std::string TryNext() const { return Receive(MSG_DONTWAIT); }

 private:
  std::string Receive(int flags) const {
    std::string entry(256 << 10, '\0');
    const ssize_t count = ::recv(socket_.get(), entry.data(), entry.size(), flags);
    entry.resize(count < 0 ? 0 : static_cast<size_t>(count));
    return entry;
  }

  const UniqueFd socket_{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  bool available_ = false;
};

}  // namespace sixfold
