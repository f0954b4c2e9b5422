#include "test/sim/sim_disk.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <utility>

#include "core/base/check.h"
#include "storage/log/batch.h"

namespace sixfold::sim {

namespace {

constexpr uint64_t kWriteMinNs = 50 * kUs;
constexpr uint64_t kWriteMaxNs = 400 * kUs;
constexpr uint64_t kSlowWriteNs = 30 * kMs;
constexpr uint64_t kSectorBytes = 512;  // The unit that a disk writes atomically.

Status ProcessEndingError() { return Unavailable("the process is ending"); }

class SimDirectoryLock final : public DirectoryLock {
 public:
  SimDirectoryLock(std::set<std::string>& locked, std::string directory)
      : locked_(locked), directory_(std::move(directory)) {}
  ~SimDirectoryLock() override { locked_.erase(directory_); }

 private:
  std::set<std::string>& locked_;
  const std::string directory_;
};

}  // namespace

class SimFile final : public File {
 public:
  SimFile(SimDisk& disk, std::shared_ptr<SimFileData> data) : disk_(disk), data_(std::move(data)) {}
  ~SimFile() override { *file_alive_ = false; }

  void SubmitWrite(uint64_t offset, std::string_view bytes, Done done) override {
    CHECK_EQ(offset % kBlockBytes, 0u);
    CHECK_EQ(bytes.size() % kBlockBytes, 0u);
    CHECK_LE(offset + bytes.size(), data_->bytes);
    if (!disk_.CountRequest().ok()) return;
    disk_.queued_.push_back(std::make_shared<SimDrives::Write>(SimDrives::Write{
        &disk_.process_, data_, offset, std::string(bytes), false, std::move(done), file_alive_}));
  }

  Status WriteNow(uint64_t offset, std::string_view bytes) override {
    CHECK_EQ(offset % kBlockBytes, 0u);
    CHECK_EQ(bytes.size() % kBlockBytes, 0u);
    RETURN_IF_ERROR(disk_.CountRequest());
    if (disk_.drives_.MountOf(data_->path).fails_writes)
      return ErrnoStatus(EIO, "write " + data_->path);
    SimDrives::Apply({nullptr, data_, offset, std::string(bytes), true, nullptr, nullptr});
    return OkStatus();
  }

  Status Read(uint64_t offset, size_t bytes, char* out) override {
    CHECK_EQ(offset % kBlockBytes, 0u);
    CHECK_EQ(bytes % kBlockBytes, 0u);
    if (offset + bytes > data_->bytes)
      return Status(StatusCode::kOutOfRange, "read past the end of " + data_->path);
    SimDrives::Mount& mount = disk_.drives_.MountOf(data_->path);
    if (mount.fails_reads) return ErrnoStatus(EIO, "read " + data_->path);
    if (std::exchange(mount.misdirects_read, false))
      offset = disk_.drives_.MisdirectedOffset(*data_, offset, bytes);
    std::memset(out, 0, bytes);
    for (auto block = data_->blocks.lower_bound(offset / kBlockBytes);
         block != data_->blocks.end() && block->first * kBlockBytes < offset + bytes; ++block) {
      std::memcpy(out + (block->first * kBlockBytes - offset), block->second.data(), kBlockBytes);
    }
    return OkStatus();
  }

  uint64_t size() const override { return data_->bytes; }

 private:
  SimDisk& disk_;
  std::shared_ptr<SimFileData> data_;
  std::shared_ptr<bool> file_alive_ = std::make_shared<bool>(true);
};

// ---- SimDrives ----

SimDrives::Mount& SimDrives::AddMount(const std::string& directory) {
  std::filesystem::create_directories(directory);
  mounts_.push_back({directory});
  return mounts_.back();
}

void SimDrives::HandOver(const std::string& directory, SimDrives& to) {
  for (const std::string& path : FilesWithPrefix(directory + "/"))
    to.files_.insert(files_.extract(path));
  std::erase_if(mounts_, [&](const Mount& mount) { return mount.directory == directory; });
}

SimDrives::Mount& SimDrives::MountOf(const std::string& path) {
  for (Mount& mount : mounts_) {
    if (path.starts_with(mount.directory + "/")) return mount;
  }
  CHECK(false, "{} is on no mount", path);
  return mounts_.front();
}

void SimDrives::Apply(const Write& write) {
  for (size_t at = 0; at < write.bytes.size(); at += kBlockBytes) {
    auto& block = write.file->blocks[(write.offset + at) / kBlockBytes];
    std::memcpy(block.data(), write.bytes.data() + at, kBlockBytes);
  }
}

uint64_t SimDrives::MisdirectedOffset(const SimFileData& file, uint64_t offset, uint64_t bytes) {
  const uint64_t places = (file.bytes - bytes) / kBlockBytes + 1;
  const uint64_t place = world_.random().Uniform(places);
  return place * kBlockBytes == offset ? (place + 1) % places * kBlockBytes : place * kBlockBytes;
}

/// Leaves each block unchanged, writes it entirely, or writes only its first sectors.
void SimDrives::ApplyTorn(const Write& write) {
  for (size_t at = 0; at < write.bytes.size(); at += kBlockBytes) {
    const uint64_t fate = world_.random().Uniform(4);
    if (fate == 0) continue;
    const size_t written = fate == 1
                               ? kSectorBytes * world_.random().Uniform(kBlockBytes / kSectorBytes)
                               : kBlockBytes;
    if (written == 0) continue;
    auto& block = write.file->blocks[(write.offset + at) / kBlockBytes];
    std::memcpy(block.data(), write.bytes.data() + at, written);
  }
}

void SimDrives::ProcessEnded(const SimProcess& process) {
  std::erase_if(in_flight_, [&](const auto& write) {
    if (write->process != &process) return false;
    if (world_.Chance(2)) Apply(*write);
    return true;
  });
}

void SimDrives::PowerLost() {
  for (const auto& write : in_flight_) {
    if (!tears_at_head_) {
      ApplyTorn(*write);
    } else if (write->bytes.size() > kBlockBytes) {
      Write head = *write;
      head.bytes.resize(kBlockBytes);
      Apply(head);
    }
  }
  in_flight_.clear();
  tears_at_head_ = false;
}

bool SimDrives::AllMountsHaveLongWrites() const {
  return std::ranges::all_of(mounts_, [this](const Mount& mount) {
    return std::ranges::any_of(in_flight_, [&](const auto& write) {
      return write->bytes.size() > kBlockBytes &&
             write->file->path.starts_with(mount.directory + "/");
    });
  });
}

void SimDrives::Wipe(const Mount& mount) {
  std::erase_if(files_,
                [&](const auto& file) { return file.first.starts_with(mount.directory + "/"); });
  std::filesystem::remove_all(mount.directory);
  std::filesystem::create_directories(mount.directory);
}

std::vector<std::string> SimDrives::FilesWithPrefix(const std::string& prefix) const {
  std::vector<std::string> paths;
  for (const auto& [path, file] : files_) {
    if (path.starts_with(prefix)) paths.push_back(path);
  }
  return paths;
}

void SimDrives::Delete(const std::string& path) {
  files_.erase(path);
  std::filesystem::remove_all(path);
}

bool SimDrives::CorruptBlock(const std::string& part) {
  std::vector<std::pair<SimFileData*, uint64_t>> candidates;
  for (const auto& [path, file] : files_) {
    if (!path.contains(part)) continue;
    for (const auto& [number, block] : file->blocks) candidates.emplace_back(file.get(), number);
  }
  if (candidates.empty()) return false;
  const auto [file, number] = candidates[world_.random().Uniform(candidates.size())];
  file->blocks[number][world_.random().Uniform(kBlockBytes)] ^=
      static_cast<char>(1 << world_.random().Uniform(8));
  return true;
}

bool SimDrives::CorruptLastBatch(const std::string& directory) {
  char* last = nullptr;
  storage::BatchHeader found;
  for (const auto& [path, file] : files_) {
    if (!path.starts_with(directory + "/")) continue;
    for (auto& [number, block] : file->blocks) {
      const auto header = storage::BatchHeader::Decode({block.data(), block.size()});
      if (!header.ok() || header->first_lsn <= found.first_lsn) continue;
      found = *header;
      last = block.data();
    }
  }
  if (last == nullptr) return false;
  const uint64_t bytes = std::min<uint64_t>(found.unpadded_bytes(), kBlockBytes);
  last[world_.random().Uniform(bytes)] ^= static_cast<char>(1 << world_.random().Uniform(8));
  return true;
}

// ---- SimDisk ----

Status SimDisk::CountRequest() {
  if (process_.crashed()) return ProcessEndingError();
  if (requests_left_ != UINT64_MAX && requests_left_-- == 0) {
    process_.Crash();
    return ProcessEndingError();
  }
  return OkStatus();
}

StatusOr<std::unique_ptr<File>> SimDisk::Open(const std::string& path) {
  const auto found = drives_.files_.find(path);
  if (found == drives_.files_.end()) return ErrnoStatus(ENOENT, "open " + path);
  if (drives_.MountOf(path).fails_reads) return ErrnoStatus(EIO, "open " + path);
  return std::make_unique<SimFile>(*this, found->second);
}

StatusOr<std::unique_ptr<File>> SimDisk::CreateZeroed(const std::string& path, uint64_t bytes) {
  RETURN_IF_ERROR(CountRequest());
  const SimDrives::Mount& mount = drives_.MountOf(path);
  if (mount.full) return ErrnoStatus(ENOSPC, "create " + path);
  if (mount.fails_writes) return ErrnoStatus(EIO, "create " + path);
  auto data = std::make_shared<SimFileData>();
  data->path = path;
  data->bytes = bytes;
  drives_.files_[path] = data;
  return std::make_unique<SimFile>(*this, std::move(data));
}

void SimDisk::CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) {
  const uint64_t delay_ns =
      process_.world().Between(kMs, 20 * kMs) * drives_.MountOf(path).slow_factor;
  process_.world().Schedule(&process_, delay_ns, [this, alive = alive_, path, bytes, done] {
    if (!*alive) return;
    auto file = CreateZeroed(path, bytes);
    if (!process_.crashed()) done(std::move(file));
  });
}

void SimDisk::Flush() {
  SimWorld& world = process_.world();
  while (!queued_.empty()) {
    auto write = std::move(queued_.front());
    queued_.pop_front();
    write->at_disk = true;
    drives_.in_flight_.push_back(write);
    const uint64_t usual = world.Chance(200) ? world.Between(kWriteMaxNs, kSlowWriteNs)
                                             : world.Between(kWriteMinNs, kWriteMaxNs);
    const SimDrives::Mount& mount = drives_.MountOf(write->file->path);
    world.Schedule(nullptr, usual * mount.slow_factor + mount.write_delay_ns,
                   [this, drives = &drives_, write, alive = alive_] {
                     // The write is gone if the power failed or its process died.
                     if (std::erase(drives->in_flight_, write) == 0) return;
                     if (*alive) Done(write);
                   });
  }
}

/// Applies the write or fails it, and schedules the completion callback.
void SimDisk::Done(const std::shared_ptr<SimDrives::Write>& write) {
  Status status;
  SimDrives::Mount& mount = drives_.MountOf(write->file->path);
  if (mount.fails_writes) {
    status = ErrnoStatus(EIO, "write " + write->file->path);
  } else {
    if (std::exchange(mount.misdirects_write, false))
      write->offset = drives_.MisdirectedOffset(*write->file, write->offset, write->bytes.size());
    SimDrives::Apply(*write);
  }
  process_.world().Schedule(&process_, kUs, [this, write, status, alive = alive_] {
    if (!*alive) return;
    if (*write->file_alive) write->done(status);
    if (*alive && after_) after_();
    if (*alive) Flush();
  });
}

StatusOr<std::vector<std::string>> SimDisk::List(const std::string& directory) {
  std::vector<std::string> names;
  const std::string prefix = directory + "/";
  for (auto file = drives_.files_.lower_bound(prefix);
       file != drives_.files_.end() && file->first.starts_with(prefix); ++file) {
    const std::string rest = file->first.substr(prefix.size());
    names.push_back(rest.substr(0, rest.find('/')));
  }
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(directory, error))
    names.push_back(entry.path().filename().string());
  if (error && names.empty()) return ErrnoStatus(error.value(), "list " + directory);
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

StatusOr<bool> SimDisk::Exists(const std::string& path) {
  return drives_.files_.contains(path) || std::filesystem::exists(path);
}

StatusOr<DiskSpace> SimDisk::Space(const std::string& path) {
  const SimDrives::Mount& mount = drives_.MountOf(path);
  return DiskSpace{mount.bytes, mount.full ? 0 : mount.bytes};
}

Status SimDisk::MakeDirectories(const std::string& path) {
  RETURN_IF_ERROR(CountRequest());
  std::error_code error;
  std::filesystem::create_directories(path, error);
  return error ? ErrnoStatus(error.value(), "create directory " + path) : OkStatus();
}

Status SimDisk::Rename(const std::string& from, const std::string& to) {
  RETURN_IF_ERROR(CountRequest());
  auto file = drives_.files_.extract(from);
  if (file.empty()) return ErrnoStatus(ENOENT, "rename " + from);
  file.mapped()->path = to;
  drives_.files_[to] = std::move(file.mapped());
  return OkStatus();
}

Status SimDisk::Remove(const std::string& path) {
  RETURN_IF_ERROR(CountRequest());
  if (drives_.files_.erase(path) == 0) return ErrnoStatus(ENOENT, "remove " + path);
  return OkStatus();
}

void SimDisk::RemoveInBackground(const std::string& path) {
  removing_.push_back(path);
  if (removing_.size() > 1) return;  // Files are removed one at a time.
  RemoveNext();
}

bool SimDisk::IsBeingRemoved(const std::string& path) {
  return std::ranges::contains(removing_, path);
}

StatusOr<std::unique_ptr<DirectoryLock>> SimDisk::Lock(const std::string& directory,
                                                       const std::string&) {
  if (!drives_.locked_.insert(directory).second)
    return FailedPrecondition("{} is in use", directory);
  return std::make_unique<SimDirectoryLock>(drives_.locked_, directory);
}

/// Releasing the reserve does not help: a simulated disk stays full until its fault ends.
StatusOr<uint64_t> SimDisk::ResizeReserve(const std::string& path, uint64_t bytes) {
  if (!drives_.supports_reserves_) return ErrnoStatus(ENOSYS, "reserve " + path);
  return drives_.MountOf(path).full ? 0 : bytes;
}

void SimDisk::RemoveNext() {
  const uint64_t delay_ns =
      process_.world().Between(kMs, 20 * kMs) * drives_.MountOf(removing_.front()).slow_factor;
  process_.world().Schedule(&process_, delay_ns, [this, alive = alive_] {
    if (!*alive) return;
    (void)Remove(removing_.front());
    removing_.pop_front();
    if (!removing_.empty()) RemoveNext();
  });
}

}  // namespace sixfold::sim
