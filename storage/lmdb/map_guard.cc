#include "storage/lmdb/map_guard.h"

#include <signal.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <climits>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#include "core/base/check.h"
#include "core/base/os/crash_handler.h"

namespace sixfold::storage {

thread_local sigjmp_buf* map_guard_jump = nullptr;

namespace {

constexpr size_t kRanges = 8192;
constexpr uintptr_t kPageBytes = 4096;

struct RangeSlot {
  std::atomic<uintptr_t> begin = 0;  // 0 if the slot is free, and 1 while it is being filled.
  std::atomic<uintptr_t> end = 0;
  std::atomic<std::atomic<bool>*> faulted = nullptr;
};

RangeSlot range_slots[kRanges];
std::atomic<size_t> range_slots_used = 0;
std::atomic<bool> any_range_faulted = false;

RangeSlot* FindRange(uintptr_t address) {
  const size_t used = range_slots_used.load();
  for (size_t i = 0; i < used; ++i) {
    RangeSlot& slot = range_slots[i];
    const uintptr_t begin = slot.begin.load();
    if (begin > 1 && address >= begin && address < slot.end.load()) return &slot;
  }
  return nullptr;
}

/// Handles SIGSEGV. A wild address belongs to no range, so it is fatal unless a guarded call is in
/// progress.
void OnBadAddress(int number, siginfo_t* info, void* context) {
  LeaveGuardedMapCall();
  HandleFatalSignal(number, info, context);
}

void OnBusError(int number, siginfo_t* info, void* context) {
  const auto address = reinterpret_cast<uintptr_t>(info->si_addr);
  RangeSlot* const range = FindRange(address);
  if (range != nullptr) {
    if (map_guard_jump != nullptr) siglongjmp(*map_guard_jump, 1);
    void* const page = reinterpret_cast<void*>(address & ~(kPageBytes - 1));
    if (std::atomic<bool>* const faulted = range->faulted.load()) {
      // Another thread can read the zeros as soon as they are mapped, and must then see the flags.
      any_range_faulted.store(true);
      faulted->store(true);
      if (::mmap(page, kPageBytes, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) ==
          page)
        return;
    }
  }
  HandleFatalSignal(number, info, context);
}

}  // namespace

void LeaveGuardedMapCall() {
  if (map_guard_jump != nullptr) siglongjmp(*map_guard_jump, 1);
}

bool AnyRangeHasFaulted() { return any_range_faulted.load(std::memory_order_relaxed); }

void InstallMapGuard() {
  struct sigaction action = {};
  action.sa_sigaction = OnBusError;
  // The handler may exit with a jump, which must not leave the signal blocked.
  action.sa_flags = SA_SIGINFO | SA_NODEFER | SA_ONSTACK;
  sigemptyset(&action.sa_mask);
  CHECK_EQ(::sigaction(SIGBUS, &action, nullptr), 0);
  action.sa_sigaction = OnBadAddress;
  CHECK_EQ(::sigaction(SIGSEGV, &action, nullptr), 0);
}

void GuardedRange::Set(const void* begin, size_t bytes) {
  CHECK_EQ(slot_, SIZE_MAX);
  for (size_t i = 0; i < kRanges; ++i) {
    uintptr_t none = 0;
    if (range_slots[i].begin.load() != 0 || !range_slots[i].begin.compare_exchange_strong(none, 1))
      continue;
    slot_ = i;
    begin_ = begin;
    range_slots[i].faulted.store(&faulted_);
    range_slots[i].end.store(reinterpret_cast<uintptr_t>(begin) + bytes);
    range_slots[i].begin.store(reinterpret_cast<uintptr_t>(begin));
    size_t used = range_slots_used.load();
    while (used < i + 1 && !range_slots_used.compare_exchange_weak(used, i + 1)) {
    }
    return;
  }
}

std::span<char> MapOf(const std::string& path) {
  struct stat info;
  char resolved[PATH_MAX];
  if (::stat(path.c_str(), &info) != 0 || ::realpath(path.c_str(), resolved) == nullptr) return {};
  FILE* const maps = ::fopen("/proc/self/maps", "re");
  if (maps == nullptr) return {};
  std::span<char> found;
  char line[PATH_MAX + 128];
  while (::fgets(line, sizeof(line), maps) != nullptr) {
    // The fields are: begin-end, permissions, offset, device, inode, path. Some file systems report
    // a different device here than in stat(), so the file is identified by inode and path.
    uintptr_t begin = 0, end = 0;
    unsigned long inode = 0;
    int at = 0;
    if (::sscanf(line, "%lx-%lx %*s %*s %*s %lu %n", &begin, &end, &inode, &at) != 3) continue;
    std::string_view name(line + at);
    if (name.ends_with('\n')) name.remove_suffix(1);
    if (inode != info.st_ino || name != resolved) continue;
    found = {reinterpret_cast<char*>(begin), end - begin};
    break;
  }
  ::fclose(maps);
  return found;
}

void PrefaultPages(std::span<char> pages) {
  constexpr int kPopulateWrite = 23;  // MADV_POPULATE_WRITE, which older headers lack
  ::madvise(pages.data(), pages.size(), kPopulateWrite);
}

void GuardedRange::Clear() {
  if (slot_ == SIZE_MAX) return;
  range_slots[slot_].faulted.store(nullptr);
  range_slots[slot_].end.store(0);
  range_slots[slot_].begin.store(0);
  slot_ = SIZE_MAX;
  begin_ = nullptr;
}

}  // namespace sixfold::storage
