#include "core/postgres/sandbox/sandbox_root.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "core/postgres/sandbox/sandbox_layout.h"

namespace sixfold::postgres {
namespace {

namespace fs = std::filesystem;

/// /usr/local is left out, because it may hold the configuration or the data of a cluster.
constexpr const char* kSharedPaths[] = {"/usr/bin",
                                        "/usr/lib",
                                        "/usr/lib64",
                                        "/usr/libexec",
                                        "/usr/share",
                                        "/bin",
                                        "/lib",
                                        "/lib64",
                                        "/etc/hosts",
                                        "/etc/localtime",
                                        "/etc/resolv.conf",
                                        "/etc/ld.so.cache",
                                        "/etc/alternatives",
                                        "/etc/ssl/certs",
                                        "/etc/ssl/openssl.cnf"};
constexpr const char* kSharedDevices[] = {"/dev/null", "/dev/zero", "/dev/random", "/dev/urandom"};

/// Assembles the new root at a mount point of the host. The arguments are paths in the sandbox.
class RootBuilder {
 public:
  explicit RootBuilder(std::string root) : root_(std::move(root)) {}

  Status Mount(const char* type, const std::string& path, const std::string& options) const {
    RETURN_IF_ERROR(CreateDirectories(path));
    if (::mount("sixfold", (root_ + path).c_str(), type, MS_NOSUID | MS_NODEV, options.c_str()) ==
        0)
      return OkStatus();
    return ErrnoStatus(errno, fmt::format("mount {} on {}", type, path.empty() ? "/" : path));
  }

  /// Shows a file or directory of the host, if it exists. Nothing in it can be changed.
  Status Share(const std::string& source, const std::string& path) const {
    std::error_code error;
    if (!fs::exists(source, error)) return OkStatus();
    RETURN_IF_ERROR(fs::is_directory(source, error) ? CreateDirectories(path) : Write(path, ""));
    if (::mount(source.c_str(), (root_ + path).c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0)
      return ErrnoStatus(errno, "mount " + source);
    return MakeReadOnly(path, AT_RECURSIVE);
  }

  Status Write(const std::string& path, std::string_view bytes) const {
    RETURN_IF_ERROR(CreateDirectories(fs::path(path).parent_path()));
    const UniqueFd file(::open((root_ + path).c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
    if (::write(file.get(), bytes.data(), bytes.size()) == std::ssize(bytes)) return OkStatus();
    return ErrnoStatus(errno, "write " + path);
  }

  /// Makes the new root that of this process, and detaches the old one; see pivot_root(2).
  Status Enter() const {
    if (::symlink("/run", (root_ + "/var/run").c_str()) != 0) return ErrnoStatus(errno, "symlink");
    RETURN_IF_ERROR(MakeReadOnly("", 0));
    if (::chdir(root_.c_str()) != 0 || ::syscall(SYS_pivot_root, ".", ".") != 0 ||
        ::umount2(".", MNT_DETACH) != 0 || ::chdir("/") != 0)
      return ErrnoStatus(errno, "pivot_root");
    return OkStatus();
  }

  Status CreateDirectories(const std::string& path) const {
    std::error_code error;
    fs::create_directories(root_ + path, error);
    return error ? ErrnoStatus(error.value(), "create " + path) : OkStatus();
  }

 private:
  Status MakeReadOnly(const std::string& path, unsigned flags) const {
    mount_attr change{.attr_set = MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOSUID};
    if (::mount_setattr(AT_FDCWD, (root_ + path).c_str(), flags, &change, sizeof(change)) == 0)
      return OkStatus();
    return ErrnoStatus(errno, "mount_setattr " + path);
  }

  const std::string root_;
};

StatusOr<UniqueFd> OpenFuseDevice() {
  UniqueFd device(::open("/dev/fuse", O_RDWR | O_CLOEXEC));
  if (device.valid()) return device;
  return FailedPrecondition(
      "cannot open /dev/fuse: {}. Load the module with `modprobe fuse`, and give the device the "
      "mode 0666. A container needs the option `--device /dev/fuse`",
      std::strerror(errno));
}

Status AddSystemFiles(const RootBuilder& root, const Account& account) {
  for (const char* path : kSharedPaths) RETURN_IF_ERROR(root.Share(path, path));
  for (const char* path : kSharedDevices) RETURN_IF_ERROR(root.Share(path, path));
  RETURN_IF_ERROR(root.Write(
      "/etc/passwd", fmt::format("postgres:x:{}:{}::/tmp:/bin/sh\n", account.user, account.group)));
  RETURN_IF_ERROR(root.Write("/etc/group", fmt::format("postgres:x:{}:\n", account.group)));
  RETURN_IF_ERROR(
      root.Write("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n"));
  RETURN_IF_ERROR(root.Mount("tmpfs", "/dev/shm", "mode=1777"));
  RETURN_IF_ERROR(root.Mount("tmpfs", "/tmp", "mode=1777,size=256m"));
  for (const char* path : {kChannelSocketDirectory, kLocalSocketDirectory})
    RETURN_IF_ERROR(root.Mount("tmpfs", path, "mode=1777,size=1m"));
  return root.CreateDirectories("/var");
}

Status BuildRoot(const std::string& directory, const Account& account, int fuse_device,
                 std::string_view handoff_library) {
  if (::mount(nullptr, "/", nullptr, MS_PRIVATE | MS_REC, nullptr) != 0)
    return ErrnoStatus(errno, "make the mounts private");
  const RootBuilder root(directory + kRootSubdirectory);
  RETURN_IF_ERROR(root.Mount("tmpfs", "", "mode=0755"));
  RETURN_IF_ERROR(AddSystemFiles(root, account));
  RETURN_IF_ERROR(root.Write(kHandoffLibraryPath, handoff_library));
  RETURN_IF_ERROR(root.Share(directory + kConfigSubdirectory, kConfigDirectory));
  RETURN_IF_ERROR(root.Mount("fuse", kDataDirectory,
                             fmt::format("fd={},rootmode=40000,user_id={},group_id={}", fuse_device,
                                         account.user, account.group)));
  return root.Enter();
}

}  // namespace

StatusOr<UniqueFd> EnterSandboxRoot(const std::string& directory, const Account& account,
                                    std::string_view handoff_library) {
  ASSIGN_OR_RETURN(UniqueFd device, OpenFuseDevice());
  ::umask(022);
  const Status built = BuildRoot(directory, account, device.get(), handoff_library);
  if (built.ok()) return device;
  return FailedPrecondition(
      "cannot mount the files of PostgreSQL: {}. This needs Linux 5.12 or later, and a service or "
      "container that permits the system calls for mounts",
      MessageOf(built));
}

}  // namespace sixfold::postgres
