#include "storage/recent/progress_page.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/os/process_stat.h"
#include "core/base/os/spin_pause.h"
#include "core/base/unique_fd.h"

namespace sixfold::storage {
namespace {

constexpr int kSpins = 200;  // About 2 us. Longer spinning would waste CPU on small hosts.
constexpr uint64_t kChangeMaxUs = 1'000'000;

uint64_t NowMicros() {
  timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return static_cast<uint64_t>(now.tv_sec) * 1'000'000 + static_cast<uint64_t>(now.tv_nsec) / 1000;
}

void FutexWait(std::atomic<uint32_t>* word, uint32_t seen, uint64_t timeout_us) {
  timespec timeout{static_cast<time_t>(timeout_us / 1'000'000),
                   static_cast<long>(timeout_us % 1'000'000 * 1000)};
  syscall(SYS_futex, word, FUTEX_WAIT, seen, &timeout, nullptr, 0);
}

void StorePath(char* to, std::string_view path) {
  CHECK_LT(path.size(), ProgressPage::kPathBytes);
  std::memset(to, 0, ProgressPage::kPathBytes);
  std::memcpy(to, path.data(), path.size());
}

}  // namespace

StatusOr<SharedMapping> SharedMapping::Open(const std::string& path, size_t bytes, bool create) {
  UniqueFd file(::open(path.c_str(), O_RDWR | O_CLOEXEC | (create ? O_CREAT : 0), 0600));
  if (!file.valid()) {
    if (errno == ENOENT) return Unavailable("open {}: no storage daemon has created it yet", path);
    return ErrnoStatus(errno, "open " + path);
  }
  struct stat info;
  if (::fstat(file.get(), &info) != 0) return ErrnoStatus(errno, "stat " + path);
  if (static_cast<size_t>(info.st_size) < bytes) {
    if (!create) return Unavailable("open {}: not ready", path);
    if (::posix_fallocate(file.get(), 0, static_cast<off_t>(bytes)) != 0) {
      return ResourceExhausted("create {}: no space for {} bytes", path, bytes);
    }
  }
  void* data = ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
  if (data == MAP_FAILED) return ErrnoStatus(errno, "map " + path);
  SharedMapping mapping;
  mapping.data_ = data;
  mapping.bytes_ = bytes;
  return mapping;
}

SharedMapping::SharedMapping(SharedMapping&& other) noexcept
    : data_(std::exchange(other.data_, nullptr)), bytes_(other.bytes_) {}

SharedMapping& SharedMapping::operator=(SharedMapping&& other) noexcept {
  std::swap(data_, other.data_);
  std::swap(bytes_, other.bytes_);
  return *this;
}

SharedMapping::~SharedMapping() {
  if (data_ != nullptr) ::munmap(data_, bytes_);
}

void SharedMapping::Detach() {
  CHECK(::mmap(data_, bytes_, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1,
               0) == data_);
}

namespace {

template <typename Visit>
void ForEachMirroredNumber(ProgressPage& page, Visit visit) {
  for (auto* number : {&page.epoch, &page.durable, &page.applied, &page.heartbeat_ns,
                       &page.fault_until_ns, &page.recent_txn}) {
    visit(*number);
  }
  for (auto* number : {&page.catalog, &page.checkpoint_target, &page.floor, &page.covered_from})
    visit(*number);
}

/// Clears the published state. It keeps `generation`, which readers compare with their own.
void ClearPage(ProgressPage& page, const Uuid& volume) {
  ForEachMirroredNumber(page, [](auto& number) { number.store(0); });
  for (auto* number : {&page.lag_us, &page.keeps_snapshots[0], &page.keeps_snapshots[1],
                       &page.fingerprints[0], &page.fingerprints[1], &page.corrupt}) {
    number->store(0);
  }
  std::memcpy(page.volume, volume.bytes.data(), sizeof(page.volume));
}

bool HasCurrentFormat(const ProgressPage& page) {
  return page.magic.load() == ProgressPage::kMagic && page.version == ProgressPage::kVersion;
}

uint64_t PathsChecksum(uint64_t generation, std::string_view recent_directory,
                       std::string_view base_directory) {
  return Checksum64(base_directory, Checksum64(recent_directory, generation));
}

bool IsDaemonAlive(const ProgressPage& page) {
  const uint64_t start = page.daemon_start.load();
  return start != 0 && start == ProcessStartTime(static_cast<int>(page.daemon_pid.load()));
}

}  // namespace

StatusOr<Progress> Progress::Create(const std::string& directory, const Uuid& volume) {
  ASSIGN_OR_RETURN(SharedMapping mapping,
                   SharedMapping::Open(directory + "/progress", sizeof(ProgressPage), true));
  Progress progress(std::move(mapping));
  ProgressPage& page = progress.page();
  page.daemon_start.store(0);
  ClearPage(page, volume);
  progress.PublishPaths("", "");
  page.version = ProgressPage::kVersion;
  page.magic.store(ProgressPage::kMagic);
  progress.TakeOver();
  return progress;
}

StatusOr<Progress> Progress::OpenAbandoned(const std::string& directory) {
  ASSIGN_OR_RETURN(SharedMapping mapping,
                   SharedMapping::Open(directory + "/progress", sizeof(ProgressPage), false));
  Progress progress(std::move(mapping));
  if (!HasCurrentFormat(progress.page())) return Corrupt("its progress page has another format");
  bool plausible = true;
  ForEachMirroredNumber(progress.page(), [&](const auto& number) {
    plausible = plausible && (number.intact() || number.load() != number.kSafest);
  });
  if (!plausible) return Corrupt("its progress page is corrupt");
  return progress;
}

void Progress::TakeOver() {
  ProgressPage& p = page();
  // The previous daemon may have died between the two words of a number.
  ForEachMirroredNumber(p, [](auto& number) { number.store(number.load()); });
  own_start_ = ProcessStartTime(::getpid());
  p.daemon_pid.store(static_cast<uint64_t>(::getpid()));
  p.daemon_start.store(own_start_);
}

bool Progress::NumbersAreIntact() const {
  bool intact = true;
  ForEachMirroredNumber(page(), [&](const auto& number) { intact = intact && number.intact(); });
  return intact;
}

Status Progress::Verify(const Uuid& volume) const {
  const ProgressPage& p = page();
  const bool intact = HasCurrentFormat(p) &&
                      p.daemon_pid.load() == static_cast<uint64_t>(::getpid()) &&
                      p.daemon_start.load() == own_start_ &&
                      std::memcmp(p.volume, volume.bytes.data(), sizeof(p.volume)) == 0 &&
                      NumbersAreIntact() && ReadPaths().ok();
  return intact ? OkStatus() : Corrupt("the progress page was overwritten");
}

StatusOr<Progress> Progress::Open(const std::string& directory) {
  ASSIGN_OR_RETURN(SharedMapping mapping,
                   SharedMapping::Open(directory + "/progress", sizeof(ProgressPage), false));
  Progress progress(std::move(mapping));
  ProgressPage& page = progress.page();
  if (page.magic.load() == 0) return Unavailable("open {}/progress: not ready", directory);
  if (!HasCurrentFormat(page)) {
    return FailedPrecondition("open {}/progress: unsupported format version {}", directory,
                              page.version);
  }
  if (!IsDaemonAlive(page))
    return Unavailable("open {}/progress: the storage daemon is not running", directory);
  return progress;
}

void Progress::PublishApplied(Lsn applied, Lsn catalog, uint64_t fingerprint) {
  ProgressPage& p = page();
  p.fingerprints[1].store(p.fingerprints[0].load(), std::memory_order_release);
  p.fingerprints[0].store(fingerprint, std::memory_order_release);
  if (catalog.value() > p.catalog.load(std::memory_order_relaxed)) p.catalog.store(catalog.value());
  p.applied.store(applied.value());
  if (p.waiters.load() == 0) return;
  p.wake.fetch_add(1);
  syscall(SYS_futex, &p.wake, FUTEX_WAKE, INT32_MAX, nullptr, nullptr, 0);
}

bool Progress::WaitApplied(Lsn lsn, uint64_t timeout_us) const {
  ProgressPage& p = page();
  for (int spin = 0; spin < kSpins; ++spin) {
    if (p.applied.load(std::memory_order_acquire) >= lsn.value()) return true;
    SpinPause();
  }
  uint64_t deadline = NowMicros() + timeout_us;
  p.waiters.fetch_add(1);
  bool reached = false;
  while (true) {
    uint32_t seen = p.wake.load();
    if (p.applied.load() >= lsn.value()) {
      reached = true;
      break;
    }
    uint64_t now = NowMicros();
    if (now >= deadline) break;
    FutexWait(&p.wake, seen, deadline - now);
  }
  p.waiters.fetch_sub(1);
  return reached;
}

void Progress::PublishPaths(std::string_view recent_directory, std::string_view base_directory,
                            BaseChange base_change) {
  ProgressPage& p = page();
  uint64_t before = p.generation.load();
  p.generation.store(before | 1);  // It is already odd if a previous daemon died here.
  std::atomic_thread_fence(std::memory_order_release);  // The paths must not change earlier.
  StorePath(p.recent_directory, recent_directory);
  StorePath(p.base_directory, base_directory);
  const uint64_t generation = (before | 1) + 1;
  if (base_change == BaseChange::kReopen) p.base_generation.store(generation);
  p.paths_checksum.store(PathsChecksum(generation, recent_directory, base_directory));
  p.generation.store(generation);
}

StatusOr<Progress::ServedPaths> Progress::ReadPaths() const {
  ProgressPage& p = page();
  ServedPaths paths;
  paths.generation = p.generation.load();
  if (paths.generation % 2 != 0 || paths.generation == 0) {
    return Unavailable("the storage daemon is switching to another recent layer or copy");
  }
  char text[ProgressPage::kPathBytes];
  std::memcpy(text, p.recent_directory, sizeof(text));
  paths.recent_directory.assign(text, strnlen(text, sizeof(text)));
  std::memcpy(text, p.base_directory, sizeof(text));
  paths.base_directory.assign(text, strnlen(text, sizeof(text)));
  paths.base_generation = p.base_generation.load();
  const uint64_t checksum = p.paths_checksum.load();
  std::atomic_thread_fence(std::memory_order_seq_cst);
  if (p.generation.load() != paths.generation) {
    return Unavailable("the storage daemon is switching to another recent layer or copy");
  }
  if (checksum != PathsChecksum(paths.generation, paths.recent_directory, paths.base_directory))
    return Corrupt("the progress page in shared memory is corrupt");
  return paths;
}

StatusOr<Progress::ServedPaths> Progress::AwaitPaths() const {
  auto paths = ReadPaths();
  if (paths.ok() || page().generation.load() == 0) return paths;
  const uint64_t deadline = NowMicros() + kChangeMaxUs;
  while (absl::IsUnavailable(paths.status()) && IsDaemonAlive(page()) && NowMicros() < deadline) {
    ::sched_yield();
    paths = ReadPaths();
  }
  return paths;
}

uint64_t ProcessStartTime(int pid) {
  return ReadProcessStat(static_cast<uint64_t>(pid)).value_or(ProcessStat()).start_time;
}

}  // namespace sixfold::storage
