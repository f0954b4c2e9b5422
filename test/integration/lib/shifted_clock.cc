// A library for LD_PRELOAD that shifts the clocks of a process (shifted_clock.py). The file named
// by SIXFOLD_CLOCK_SHIFT holds two 64-bit numbers: the seconds to add to the system clock, and to
// the monotonic clock.
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <ctime>

namespace {

const volatile int64_t* MapShifts() {
  const int file = ::open(std::getenv("SIXFOLD_CLOCK_SHIFT"), O_RDONLY | O_CLOEXEC);
  void* const shifts = ::mmap(nullptr, 2 * sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
  if (shifts == MAP_FAILED) std::abort();
  ::close(file);
  return static_cast<const volatile int64_t*>(shifts);
}

int64_t ShiftOf(clockid_t clock) {
  static const volatile int64_t* const shifts = MapShifts();
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) return shifts[0];
  return clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE ? shifts[1] : 0;
}

}  // namespace

extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
  static const auto real = reinterpret_cast<decltype(&clock_gettime)>(::dlsym(RTLD_NEXT, __func__));
  const int result = real(clock, time);
  time->tv_sec += ShiftOf(clock);
  return result;
}

/// The kernel expects the deadline in its own time.
extern "C" int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                                      clockid_t clock, const timespec* deadline) {
  static const auto real =
      reinterpret_cast<decltype(&pthread_cond_clockwait)>(::dlsym(RTLD_NEXT, __func__));
  const timespec unshifted{deadline->tv_sec - ShiftOf(clock), deadline->tv_nsec};
  return real(condition, mutex, clock, &unshifted);
}
