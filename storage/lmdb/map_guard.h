// Turns a failed read of a memory-mapped file into an error. The kernel sends SIGBUS when a mapped
// page cannot be read, because the disk has failed or the file was truncated.
//
// - Inside GuardedMapCall(), the call is abandoned and returns EIO. This covers every LMDB call
//   that reads, and those that write a base store. The same happens if a corrupt page leads LMDB to
//   an unmapped address (SIGSEGV) or to one of its assertions (see LeaveGuardedMapCall()).
// - Outside a guarded call, for example when code reads a value that LMDB has returned, the page is
//   replaced by zeros in this process and the range is permanently marked as faulted. Readers must
//   check faulted() before they return rows, and must later reopen the file. Rows of a base store
//   also have checksums.
// - SIGBUS outside a guarded range, and SIGSEGV outside a guarded call, terminate the process as
//   usual.
//
// Only ranges through which this process never writes are guarded. Thread-safe; the signal handler
// takes no lock.
#pragma once

#include <setjmp.h>

#include <atomic>
#include <cerrno>
#include <cstddef>
#include <span>
#include <string>

namespace sixfold::storage {

/// Installs the handlers for SIGBUS and SIGSEGV. Call it once, at the start of the program.
void InstallMapGuard();
/// Abandons the current guarded call, which then returns EIO. Does nothing outside a guarded call.
void LeaveGuardedMapCall();

/// Returns the range at which this process maps the file, or an empty span if it is not mapped.
/// This reads /proc/self/maps, because LMDB does not expose its mapping.
std::span<char> MapOf(const std::string& path);

/// Faults in a range of pages for writing. The first write to a page otherwise causes a page fault
/// that takes half the time of the write; faulting many pages at once costs a fifth of that. Has no
/// effect before Linux 5.14.
void PrefaultPages(std::span<char> pages);

/// Returns true if a page of any range in this process has ever been replaced by zeros.
bool AnyRangeHasFaulted();

/// A mapped range that is guarded while this object lives.
class GuardedRange {
 public:
  GuardedRange() = default;
  ~GuardedRange() { Clear(); }
  GuardedRange(const GuardedRange&) = delete;
  GuardedRange& operator=(const GuardedRange&) = delete;

  /// Starts to guard a range. No other range may be set on this object.
  void Set(const void* begin, size_t bytes);
  /// Stops guarding the range.
  void Clear();
  /// Returns the start of the range, or null if nothing is guarded.
  const void* begin() const { return begin_; }
  /// Returns true if a page of the range has been replaced by zeros.
  bool faulted() const { return faulted_.load(std::memory_order_relaxed); }

 private:
  size_t slot_ = SIZE_MAX;
  const void* begin_ = nullptr;
  std::atomic<bool> faulted_ = false;
};

/// The target of the signal handler's jump. Null outside a guarded call.
extern thread_local sigjmp_buf* map_guard_jump;

/// Returns the result of `call`, or EIO if it faults. A fault leaves `call` without unwinding the
/// stack, so it must behave like a C function and own no object with a destructor.
template <typename Call>
int GuardedMapCall(Call call) {
  sigjmp_buf here;
  sigjmp_buf* const outer = map_guard_jump;
  if (sigsetjmp(here, 0) != 0) {
    map_guard_jump = outer;
    return EIO;
  }
  map_guard_jump = &here;
  std::atomic_signal_fence(std::memory_order_seq_cst);
  const int code = call();
  std::atomic_signal_fence(std::memory_order_seq_cst);
  map_guard_jump = outer;
  return code;
}

/// Reads one byte of each page. Inside a guarded call, this verifies that the caller can read the
/// bytes afterwards.
inline void TouchPages(const void* data, size_t bytes) {
  constexpr size_t kPage = 4096;
  const volatile char* at = static_cast<const volatile char*>(data);
  for (size_t i = 0; i < bytes; i += kPage) (void)at[i];
  if (bytes > 0) (void)at[bytes - 1];
}

}  // namespace sixfold::storage
