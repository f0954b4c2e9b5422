// The io_uring through which one home thread writes; where there is none, or the kernel refuses it
// for a file, writes become pwrite + fdatasync in Flush(). io_uring_setup(2).
#pragma once

#include <liburing.h>
#include <sys/uio.h>

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/disk/unique_fd.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"

namespace sixfold {

/// Writes all of `bytes` at `offset` and blocks meanwhile.
Status WriteFully(int fd, uint64_t offset, std::string_view bytes);

class WriteRing {
 public:
  using Done = std::function<void(Status)>;

  /// A file to write to. It stays open until its last write is done.
  struct Target {
    std::string path;
    UniqueFd fd;
    bool synchronous = false;  ///< the kernel refused direct writes here: pwrite + fdatasync
    bool wanted = true;        ///< false: nobody is left to hear of its writes
  };

  /// `use_io_uring` false takes the fallback from the start.
  WriteRing(EventLoop& loop, bool use_io_uring);
  /// Waits for the writes under way; nobody hears of them.
  ~WriteRing();
  WriteRing(const WriteRing&) = delete;
  WriteRing& operator=(const WriteRing&) = delete;

  /// `bytes` stay until `done`, which the loop calls. Writes may finish in any order.
  void Submit(std::shared_ptr<Target> target, uint64_t offset, std::string_view bytes, Done done);
  /// Hands what is queued to the kernel in one call. Neighbours in a file go as one write, of 1 MiB
  /// at most: the disk is waited for once for each write, whatever is in it.
  void Flush();
  /// Called after each round of `done`s.
  void set_after(std::function<void()> after) { after_ = std::move(after); }
  /// Writes queued or under way.
  size_t pending() const { return queued_.size() + under_way_ + finished_.size(); }

 private:
  struct Write {
    std::shared_ptr<Target> target;
    uint64_t offset = 0;
    std::string_view bytes;
    Done done;
  };
  using WritePtr = std::unique_ptr<Write>;
  struct Joined {
    std::vector<WritePtr> writes;
    std::vector<iovec> pieces;
    size_t bytes = 0;

    bool Takes(const Write& next) const;
    void Add(WritePtr write);
  };
  struct Finished {
    WritePtr write;
    Status status;
  };

  static bool Start(io_uring* ring);
  WritePtr TakeQueued();
  bool GiveToKernel();
  void TellFinished();
  void OnCompletion(Joined& joined, int result, std::vector<Finished>* finished);
  void WriteNow(WritePtr write);

  EventLoop& loop_;
  io_uring ring_{};
  const bool has_ring_;
  UniqueFd wakeup_;  // for finished_
  EventLoop::Watch wakeup_watch_;
  EventLoop::Watch ring_watch_;
  std::deque<WritePtr> queued_;
  std::vector<Finished> finished_;  // by WriteNow
  size_t under_way_ = 0;
  std::function<void()> after_;
};

}  // namespace sixfold
