// Provides the processor's hint for spin loops.
#pragma once

namespace sixfold {

/// Tells the processor that the thread is spinning, which saves power and leaves the core to its
/// other hardware threads. It does nothing on processors other than x86 and 64-bit ARM.
inline void SpinPause() {
#if defined(__x86_64__) || defined(__i386__)
  __builtin_ia32_pause();
#elif defined(__aarch64__)
  asm volatile("isb");  // Most cores ignore `yield`, whereas this takes about as long as `pause`.
#endif
}

}  // namespace sixfold
