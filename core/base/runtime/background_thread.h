// Provides a thread handle that joins on destruction and keeps <thread> out of headers.
#pragma once

#include <functional>
#include <memory>

namespace sixfold {

/// Runs a function on a new thread. The thread has an alternate signal stack, so that a stack
/// overflow produces a crash report.
class BackgroundThread {
 public:
  BackgroundThread();
  explicit BackgroundThread(std::function<void()> body);
  BackgroundThread(BackgroundThread&&) noexcept;
  BackgroundThread& operator=(BackgroundThread&& other) noexcept;
  /// Waits for the function to return.
  ~BackgroundThread();

  bool joinable() const { return thread_ != nullptr; }
  /// Waits for the function to return. Does nothing if there is no thread.
  void Join();

 private:
  struct Thread;
  std::unique_ptr<Thread> thread_;
};

}  // namespace sixfold
