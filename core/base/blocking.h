// Lets code tell the worker pool that the calling thread is about to block or to do long work.
//
// The worker pool installs a hook on each of its threads and starts a spare worker while a thread
// is blocked. On a thread without a hook, these calls have no effect.
#pragma once

namespace sixfold {

/// Receives the notifications of BlockingScope and ReportLongWork() for one thread.
class BlockingHook {
 public:
  virtual ~BlockingHook() = default;
  virtual void BeginBlocking() = 0;
  virtual void EndBlocking() = 0;
  virtual void ReportLongWork() {}
};

/// Installs the hook of the calling thread. Null removes it.
void SetThreadBlockingHook(BlockingHook* hook);

/// Reports that the current task may take longer than a short statement. The worker pool then
/// completes the earlier tasks of this thread, so that their replies do not wait for this one.
void ReportLongWork();

/// Marks a scope in which the calling thread waits, for example for a lock, SLEEP() or LOAD DATA
/// input.
class BlockingScope {
 public:
  BlockingScope();
  ~BlockingScope();
  BlockingScope(const BlockingScope&) = delete;
  BlockingScope& operator=(const BlockingScope&) = delete;

 private:
  BlockingHook* hook_;
};

}  // namespace sixfold
