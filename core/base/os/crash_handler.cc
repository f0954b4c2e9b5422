#include "core/base/os/crash_handler.h"

#include <absl/debugging/symbolize.h>
#include <execinfo.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <ctime>
#include <span>
#include <utility>

#include "core/base/check.h"
#include "core/base/version.h"

// The linker defines the bounds of the program's code.
// NOLINTNEXTLINE(clang-diagnostic-reserved-identifier)
extern "C" const char __executable_start[], etext[];

namespace sixfold {
namespace {

constexpr size_t kSignalStackBytes = 256 << 10;
constexpr int kMaxReportedFrames = 64;
constexpr size_t kMaxNamedFrames = 24;
constexpr unsigned kCrashReportTimeoutS = 2;

struct FatalSignal {
  int number;
  const char* name;
  struct sigaction previous;  // All zeros means the default action.
};

// A signal handler can reach only global state. The first two are written once, at startup.
FatalSignal fatal_signals[] = {{SIGSEGV, "SIGSEGV", {}},
                               {SIGBUS, "SIGBUS", {}},
                               {SIGABRT, "SIGABRT", {}},
                               {SIGILL, "SIGILL", {}},
                               {SIGFPE, "SIGFPE", {}}};
char crashing_program[128] = "sixfold";
std::atomic<pid_t> reporting_thread{0};
constinit thread_local const CrashContext* crash_context = nullptr;

/// Writes one line with a single system call and without allocating. Long lines are truncated.
template <typename... Args>
void WriteCrashLine(fmt::format_string<Args...> format, Args&&... args) {
  char line[4096];
  char* end = fmt::format_to_n(line, sizeof(line) - 1, format, std::forward<Args>(args)...).out;
  *end++ = '\n';
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, line, end - line);
}

/// Returns an address within the program as an offset, which addr2line accepts; else returns 0.
uintptr_t ProgramOffset(const void* code) {
  const auto address = reinterpret_cast<uintptr_t>(code);
  const auto begin = reinterpret_cast<uintptr_t>(__executable_start);
  return address >= begin && address < reinterpret_cast<uintptr_t>(etext) ? address - begin : 0;
}

void WriteFrameOffsets(std::span<void* const> frames) {
  uintptr_t offsets[kMaxReportedFrames];
  std::ranges::transform(frames, offsets, ProgramOffset);
  WriteCrashLine("  stack: {:#x}", fmt::join(offsets, offsets + frames.size(), " "));
}

void WriteFrameNames(std::span<void* const> frames) {
  for (size_t i = 0; i < std::min(frames.size(), kMaxNamedFrames); ++i) {
    ::alarm(kCrashReportTimeoutS);
    char name[512];
    // A return address may already belong to the next function.
    const bool found = absl::Symbolize(static_cast<char*>(frames[i]) - 1, name, sizeof(name));
    WriteCrashLine("  #{} {}", i, found ? name : "(unknown)");
  }
}

/// Writes the parts in the order of their risk and cost: looking up names reads the program's file.
void WriteCrashReport(const FatalSignal& signal, const siginfo_t& info) {
  ::signal(SIGALRM, SIG_DFL);
  ::alarm(kCrashReportTimeoutS);
  const bool is_fault = info.si_code > 0;
  WriteCrashLine("fatal error [{}] crashed with {} at address {}, Unix time {}, version {}",
                 crashing_program, signal.name, is_fault ? info.si_addr : nullptr, ::time(nullptr),
                 kVersion);
  void* addresses[kMaxReportedFrames];
  const std::span<void* const> frames(addresses, ::backtrace(addresses, kMaxReportedFrames));
  WriteFrameOffsets(frames);
  if (crash_context != nullptr) WriteCrashLine("  {}", crash_context->Describe());
  WriteFrameNames(frames);
  ::alarm(0);
}

}  // namespace

void HandleFatalSignal(int number, siginfo_t* info, void*) {
  const FatalSignal& signal = *std::ranges::find(fatal_signals, number, &FatalSignal::number);
  pid_t reporter = 0;
  if (reporting_thread.compare_exchange_strong(reporter, ::gettid())) {
    WriteCrashReport(signal, *info);
  } else if (reporter != ::gettid()) {
    ::sleep(2 * kCrashReportTimeoutS);  // The first thread to crash ends the process.
  }
  ::sigaction(number, &signal.previous, nullptr);
  // A fault recurs when the handler returns. A signal that was sent has to be sent again.
  if (info->si_code <= 0) ::raise(number);
}

void InstallCrashHandler(std::string_view program) {
  crashing_program[program.copy(crashing_program, sizeof(crashing_program) - 1)] = '\0';
  void* frame = nullptr;
  ::backtrace(&frame, 1);  // The first call loads the unwinder, which allocates.
  static const AlternateSignalStack stack;
  struct sigaction action = {};
  action.sa_sigaction = HandleFatalSignal;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  sigemptyset(&action.sa_mask);
  for (FatalSignal& signal : fatal_signals)
    CHECK_EQ(::sigaction(signal.number, &action, &signal.previous), 0);
}

AlternateSignalStack::AlternateSignalStack() {
  stack_t stack = {};
  if (::sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;
  void* const memory = ::mmap(nullptr, kSignalStackBytes, PROT_READ | PROT_WRITE,
                              MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
  if (memory == MAP_FAILED) return;  // Only the report of a stack overflow is lost.
  memory_ = memory;
  stack = {.ss_sp = memory, .ss_flags = 0, .ss_size = kSignalStackBytes};
  CHECK_EQ(::sigaltstack(&stack, nullptr), 0);
}

AlternateSignalStack::~AlternateSignalStack() {
  if (memory_ == nullptr) return;
  const stack_t none = {.ss_sp = nullptr, .ss_flags = SS_DISABLE, .ss_size = 0};
  if (::sigaltstack(&none, nullptr) == 0) ::munmap(memory_, kSignalStackBytes);
}

CrashContext::CrashContext() : outer_(std::exchange(crash_context, this)) {}

CrashContext::~CrashContext() { crash_context = outer_; }

}  // namespace sixfold
