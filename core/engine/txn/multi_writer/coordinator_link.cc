#include "core/engine/txn/multi_writer/coordinator_link.h"

#include <pthread.h>

#include <thread>
#include <utility>

#include "core/base/blocking.h"
#include "core/base/log.h"
#include "core/engine/txn/multi_writer/socket_stream.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

constexpr uint64_t kUnreachableWarningMs = 10'000;
constexpr int64_t kReconnectPauseUs = 10'000;
constexpr int64_t kDetachedPauseUs = 1'000'000;
constexpr int64_t kConnectionKillPollUs = 20'000;

/// Is set on the thread of a link.
thread_local const CoordinatorLink* link_of_this_thread = nullptr;

}  // namespace

struct CoordinatorLink::Thread : std::jthread {
  using std::jthread::jthread;
};

CoordinatorLink::CoordinatorLink(LockClient& client, const Clock& clock,
                                 const MultiWriterOptions& options)
    : client_(client), clock_(clock), options_(options) {}

CoordinatorLink::~CoordinatorLink() { Stop(); }

bool CoordinatorLink::IsOwnThread() const { return link_of_this_thread == this; }

/// The owners lose their locks before any statement can see that the link is detached.
void CoordinatorLink::ChangeState(State from, State to) {
  MutexLock lock(mutex_);
  if (state() != from || is_stopped_) return;
  if (to != State::kAttached) client_.Disconnect();
  state_.store(to, std::memory_order_release);
  if (thread_ == nullptr) thread_ = std::make_unique<Thread>([this] { Run(); });
  changed_.NotifyAll();
}

void CoordinatorLink::Stop() {
  MutexLock lock(mutex_);
  is_stopped_ = true;
  last_failure_ = "this instance is shutting down";
  client_.Disconnect();
  changed_.NotifyAll();
  std::unique_ptr<Thread> thread = std::move(thread_);
  lock.Unlock();
  thread.reset();
  client_.AbandonCommits();
}

bool CoordinatorLink::AwaitConnection(const std::atomic<int>* killed) {
  if (client_.connected()) return true;
  if (state() == State::kDetached) return false;
  const BlockingScope blocking;
  const uint64_t deadline_ms = clock_.MonotonicMillis() + options_.timeouts.reconnect_ms;
  MutexLock lock(mutex_);
  while (!client_.connected() && state() != State::kDetached) {
    if (killed != nullptr && killed->load(std::memory_order_relaxed) != 0)
      throw MakeError(ErrorCode::kQueryInterrupted);
    if (is_stopped_ || clock_.MonotonicMillis() >= deadline_ms) {
      throw SqlError(ErrorCode::kUnknownError, "HY000",
                     fmt::format("cannot reach the writer that coordinates locks: {}. Connect to "
                                 "the cluster endpoint; `sixfoldctl status` shows the cause",
                                 last_failure_));
    }
    changed_.WaitFor(mutex_, kConnectionKillPollUs);
  }
  return state() != State::kDetached;
}

void CoordinatorLink::Run() {
  ::pthread_setname_np(::pthread_self(), "lock-client");
  link_of_this_thread = this;
  uint64_t warn_at_ms = 0;  // The time of the next warning, or 0 before the first failure.
  do {
    if (state() == State::kAttached) {
      const Status reason = ConnectAndServe();
      const uint64_t now_ms = clock_.MonotonicMillis();
      if (client_.connected()) {
        log::Warning("lost the connection to the coordinator: {}", MessageOf(reason));
      } else if (warn_at_ms != 0 && now_ms >= warn_at_ms) {
        log::Warning("cannot connect to the coordinator, still trying: {}", MessageOf(reason));
      }
      if (client_.connected() || now_ms >= warn_at_ms) warn_at_ms = now_ms + kUnreachableWarningMs;
      client_.Disconnect();
      MutexLock lock(mutex_);
      if (!is_stopped_) last_failure_ = MessageOf(reason);
    }
    client_.Poll().IgnoreError();  // Without a connection, it only looks up commits.
  } while (Pause());
}

bool CoordinatorLink::Pause() {
  const bool is_idle = state() == State::kDetached && !client_.has_commits_in_doubt();
  MutexLock lock(mutex_);
  if (!is_stopped_)
    changed_.WaitFor(mutex_,
                     is_idle && state() == State::kDetached ? kDetachedPauseUs : kReconnectPauseUs);
  return !is_stopped_;
}

Status CoordinatorLink::ConnectAndServe() {
  ASSIGN_OR_RETURN(WriterSocket socket, options_.connect());
  is_remote_.store(socket.tls != nullptr, std::memory_order_relaxed);
  ASSIGN_OR_RETURN(const auto stream,
                   SocketStream::Open(std::move(socket), SocketStream::Side::kPeer));
  {
    MutexLock lock(mutex_);
    if (state() != State::kAttached || is_stopped_)
      return Aborted("the role of this instance has changed");
    client_.Connect(stream);
  }
  return Serve(*stream);
}

Status CoordinatorLink::Serve(SocketStream& stream) {
  for (bool was_connected = false;;) {
    ASSIGN_OR_RETURN(const std::string_view bytes, stream.Receive(client_.poll_interval_ms()));
    if (!bytes.empty()) RETURN_IF_ERROR(client_.Receive(bytes));
    RETURN_IF_ERROR(client_.Poll());
    if (was_connected || !client_.connected()) continue;
    was_connected = true;
    log::Info("connected to the coordinator");
    MutexLock lock(mutex_);
    changed_.NotifyAll();
  }
}

}  // namespace sixfold::txn
