#include <gtest/gtest.h>
#include <sys/wait.h>

#include <csignal>

#include "core/base/runtime/event_loop.h"
#include "core/control/host/supervisor/process.h"

namespace sixfold::control {
namespace {

TEST(ForkChild, ASignalForTheChildDoesNotReachTheParent) {
  EventLoop loop;
  int received = 0;
  const auto handler = loop.OnSignal(SIGTERM, [&received] { ++received; });
  for (int round = 0; round < 20; ++round) {
    const pid_t pid = ForkChild();
    ASSERT_GE(pid, 0);
    if (pid == 0) {
      ::pause();
      ::_exit(0);
    }
    ::kill(pid, SIGTERM);
    int status = 0;
    ASSERT_EQ(::waitpid(pid, &status, 0), pid);
    EXPECT_TRUE(WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM);
  }
  loop.RunPending();
  EXPECT_EQ(received, 0);
}

}  // namespace
}  // namespace sixfold::control
