#include "core/base/net/tcp_options.h"

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

namespace sixfold {
namespace {

constexpr int kUnansweredMs = 5'000;
constexpr int kUnansweredProbes = 3;
constexpr int kTcpRtoMaxMs = 44;  // TCP_RTO_MAX_MS, which exists since Linux 6.15.

}  // namespace

void SetTcpPeerOptions(int fd) {
  constexpr int kOn = 1, kIdleS = 2, kProbeEveryS = 1, kMaxBackoffMs = 1'000;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &kOn, sizeof(kOn));
  setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &kOn, sizeof(kOn));
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &kIdleS, sizeof(kIdleS));
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &kProbeEveryS, sizeof(kProbeEveryS));
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &kUnansweredProbes, sizeof(kUnansweredProbes));
  setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &kUnansweredMs, sizeof(kUnansweredMs));
  // Without this option, the probes of a closed window become up to two minutes apart.
  setsockopt(fd, IPPROTO_TCP, kTcpRtoMaxMs, &kMaxBackoffMs, sizeof(kMaxBackoffMs));
}

void TolerateSlowReader(int fd) {
  tcp_info info{};
  socklen_t length = sizeof(info);
  int queued_bytes = 0;
  if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &length) != 0 ||
      ioctl(fd, SIOCOUTQ, &queued_bytes) != 0)
    return;
  const bool is_window_closed = queued_bytes > 0 && info.tcpi_unacked == 0;
  const int timeout_ms =
      is_window_closed && info.tcpi_probes < kUnansweredProbes ? 0 : kUnansweredMs;
  setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof(timeout_ms));
}

}  // namespace sixfold
