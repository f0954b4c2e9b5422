#include "core/postgres/mount/fuse_server.h"

#define FUSE_USE_VERSION 35
#include <fuse_lowlevel.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <thread>

#include "core/base/log.h"

namespace sixfold::postgres {
namespace {

using storage::files::FileId;
using storage::files::FileInfo;

constexpr double kCacheSeconds = 1e9;
constexpr unsigned kMinFuseThreads = 2, kMaxFuseThreads = 16;
constexpr int kReadAttempts = 1'000;
constexpr useconds_t kReadRetryUs = 10'000;
constexpr uint32_t kPermissionBits = 0777;

int ErrorNumberOf(const Status& status) {
  switch (status.code()) {
    case StatusCode::kOk:
      return 0;
    case StatusCode::kNotFound:
      return ENOENT;
    case StatusCode::kAlreadyExists:
      return EEXIST;
    case StatusCode::kPermissionDenied:
      return EPERM;
    case StatusCode::kFailedPrecondition:
      return ENOTEMPTY;
    case StatusCode::kInvalidArgument:
      return EINVAL;
    case StatusCode::kOutOfRange:
      return EFBIG;
    case StatusCode::kResourceExhausted:
      return ENOSPC;
    default:
      return EIO;
  }
}

void ReplyStatus(fuse_req_t request, const Status& status) {
  const int number = ErrorNumberOf(status);
  if (number == EIO && !absl::IsAborted(status))
    log::Warning("PostgreSQL receives an I/O error: {}", MessageOf(status));
  fuse_reply_err(request, number);
}

/// Replies to a request whose file the kernel has already looked up. If a rename has replaced that
/// file meanwhile, ESTALE makes the kernel look the name up again.
void ReplyStatusOfFile(fuse_req_t request, const Status& status) {
  absl::IsNotFound(status) ? void(fuse_reply_err(request, ESTALE)) : ReplyStatus(request, status);
}

const Status& StatusOf(const Status& status) { return status; }
const Status& StatusOf(const StatusOr<size_t>& result) { return result.status(); }

/// The log bypasses the kernel's cache, because it is rarely read.
void ChooseCaching(const FileInfo& file, fuse_file_info* handle) {
  handle->direct_io = file.kind == storage::files::FileKind::kLog;
  handle->keep_cache = !handle->direct_io;
}

}  // namespace

/// Has one method for each operation of fuse_lowlevel_ops. Thread-safe.
class FuseServer::Requests {
 public:
  Requests(storage::files::FileSystem& files, const MountOptions& options)
      : files_(files), options_(options) {}

  static fuse_lowlevel_ops Operations();
  const MountOptions& options() const { return options_; }

 private:
  template <auto kMethod, typename... Arguments>
  static void Call(fuse_req_t request, Arguments... arguments) {
    (static_cast<Requests*>(fuse_req_userdata(request))->*kMethod)(request, arguments...);
  }

  fuse_entry_param EntryOf(const FileInfo& file) const {
    fuse_entry_param entry{
        .ino = file.id.value(), .attr_timeout = kCacheSeconds, .entry_timeout = kCacheSeconds};
    const bool is_directory = file.kind == storage::files::FileKind::kDirectory;
    entry.attr.st_ino = entry.ino;
    entry.attr.st_mode = (is_directory ? S_IFDIR : S_IFREG) | file.mode;
    entry.attr.st_nlink = 1;
    entry.attr.st_uid = options_.user;
    entry.attr.st_gid = options_.group;
    entry.attr.st_size = static_cast<off_t>(file.size);
    entry.attr.st_blocks = static_cast<blkcnt_t>((file.size + S_BLKSIZE - 1) / S_BLKSIZE);
    entry.attr.st_blksize = storage::files::kPageBytes;
    return entry;
  }

  /// Repeats an operation while the volume cannot be read, as during the restart of a daemon.
  auto Retry(const auto& operation) {
    auto result = operation();
    for (int i = 1; i < kReadAttempts && absl::IsUnavailable(StatusOf(result)); ++i) {
      if (i > 1) ::usleep(kReadRetryUs);
      ++*options_.progress;
      result = operation();
    }
    return result;
  }

  /// Reports the error of a change, or else calls `reply` once there is room for further changes.
  void FinishChange(fuse_req_t request, const Status& status, auto reply) {
    if (!status.ok()) return ReplyStatus(request, status);
    files_.AwaitRoom([=](const Status& room) { room.ok() ? reply() : ReplyStatus(request, room); });
  }
  void FinishChange(fuse_req_t request, const Status& status) {
    FinishChange(request, status, [request] { fuse_reply_err(request, 0); });
  }

  void ReplyEntry(fuse_req_t request, const StatusOr<FileInfo>& file) {
    if (!file.ok()) return ReplyStatus(request, file.status());
    const fuse_entry_param entry = EntryOf(*file);
    fuse_reply_entry(request, &entry);
  }

