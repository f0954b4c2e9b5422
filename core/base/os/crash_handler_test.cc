#include "core/base/os/crash_handler.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include "core/base/check.h"
#include "core/base/runtime/background_thread.h"

namespace sixfold {
namespace {

struct NamedCrashContext final : CrashContext {
  std::string Describe() const override { return "while testing"; }
};

void InstallWithoutCoreFiles() {
  const rlimit none{0, 0};
  CHECK_EQ(::setrlimit(RLIMIT_CORE, &none), 0);
  InstallCrashHandler("test");
}

[[gnu::noinline]] int OverflowStack(const volatile char* caller, size_t levels) {
  volatile char frame[256] = {*caller};
  return levels == 0 ? 0 : OverflowStack(frame, levels - 1) + frame[1];
}

void FailCheck() {
  InstallWithoutCoreFiles();
  const NamedCrashContext context;
  CHECK(false);
}

void OverflowStackOfThread() {
  InstallWithoutCoreFiles();
  BackgroundThread([] {
    const NamedCrashContext context;
    const volatile char first = 0;
    OverflowStack(&first, size_t{1} << 32);
  }).Join();
}

TEST(CrashHandlerDeathTest, ReportsAFailedCheck) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_DEATH(FailCheck(), "CHECK failed.*crashed with SIGABRT.*while testing.*CheckFailed");
}

TEST(CrashHandlerDeathTest, ReportsAStackOverflow) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_DEATH(OverflowStackOfThread(), "crashed with SIGSEGV.*while testing.*OverflowStack");
}

}  // namespace
}  // namespace sixfold
