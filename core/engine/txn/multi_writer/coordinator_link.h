// CoordinatorLink keeps a peer connected to the coordinator. Its thread connects, passes what it
// receives to the LockClient, and connects again after a failure.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <memory>

#include "core/base/mutex.h"
#include "core/engine/txn/multi_writer/lock_client.h"
#include "core/engine/txn/multi_writer/multi_writer.h"

namespace sixfold::txn {

class SocketStream;

class CoordinatorLink {
 public:
  enum class State : uint8_t {
    kDetached,   // The instance is not a peer.
    kAttached,   // The link connects whenever it has no connection.
    kSuspended,  // The instance is being promoted. It has no connection, and statements wait.
  };

  /// All arguments must outlive this object.
  CoordinatorLink(LockClient& client, const Clock& clock, const MultiWriterOptions& options);
  ~CoordinatorLink();

  State state() const { return state_.load(std::memory_order_acquire); }
  /// Changes the state if it is `from`. Any state but kAttached closes the connection first.
  void ChangeState(State from, State to);
  /// Closes the connection and ends the thread. Statements that need the coordinator then fail.
  void Stop();

  /// Waits until the client is connected and returns true, or returns false once the link is
  /// detached. Throws ER_QUERY_INTERRUPTED (1317) if `killed` (which may be null) is set, and
  /// ER_UNKNOWN_ERROR (1105) if there is no connection in time.
  bool AwaitConnection(const std::atomic<int>* killed);
  /// Returns true on the link's own thread, which must never wait for a reply.
  bool IsOwnThread() const;
  /// Returns true if the coordinator is on another host.
  bool is_remote() const { return is_remote_.load(std::memory_order_relaxed); }

 private:
  struct Thread;

  void Run();
  /// Connects and serves the connection. Returns the reason why it failed or ended.
  Status ConnectAndServe();
  Status Serve(SocketStream& stream);
  /// Waits before the next attempt. Returns false if the thread must end.
  bool Pause();

  LockClient& client_;
  const Clock& clock_;
  const MultiWriterOptions& options_;
  std::atomic<State> state_{State::kDetached};  // It changes only under the mutex.
  std::atomic<bool> is_remote_{false};

  Mutex mutex_;
  ConditionVariable changed_;
  bool is_stopped_ ABSL_GUARDED_BY(mutex_) = false;
  std::string last_failure_ ABSL_GUARDED_BY(mutex_) = "no attempt has ended yet";
  std::unique_ptr<Thread> thread_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn
