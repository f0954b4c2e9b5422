#include "core/cluster/topology/instance_status.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <cstring>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/os/process_stat.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/serverless_config.h"

namespace sixfold::topology {
namespace {

void CopyName(char* to, size_t size, std::string_view from) {
  const size_t count = std::min(from.size(), size - 1);
  std::memcpy(to, from.data(), count);
  to[count] = 0;
}

std::string_view NameIn(const char* from, size_t size) { return {from, ::strnlen(from, size)}; }

}  // namespace

std::string_view ToString(InstanceRole role) {
  return role == InstanceRole::kWriter ? "writer" : "reader";
}

std::string_view ToString(InstanceState state) {
  switch (state) {
    case InstanceState::kStarting:
      return "starting";
    case InstanceState::kReady:
      return "ready";
    case InstanceState::kDraining:
      return "draining";
    case InstanceState::kFenced:
      return "fenced";
  }
  return "unknown";
}

uint64_t ProcessStartTime(uint64_t pid) {
  const auto stat = ReadProcessStat(pid);
  return stat.ok() && stat->state != 'Z' && stat->state != 'X' ? stat->start_time : 0;
}

bool ProcessAlive(uint64_t pid, uint64_t start_time) {
  return pid != 0 && start_time != 0 && ProcessStartTime(pid) == start_time;
}

StatusOr<std::unique_ptr<InstanceStatusWriter>> InstanceStatusWriter::Create(
    const std::string& path, std::string_view instance, std::string_view address) {
  InstanceStatusPage page{.magic = kInstanceStatusMagic, .version = kInstanceStatusVersion};
  CopyName(page.instance, sizeof(page.instance), instance);
  CopyName(page.address, sizeof(page.address), address);
  page.pid.store(static_cast<uint64_t>(::getpid()));
  page.start_time.store(ProcessStartTime(static_cast<uint64_t>(::getpid())));
  ASSIGN_OR_RETURN(MemoryFile file,
                   MemoryFile::Create(path, {reinterpret_cast<const char*>(&page), sizeof(page)}));
  void* const memory =
      ::mmap(nullptr, sizeof(page), PROT_READ | PROT_WRITE, MAP_SHARED, file.fd(), 0);
  if (memory == MAP_FAILED) return ErrnoStatus(errno, "map status page " + path);
  return std::unique_ptr<InstanceStatusWriter>(
      new InstanceStatusWriter(std::move(file), static_cast<InstanceStatusPage*>(memory)));
}

InstanceStatusWriter::~InstanceStatusWriter() { ::munmap(page_, sizeof(*page_)); }

int InstanceStatusWriter::FindOrAddEndpoint(std::string_view name) {
  const auto find = [&]() -> int {
    for (size_t i = 0;
         i < kMaxStatusEndpoints && page_->endpoints[i].used.load(std::memory_order_acquire) != 0;
         ++i)
      if (NameIn(page_->endpoints[i].name, sizeof(page_->endpoints[i].name)) == name)
        return static_cast<int>(i);
    return -1;
  };
  if (const int found = find(); found >= 0) return found;
  MutexLock lock(adding_);
  if (const int found = find(); found >= 0) return found;
  for (size_t i = 0; i < kMaxStatusEndpoints; ++i) {
    EndpointSessions& entry = page_->endpoints[i];
    if (entry.used.load(std::memory_order_acquire) != 0) continue;
    CopyName(entry.name, sizeof(entry.name), name);
    entry.used.store(1, std::memory_order_release);
    return static_cast<int>(i);
  }
  return -1;
}

int InstanceStatusWriter::BeginSession(std::string_view endpoint) {
  page_->sessions.fetch_add(1);
  const int index = endpoint.empty() ? -1 : FindOrAddEndpoint(endpoint);
  if (index >= 0) page_->endpoints[index].sessions.fetch_add(1);
  return index;
}

void InstanceStatusWriter::EndSession(int endpoint_index) {
  CHECK_LT(endpoint_index, static_cast<int>(kMaxStatusEndpoints));
  CHECK_GT(page_->sessions.fetch_sub(1), 0u);
  if (endpoint_index >= 0) CHECK_GT(page_->endpoints[endpoint_index].sessions.fetch_sub(1), 0u);
}

uint32_t InstanceStatus::SessionsOf(std::string_view endpoint) const {
  for (const auto& [name, count] : endpoints)
    if (name == endpoint) return count;
  return 0;
}

InstanceStatusReader::~InstanceStatusReader() { Unmap(); }
InstanceStatusReader::InstanceStatusReader(InstanceStatusReader&& other) noexcept
    : path_(std::move(other.path_)),
      page_(std::exchange(other.page_, nullptr)),
      inode_(other.inode_) {}

void InstanceStatusReader::Unmap() {
  if (page_ != nullptr) ::munmap(const_cast<InstanceStatusPage*>(page_), sizeof(*page_));
  page_ = nullptr;
}

Status InstanceStatusReader::Remap() {
  Unmap();
  ASSIGN_OR_RETURN(const UniqueFd fd, MemoryFile::Open(path_));
  struct stat info {};
  if (::fstat(fd.get(), &info) != 0) return ErrnoStatus(errno, "stat " + path_);
  if (info.st_size != static_cast<off_t>(sizeof(InstanceStatusPage)))
    return Corrupt("status page {}: {} bytes, expected {}", path_, info.st_size,
                   sizeof(InstanceStatusPage));
  void* memory = ::mmap(nullptr, sizeof(InstanceStatusPage), PROT_READ, MAP_SHARED, fd.get(), 0);
  if (memory == MAP_FAILED) return ErrnoStatus(errno, "map " + path_);
  page_ = static_cast<const InstanceStatusPage*>(memory);
  inode_ = info.st_ino;
  if (page_->magic == kInstanceStatusMagic && page_->version == kInstanceStatusVersion)
    return OkStatus();
  Unmap();
  return Corrupt("status page {}: invalid header, expected version {}", path_,
                 kInstanceStatusVersion);
}

StatusOr<InstanceStatus> InstanceStatusReader::Read() {
  struct stat info {};
  if (::stat(path_.c_str(), &info) != 0) {
    Unmap();
    return NotFound("no status page {}", path_);
  }
  if (page_ == nullptr || info.st_ino != inode_) RETURN_IF_ERROR(Remap());
  return InstanceStatus::Of(*page_);
}

InstanceStatus InstanceStatus::Of(const InstanceStatusPage& page) {
  InstanceStatus status;
  status.instance = NameIn(page.instance, sizeof(page.instance));
  status.address = NameIn(page.address, sizeof(page.address));
  status.pid = page.pid.load();
  status.start_time = page.start_time.load();
  status.role = page.role.load() == 1 ? InstanceRole::kWriter : InstanceRole::kReader;
  status.state = static_cast<InstanceState>(std::min<uint32_t>(page.state.load(), 3));
  status.epoch = page.epoch.load();
  status.sessions = page.sessions.load();
  status.busy = page.busy.load();
  status.worker_progress = page.worker_progress.load();
  status.confirmed_handoffs = page.confirmed_handoffs.load();
  status.replica_lag_us = page.replica_lag_us.load();
  status.durable_lsn = page.durable_lsn.load();
  status.applied_lsn = page.applied_lsn.load();
  status.updated_ns = page.updated_ns.load();
  status.capacity_acu = page.capacity_steps.load() * kAcuStep;
  status.workers = page.workers.load();
  status.memory_bytes = page.memory_bytes.load();
  status.remote_reads = {page.remote.load() != 0, page.read_server.load(), page.cache_hits.load(),
                         page.cache_misses.load(), page.cache_bytes.load()};
  status.multimaster = page.multimaster.load() != 0;
  status.attached = page.attached.load() != 0;
  if (const uint64_t index = page.engine_version.load() - 1; index < std::size(kEngineVersions))
    status.engine_version = kEngineVersionNames[index];
  if (const uint64_t major = page.engine_version.load(); major >= kLowestMajorVersion)
    status.engine_version = std::to_string(major);
  status.engine_down = page.engine_down.load() != 0;
  status.engine_starts = page.engine_starts.load();
  status.isolated = page.isolated.load() != 0;
  if (const uint64_t confirmed_ms = page.confirmed_ms.load(); confirmed_ms != 0)
    status.stalled_ms = std::max(SystemClock().MonotonicMillis(), confirmed_ms) - confirmed_ms;
  for (const EndpointSessions& entry : page.endpoints) {
    if (entry.used.load(std::memory_order_acquire) == 0) break;
    status.endpoints.emplace_back(NameIn(entry.name, sizeof(entry.name)), entry.sessions.load());
  }
  return status;
}

}  // namespace sixfold::topology
