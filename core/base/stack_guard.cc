#include "core/base/stack_guard.h"

#include <pthread.h>

#include <algorithm>

#include "core/base/check.h"

namespace sixfold {
namespace {

// Address space only; pages are allocated on use.
constexpr size_t kStatementStackBytes = 32 << 20;
constexpr size_t kMaxCheckedStackBytes = 8 << 20;

const char* FindStackLimit() {
  pthread_attr_t attributes;
  void* bottom = nullptr;
  size_t size = 0;
  if (pthread_getattr_np(pthread_self(), &attributes) != 0) {
    return static_cast<const char*>(__builtin_frame_address(0)) - kMaxCheckedStackBytes / 2;
  }
  pthread_attr_getstack(&attributes, &bottom, &size);
  pthread_attr_destroy(&attributes);
  return static_cast<const char*>(bottom) + size - std::min(size / 2, kMaxCheckedStackBytes);
}

}  // namespace

void UseStatementThreadStacks() {
  pthread_attr_t attributes;
  CHECK_EQ(pthread_attr_init(&attributes), 0);
  CHECK_EQ(pthread_attr_setstacksize(&attributes, kStatementStackBytes), 0);
  CHECK_EQ(pthread_setattr_default_np(&attributes), 0);
  pthread_attr_destroy(&attributes);
}

const char* ThreadStackLimit() {
  thread_local const char* const limit = FindStackLimit();
  return limit;
}

}  // namespace sixfold
