#include "core/base/os/stop_signals.h"

#include <csignal>

namespace sixfold {
namespace {

void MaskStopSignals(int how) {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  ::pthread_sigmask(how, &signals, nullptr);
}

}  // namespace

void BlockStopSignals() { MaskStopSignals(SIG_BLOCK); }
void UnblockStopSignals() { MaskStopSignals(SIG_UNBLOCK); }

}  // namespace sixfold
