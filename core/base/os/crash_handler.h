// Writes a crash report to standard error when the process receives SIGSEGV, SIGBUS, SIGABRT,
// SIGILL or SIGFPE: the signal, the stack trace, and the description of the thread's CrashContext.
// A failed CHECK and an uncaught exception both end in SIGABRT.
//
// After the report the signal gets the action it had before, so a sanitizer still prints its own
// report and the kernel still writes a core file. The stack trace needs neither malloc() nor a
// lock. The context may need both; if it hangs, SIGALRM ends the process after two seconds.
#pragma once

#include <signal.h>

#include <string>
#include <string_view>

namespace sixfold {

/// Installs the handler, and an alternate stack for the calling thread. Call it once, before other
/// threads start and before InstallMapGuard(). `program` names the process in the report.
void InstallCrashHandler(std::string_view program);

/// Reports a fatal signal on behalf of another signal handler, which must return afterwards.
void HandleFatalSignal(int number, siginfo_t* info, void* machine_context);

/// Gives the calling thread a stack for signal handlers, so that a stack overflow is reported too.
/// Has no effect if the thread already has one.
class AlternateSignalStack {
 public:
  AlternateSignalStack();
  ~AlternateSignalStack();
  AlternateSignalStack(const AlternateSignalStack&) = delete;
  AlternateSignalStack& operator=(const AlternateSignalStack&) = delete;

 private:
  void* memory_ = nullptr;
};

/// Describes the calling thread's work while the object exists. The innermost one is reported.
class CrashContext {
 public:
  CrashContext();
  virtual ~CrashContext();
  CrashContext(const CrashContext&) = delete;
  CrashContext& operator=(const CrashContext&) = delete;

  /// Returns one line without user data. It is called from the signal handler.
  virtual std::string Describe() const = 0;

 private:
  const CrashContext* const outer_;
};

}  // namespace sixfold