  void Lookup(fuse_req_t request, fuse_ino_t directory, const char* name) {
    ReplyEntry(request, files_.Lookup(FileId(directory), name));
  }

  void GetAttributes(fuse_req_t request, fuse_ino_t id, fuse_file_info*) {
    const auto file = files_.Stat(FileId(id));
    if (!file.ok()) return ReplyStatusOfFile(request, file.status());
    const fuse_entry_param entry = EntryOf(*file);
    fuse_reply_attr(request, &entry.attr, kCacheSeconds);
  }

  /// Ignores owners and times, which are not stored.
  void SetAttributes(fuse_req_t request, fuse_ino_t id, struct stat* values, int changed,
                     fuse_file_info*) {
    Status status;
    if ((changed & FUSE_SET_ATTR_SIZE) != 0)
      status = Retry([&] { return files_.Resize(FileId(id), values->st_size); });
    if ((changed & FUSE_SET_ATTR_MODE) != 0 && status.ok())
      status = files_.SetMode(FileId(id), values->st_mode & kPermissionBits);
    const auto file = status.ok() ? files_.Stat(FileId(id)) : status;
    if (!file.ok()) return ReplyStatusOfFile(request, file.status());
    FinishChange(request, OkStatus(), [request, entry = EntryOf(*file)] {
      fuse_reply_attr(request, &entry.attr, kCacheSeconds);
    });
  }

  void MakeDirectory(fuse_req_t request, fuse_ino_t directory, const char* name, mode_t mode) {
    ReplyEntry(request, files_.CreateDirectory(FileId(directory), name, mode & kPermissionBits));
  }

  void Create(fuse_req_t request, fuse_ino_t directory, const char* name, mode_t mode,
              fuse_file_info* handle) {
    auto file = files_.CreateFile(FileId(directory), name, mode & kPermissionBits);
    if (file.ok()) file = files_.Open(file->id);
    if (!file.ok()) return ReplyStatus(request, file.status());
    ChooseCaching(*file, handle);
    const fuse_entry_param entry = EntryOf(*file);
    fuse_reply_create(request, &entry, handle);
  }

  void Remove(fuse_req_t request, fuse_ino_t directory, const char* name) {
    FinishChange(request, files_.Remove(FileId(directory), name));
  }

  void Rename(fuse_req_t request, fuse_ino_t directory, const char* name, fuse_ino_t new_directory,
              const char* new_name, unsigned flags) {
    if (flags != 0) return void(fuse_reply_err(request, EINVAL));
    FinishChange(request, files_.Rename(FileId(directory), name, FileId(new_directory), new_name));
  }

  void Open(fuse_req_t request, fuse_ino_t id, fuse_file_info* handle) {
    const auto file = files_.Open(FileId(id));
    if (!file.ok()) return ReplyStatusOfFile(request, file.status());
    ChooseCaching(*file, handle);
    fuse_reply_open(request, handle);
  }

  void Release(fuse_req_t request, fuse_ino_t id, fuse_file_info*) {
    files_.Release(FileId(id));
    fuse_reply_err(request, 0);
  }

  void Read(fuse_req_t request, fuse_ino_t id, size_t size, off_t offset, fuse_file_info*) {
    const auto bytes = std::make_unique_for_overwrite<char[]>(size);
    const auto count = Retry([&] { return files_.Read(FileId(id), offset, {bytes.get(), size}); });
    if (!count.ok()) return ReplyStatus(request, count.status());
    fuse_reply_buf(request, bytes.get(), *count);
  }

  void Write(fuse_req_t request, fuse_ino_t id, const char* bytes, size_t size, off_t offset,
             fuse_file_info*) {
    const auto count = Retry([&] { return files_.Write(FileId(id), offset, {bytes, size}); });
    FinishChange(request, count.status(),
                 [request, written = count.value_or(0)] { fuse_reply_write(request, written); });
  }

  /// Only extends the file, because a block of zeros occupies no space.
  void Allocate(fuse_req_t request, fuse_ino_t id, int mode, off_t offset, off_t size,
                fuse_file_info*) {
    if (mode != 0) return void(fuse_reply_err(request, EOPNOTSUPP));
    const auto file = files_.Stat(FileId(id));
    const auto end = static_cast<uint64_t>(offset + size);
    FinishChange(request,
                 file.ok() && file->size < end ? files_.Resize(file->id, end) : file.status());
  }

  void Sync(fuse_req_t request, fuse_ino_t, int, fuse_file_info*) {
    files_.Sync([request](const Status& status) { ReplyStatus(request, status); });
  }

  /// Takes a snapshot of the entries, so that offsets stay valid while files are removed.
  void OpenDirectory(fuse_req_t request, fuse_ino_t id, fuse_file_info* handle) {
    auto entries = files_.List(FileId(id));
    if (!entries.ok()) return ReplyStatus(request, entries.status());
    for (const char* name : {"..", "."})
      entries->insert(entries->begin(),
                      {FileId(id), {}, name, storage::files::FileKind::kDirectory});
    MutexLock lock(listings_mutex_);
    listings_[handle->fh = next_listing_++] = *std::move(entries);
    fuse_reply_open(request, handle);
  }

