// Defines functions that Debian 12's libraries provide but RHEL 9's glibc 2.34 does not. A
// program that defines a function itself does not import it from the system.
// `make rpm` checks the remaining imports against packaging/rpm/rhel-9.txt.
#include <signal.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cmath>
#include <cstdint>
#include <cstdlib>

extern "C" {

// The following four functions were added in glibc 2.36.

int pidfd_open(pid_t pid, unsigned flags) noexcept {
  return static_cast<int>(syscall(SYS_pidfd_open, pid, flags));
}

int pidfd_send_signal(int pidfd, int number, siginfo_t* info, unsigned flags) noexcept {
  return static_cast<int>(syscall(SYS_pidfd_send_signal, pidfd, number, info, flags));
}

void arc4random_buf(void* buffer, size_t bytes) noexcept {
  constexpr size_t kAtOnce = 256;  // The limit of getentropy(3).
  for (auto* next = static_cast<uint8_t*>(buffer); bytes > 0;) {
    const size_t part = bytes < kAtOnce ? bytes : kAtOnce;
    if (getentropy(next, part) != 0) std::abort();  // Every supported kernel provides it.
    next += part;
    bytes -= part;
  }
}

uint32_t arc4random() noexcept {
  uint32_t number;
  arc4random_buf(&number, sizeof(number));
  return number;
}

// glibc 2.35 added a new symbol version of hypot(), which differs only in how it sets errno.
double hypot(double x, double y) noexcept { return static_cast<double>(hypotl(x, y)); }
}
