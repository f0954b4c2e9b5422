#include "core/base/disk/write_ring.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>

#include "core/base/check.h"

namespace sixfold {

namespace {

constexpr unsigned kRingEntries = 256;
constexpr size_t kInFlightPerDeviceMax = 64;
constexpr size_t kMaxCoalescedBytes = 1 << 20;

}  // namespace

Status WriteFully(int fd, uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t n = pwrite(fd, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return ErrnoStatus(errno, "write");
    bytes.remove_prefix(static_cast<size_t>(n));
    offset += static_cast<uint64_t>(n);
  }
  return OkStatus();
}

bool WriteRing::CoalescedWrite::CanAppend(const Write& next) const {
  const Write& first = *writes.front();
  return next.target == first.target && next.offset == first.offset + bytes &&
         bytes + next.bytes.size() <= kMaxCoalescedBytes;
}

void WriteRing::CoalescedWrite::Add(WritePtr write) {
  pieces.push_back({const_cast<char*>(write->bytes.data()), write->bytes.size()});
  bytes += write->bytes.size();
  writes.push_back(std::move(write));
}

/// Sets up the ring. The loop watches the ring's descriptor, which is readable as long as there are
/// completions. IORING_SETUP_DEFER_TASKRUN with an eventfd is not used: the eventfd is signaled
/// once, and some kernels then hold completed writes indefinitely without signaling it again.
bool WriteRing::Start(io_uring* ring) {
  if (io_uring_queue_init(kRingEntries, ring, IORING_SETUP_COOP_TASKRUN) != 0 &&
      io_uring_queue_init(kRingEntries, ring, 0) != 0)  // For kernels before Linux 5.19.
    return false;
  // A write that hangs can occupy a kernel thread, and the default limit is four for each
  // processor. Kernels before Linux 5.15 refuse this request.
  unsigned thread_limits[] = {kRingEntries, 0};
  (void)io_uring_register_iowq_max_workers(ring, thread_limits);
  return true;
}

WriteRing::WriteRing(EventLoop& loop, bool use_io_uring)
    : loop_(loop),
      has_ring_(use_io_uring && Start(&ring_)),
      wakeup_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  CHECK(wakeup_.valid());
  wakeup_watch_ = loop_.WatchFd(wakeup_.get(), EventLoop::kRead, [this](unsigned) {
    uint64_t count;
    (void)!read(wakeup_.get(), &count, sizeof(count));
    ProcessCompletions();
  });
  if (has_ring_)
    ring_watch_ =
        loop_.WatchFd(ring_.ring_fd, EventLoop::kRead, [this](unsigned) { ProcessCompletions(); });
}

WriteRing::~WriteRing() {
  ring_watch_.Cancel();
  if (!has_ring_) return;
  const auto has_in_flight = [](const auto& entry) { return entry.second.in_flight > 0; };
  while (std::ranges::any_of(queues_, has_in_flight)) {
    io_uring_cqe* cqe = nullptr;
    const int waited = io_uring_wait_cqe(&ring_, &cqe);
    if (waited == -EINTR) continue;
    CHECK_EQ(waited, 0);
    TakeCompleted(cqe);
  }
  io_uring_queue_exit(&ring_);
}

void WriteRing::Submit(std::shared_ptr<Target> target, uint64_t offset, std::string_view bytes,
                       Done done) {
  DeviceQueue& queue = queues_[target->device];
  queue.writes.push_back(
      std::make_unique<Write>(Write{std::move(target), offset, bytes, std::move(done)}));
}

size_t WriteRing::pending() const {
  size_t count = finished_.size();
  for (const auto& [device, queue] : queues_) count += queue.writes.size() + queue.in_flight;
  return count;
}