  void ReadDirectory(fuse_req_t request, fuse_ino_t, size_t size, off_t offset,
                     fuse_file_info* handle) {
    std::string reply(size, '\0');
    size_t used = 0;
    MutexLock lock(listings_mutex_);
    const std::vector<FileInfo>& entries = listings_.at(handle->fh);
    for (size_t i = offset; i < entries.size(); ++i) {
      const fuse_entry_param entry = EntryOf(entries[i]);
      const size_t bytes = fuse_add_direntry(request, reply.data() + used, size - used,
                                             entries[i].name.c_str(), &entry.attr, i + 1);
      if (bytes > size - used) break;
      used += bytes;
    }
    fuse_reply_buf(request, reply.data(), used);
  }

  void ReleaseDirectory(fuse_req_t request, fuse_ino_t, fuse_file_info* handle) {
    MutexLock lock(listings_mutex_);
    listings_.erase(handle->fh);
    fuse_reply_err(request, 0);
  }

  storage::files::FileSystem& files_;
  const MountOptions options_;
  Mutex listings_mutex_;
  std::map<uint64_t, std::vector<FileInfo>> listings_ ABSL_GUARDED_BY(listings_mutex_);
  uint64_t next_listing_ ABSL_GUARDED_BY(listings_mutex_) = 0;
};

fuse_lowlevel_ops FuseServer::Requests::Operations() {
  fuse_lowlevel_ops operations{};
  operations.init = [](void*, fuse_conn_info* connection) {
    connection->want &= ~(FUSE_CAP_ATOMIC_O_TRUNC | FUSE_CAP_AUTO_INVAL_DATA);
  };
  operations.lookup = Call<&Requests::Lookup>;
  operations.getattr = Call<&Requests::GetAttributes>;
  operations.setattr = Call<&Requests::SetAttributes>;
  operations.mkdir = Call<&Requests::MakeDirectory>;
  operations.create = Call<&Requests::Create>;
  operations.unlink = operations.rmdir = Call<&Requests::Remove>;
  operations.rename = Call<&Requests::Rename>;
  operations.open = Call<&Requests::Open>;
  operations.release = Call<&Requests::Release>;
  operations.read = Call<&Requests::Read>;
  operations.write = Call<&Requests::Write>;
  operations.fallocate = Call<&Requests::Allocate>;
  operations.fsync = operations.fsyncdir = Call<&Requests::Sync>;
  operations.opendir = Call<&Requests::OpenDirectory>;
  operations.readdir = Call<&Requests::ReadDirectory>;
  operations.releasedir = Call<&Requests::ReleaseDirectory>;
  return operations;
}

FuseServer::FuseServer(std::unique_ptr<Requests> requests) : requests_(std::move(requests)) {}

StatusOr<std::unique_ptr<FuseServer>> FuseServer::Start(UniqueFd device,
                                                        storage::files::FileSystem& files,
                                                        const MountOptions& options) {
  std::unique_ptr<FuseServer> server(new FuseServer(std::make_unique<Requests>(files, options)));
  char program[] = "sixfold-postgres";
  char* words[] = {program};
  fuse_args arguments = FUSE_ARGS_INIT(1, words);
  const fuse_lowlevel_ops operations = Requests::Operations();
  server->session_ =
      fuse_session_new(&arguments, &operations, sizeof(operations), server->requests_.get());
  fuse_opt_free_args(&arguments);
  // With this form of the mount point, libfuse adopts the descriptor instead of mounting.
  const std::string mounted = fmt::format("/dev/fd/{}", device.get());
  if (server->session_ == nullptr || fuse_session_mount(server->session_, mounted.c_str()) != 0)
    return Internal("cannot start a FUSE session");
  device.Release();
  const unsigned threads =
      std::clamp(std::thread::hardware_concurrency(), kMinFuseThreads, kMaxFuseThreads);
  for (unsigned i = 0; i < threads; ++i)
    server->threads_.emplace_back([raw = server.get()] { raw->Serve(); });
  return server;
}

FuseServer::~FuseServer() {
  threads_.clear();
  if (session_ == nullptr) return;
  fuse_session_unmount(session_);  // It only frees memory, because libfuse did not mount.
  fuse_session_destroy(session_);
}

void FuseServer::Serve() {
  const MountOptions& options = requests_->options();
  fuse_buf buffer{};
  for (int count; (count = fuse_session_receive_buf(session_, &buffer)) > 0 || count == -EINTR;) {
    if (count < 0) continue;
    ++*options.busy;
    fuse_session_process_buf(session_, &buffer);
    --*options.busy;
    ++*options.progress;
  }
  std::free(buffer.mem);
}

}  // namespace sixfold::postgres
