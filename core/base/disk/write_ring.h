// Submits the durable writes of one thread through io_uring (see io_uring_setup(2)).
//
// If io_uring is unavailable, or the kernel rejects it for a file, Flush() performs the writes with
// pwrite() and fdatasync() instead.
//
// Each device has its own queue and its own limit on the writes in flight, so that a device that
// hangs does not hold up the writes to another.
#pragma once

#include <liburing.h>
#include <sys/types.h>
#include <sys/uio.h>

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"

namespace sixfold {

/// Writes all of `bytes` at `offset`, retrying short writes. Blocks, but does not sync.
Status WriteFully(int fd, uint64_t offset, std::string_view bytes);

/// Queues, coalesces and submits writes, and runs their callbacks on an event loop. Not
/// thread-safe.
class WriteRing {
 public:
  using Done = std::function<void(Status)>;

  /// Describes a file to write to. The file stays open until its last write has completed.
  struct Target {
    std::string path;
    UniqueFd fd;
    dev_t device = 0;
    bool synchronous = false;       // True if writes use pwrite() and fdatasync().
    bool callbacks_enabled = true;  // If false, the callbacks of its writes are skipped.
  };

  /// Creates the ring. If `use_io_uring` is false, all writes use the fallback.
  WriteRing(EventLoop& loop, bool use_io_uring);
  /// Waits for the writes in flight without calling their callbacks.
  ~WriteRing();
  WriteRing(const WriteRing&) = delete;
  WriteRing& operator=(const WriteRing&) = delete;

  /// Queues a write for the next Flush(). `bytes` must remain valid until the loop calls `done`.
  /// Writes may complete in any order.
  void Submit(std::shared_ptr<Target> target, uint64_t offset, std::string_view bytes, Done done);
  /// Submits the queued writes to the kernel in one system call. Adjacent writes to a file are
  /// coalesced, up to 1 MiB, because each write waits for the disk once regardless of its size.
  void Flush();
  /// Sets a function that runs after each round of completion callbacks.
  void set_after(std::function<void()> after) { after_ = std::move(after); }
  /// Returns the number of writes that are queued, in flight or waiting for their callback.
  size_t pending() const;

 private:
  struct Write {
    std::shared_ptr<Target> target;
    uint64_t offset = 0;
    std::string_view bytes;
    Done done;
  };
  using WritePtr = std::unique_ptr<Write>;
  /// Holds adjacent writes to one file that are submitted as a single vectored write.
  struct CoalescedWrite {
    std::vector<WritePtr> writes;
    std::vector<iovec> pieces;
    size_t bytes = 0;

    bool CanAppend(const Write& next) const;
    void Add(WritePtr write);
  };
  struct DeviceQueue {
    std::deque<WritePtr> writes;
    size_t in_flight = 0;  // The number of submissions.

    WritePtr Take();
  };
  struct Finished {
    WritePtr write;
    Status status;
  };

  /// Initializes `ring`. Returns false if io_uring is unavailable.
  static bool Start(io_uring* ring);
  /// Moves the first queued write, and the adjacent ones after it, into one io_uring submission.
  /// Returns false if the ring is full or the device has reached its limit.
  bool PrepareSubmission(DeviceQueue& queue);
  /// Removes a completion from the ring, and returns its writes.
  std::unique_ptr<CoalescedWrite> TakeCompleted(io_uring_cqe* cqe);
  void ProcessCompletions();
  void OnCompletion(CoalescedWrite& coalesced, int result, std::vector<Finished>* finished);
  void WriteNow(WritePtr write);

  EventLoop& loop_;
  io_uring ring_{};
  const bool has_ring_;
  UniqueFd wakeup_;  // An eventfd that signals new entries in `finished_`.
  EventLoop::Watch wakeup_watch_;
  EventLoop::Watch ring_watch_;
  std::map<dev_t, DeviceQueue> queues_;
  std::vector<Finished> finished_;  // Writes completed by WriteNow().
  std::function<void()> after_;
};

}  // namespace sixfold