void WriteRing::Flush() {
  for (auto& [device, queue] : queues_) {
    while (!queue.writes.empty()) {
      if (!has_ring_ || queue.writes.front()->target->synchronous) {
        WriteNow(queue.Take());
      } else if (!PrepareSubmission(queue)) {
        break;  // The rest is submitted when completions make room.
      }
    }
  }
  // This also resubmits entries that the kernel lacked memory for last time.
  if (has_ring_ && io_uring_sq_ready(&ring_) > 0) io_uring_submit(&ring_);
}

WriteRing::WritePtr WriteRing::DeviceQueue::Take() {
  WritePtr write = std::move(writes.front());
  writes.pop_front();
  return write;
}

bool WriteRing::PrepareSubmission(DeviceQueue& queue) {
  io_uring_sqe* sqe = queue.in_flight < kInFlightPerDeviceMax ? io_uring_get_sqe(&ring_) : nullptr;
  if (sqe == nullptr) return false;
  auto coalesced = std::make_unique<CoalescedWrite>();
  coalesced->Add(queue.Take());
  while (!queue.writes.empty() && coalesced->CanAppend(*queue.writes.front()))
    coalesced->Add(queue.Take());
  const Write& first = *coalesced->writes.front();
  io_uring_prep_writev(sqe, first.target->fd.get(), coalesced->pieces.data(),
                       static_cast<unsigned>(coalesced->pieces.size()), first.offset);
  io_uring_sqe_set_data(sqe, coalesced.release());
  ++queue.in_flight;
  return true;
}

std::unique_ptr<WriteRing::CoalescedWrite> WriteRing::TakeCompleted(io_uring_cqe* cqe) {
  std::unique_ptr<CoalescedWrite> coalesced(
      static_cast<CoalescedWrite*>(io_uring_cqe_get_data(cqe)));
  io_uring_cqe_seen(&ring_, cqe);
  DeviceQueue& queue = queues_.at(coalesced->writes.front()->target->device);
  CHECK_GT(queue.in_flight, 0u);
  --queue.in_flight;
  return coalesced;
}

void WriteRing::ProcessCompletions() {
  std::vector<Finished> finished;
  finished.swap(finished_);
  io_uring_cqe* cqe = nullptr;
  while (has_ring_ && io_uring_peek_cqe(&ring_, &cqe) == 0) {
    const int result = cqe->res;
    OnCompletion(*TakeCompleted(cqe), result, &finished);
  }
  for (auto& [write, status] : finished) {
    if (write->target->callbacks_enabled) write->done(std::move(status));
  }
  if (after_ && !finished.empty()) after_();
  Flush();
}

void WriteRing::OnCompletion(CoalescedWrite& coalesced, int result,
                             std::vector<Finished>* finished) {
  const bool refused = result == -EINVAL || result == -EOPNOTSUPP;
  if (refused) coalesced.writes.front()->target->synchronous = true;
  // A short write is repeated in full, which is safe because it writes the same bytes at the same
  // offset.
  const bool again = refused || result == -EINTR || result == -EAGAIN ||
                     (result >= 0 && result < static_cast<int>(coalesced.bytes));
  for (WritePtr& write : coalesced.writes) {
    if (again) {
      DeviceQueue& queue = queues_.at(write->target->device);
      queue.writes.push_back(std::move(write));
      continue;
    }
    Status status = result >= 0
                        ? OkStatus()
                        : ErrnoStatus(-result, fmt::format("write {}", write->target->path));
    finished->push_back({std::move(write), std::move(status)});
  }
}

void WriteRing::WriteNow(WritePtr write) {
  Status status = WriteFully(write->target->fd.get(), write->offset, write->bytes);
  if (status.ok() && fdatasync(write->target->fd.get()) != 0)
    status = ErrnoStatus(errno, "fdatasync");
  if (!status.ok()) status = WithContext(status, write->target->path);
  finished_.push_back({std::move(write), std::move(status)});
  const uint64_t one = 1;
  (void)!::write(wakeup_.get(), &one, sizeof(one));
}

}  // namespace sixfold
