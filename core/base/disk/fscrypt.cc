#include "core/base/disk/fscrypt.h"

#include <fcntl.h>
#include <linux/fscrypt.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <cerrno>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/check.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/base/unique_fd.h"

namespace sixfold::fscrypt {
namespace {

using KeyIdentifier = __u8[FSCRYPT_KEY_IDENTIFIER_SIZE];

/// Returns 0 or an error number.
int Control(const std::string& directory, unsigned long request, void* argument) {
  const UniqueFd opened(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return opened.valid() && ::ioctl(opened.get(), request, argument) == 0 ? 0 : errno;
}

bool IsUnsupported(int error) { return error == ENOTTY || error == EOPNOTSUPP; }

void ParseKeyId(std::string_view key_id, KeyIdentifier& identifier) {
  for (size_t i = 0; i < sizeof(identifier) && 2 * i + 2 <= key_id.size(); ++i)
    std::from_chars(key_id.data() + 2 * i, key_id.data() + 2 * i + 2, identifier[i], 16);
}

fscrypt_key_specifier SpecifierOf(std::string_view key_id) {
  fscrypt_key_specifier specifier{};
  specifier.type = FSCRYPT_KEY_SPEC_TYPE_IDENTIFIER;
  ParseKeyId(key_id, specifier.u.identifier);
  return specifier;
}

int GetPolicy(const std::string& directory, fscrypt_get_policy_ex_arg* policy) {
  policy->policy_size = sizeof(policy->policy);
  return Control(directory, FS_IOC_GET_ENCRYPTION_POLICY_EX, policy);
}

/// Returns "major:minor" of the device that holds `path`, or an empty string.
std::string DeviceNumberOf(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return "";
  return fmt::format("{}:{}", major(info.st_dev), minor(info.st_dev));
}

Status CannotBeEncrypted(const std::string& directory) {
  std::string type = "unknown", device = "DEVICE";
  const std::string wanted = DeviceNumberOf(directory);
  std::ifstream mounts("/proc/self/mountinfo");
  for (std::string line; std::getline(mounts, line);) {
    std::string id, parent, number;
    std::istringstream(line) >> id >> parent >> number;
    if (const size_t dash = line.find(" - "); number == wanted && dash != line.npos)
      std::istringstream(line.substr(dash + 3)) >> type >> device;
  }
  const std::string remedy =
      type == "ext4"
          ? "Enable encryption as root, which keeps the existing files:\n  tune2fs -O encrypt " +
                device
          : "As root, prepare an empty disk, which erases it, and mount it there:\n"
            "  mkfs.ext4 -O encrypt DEVICE\n"
            "Or use dm-crypt, with any file system:\n"
            "  cryptsetup luksFormat DEVICE && cryptsetup open DEVICE NAME";
  return FailedPrecondition(
      "{} cannot be encrypted: its file system ({}) has no support for fscrypt enabled, and is not "
      "on dm-crypt. {}",
      directory, type, remedy);
}

Status Locked(const std::string& directory) {
  return MakeStatus(StatusCode::kPermissionDenied,
                    "{} is locked, because the kernel does not have its encryption key. Its data "
                    "is intact. A running sixfoldd adds the key within seconds",
                    directory);
}

Status SetPolicy(const std::string& directory, std::string_view key_id) {
  RETURN_IF_ERROR(CheckSupported(directory));
  if (!HasKey(directory, key_id)) return Locked(directory);
  fscrypt_policy_v2 policy{};
  policy.version = FSCRYPT_POLICY_V2;
  policy.contents_encryption_mode = FSCRYPT_MODE_AES_256_XTS;
  policy.filenames_encryption_mode = FSCRYPT_MODE_AES_256_CTS;
  policy.flags = FSCRYPT_POLICY_FLAGS_PAD_32;
  ParseKeyId(key_id, policy.master_key_identifier);
  const int error = Control(directory, FS_IOC_SET_ENCRYPTION_POLICY, &policy);
  if (error == ENOTEMPTY)
    return FailedPrecondition(
        "{} belongs to an encrypted cluster, but holds unencrypted files. Move it away", directory);
  if (error != 0) return ErrnoStatus(error, "encrypt directory " + directory);
  return SyncDirectory(directory);
}

bool IsDmCryptStack(const std::filesystem::path& device, int levels) {
  std::string uuid;
  std::ifstream(device / "dm/uuid") >> uuid;
  // CRYPT-VERITY and CRYPT-INTEGRITY devices do not encrypt.
  if (uuid.starts_with("CRYPT-LUKS") || uuid.starts_with("CRYPT-PLAIN")) return true;
  bool any = false;
  std::error_code error;
  for (std::filesystem::directory_iterator below(device / "slaves", error), end;
       !error && below != end; below.increment(error)) {
    if (levels == 0 || !IsDmCryptStack(below->path(), levels - 1)) return false;
    any = true;
  }
  return any && !error;
}

}  // namespace

StatusOr<std::optional<std::string>> KeyIdOf(const std::string& directory) {
  fscrypt_get_policy_ex_arg found{};
  const int error = GetPolicy(directory, &found);
  if (error == ENODATA || IsUnsupported(error)) return std::optional<std::string>();
  if (error != 0) return ErrnoStatus(error, "read the encryption policy of " + directory);
  if (found.policy.version != FSCRYPT_POLICY_V2)
    return FailedPrecondition("{} has an fscrypt policy that Sixfold did not set", directory);
  std::string key_id;
  for (const unsigned byte : found.policy.v2.master_key_identifier)
    key_id += fmt::format("{:02x}", byte);
  return std::optional(key_id);
}

bool HasKey(const std::string& directory, std::string_view key_id) {
  fscrypt_get_key_status_arg key{};
  key.key_spec = SpecifierOf(key_id);
  return Control(directory, FS_IOC_GET_ENCRYPTION_KEY_STATUS, &key) == 0 &&
         key.status == FSCRYPT_KEY_STATUS_PRESENT;
}

bool IsLocked(const std::string& directory) {
  const auto key_id = KeyIdOf(directory);
  return key_id.ok() && key_id->has_value() && !HasKey(directory, **key_id);
}

Status MissingFileError(const std::string& path) {
  for (auto above = std::filesystem::path(path).parent_path(); above.has_relative_path();
       above = above.parent_path()) {
    if (IsLocked(above)) return Unavailable("{}", MessageOf(Locked(above)));
  }
  // The key may have been added again since the caller looked for the file.
  if (PathExists(path).value_or(false)) return Unavailable("{} was briefly inaccessible", path);
  return Corrupt("{} is missing", path);
}

Status AddKey(const std::string& directory, std::string_view key) {
  CHECK_EQ(key.size(), kKeyBytes);
  fscrypt_add_key_arg header{};
  header.key_spec.type = FSCRYPT_KEY_SPEC_TYPE_IDENTIFIER;
  header.raw_size = kKeyBytes;
  alignas(fscrypt_add_key_arg) char argument[sizeof(header) + kKeyBytes];
  std::memcpy(argument, &header, sizeof(header));
  std::memcpy(argument + sizeof(header), key.data(), kKeyBytes);
  const int error = Control(directory, FS_IOC_ADD_ENCRYPTION_KEY, argument);
  ::explicit_bzero(argument, sizeof(argument));
  if (IsUnsupported(error)) return CannotBeEncrypted(directory);
  if (error != 0) return ErrnoStatus(error, "add the encryption key for " + directory);
  return OkStatus();
}

Status RemoveKey(const std::string& directory, std::string_view key_id) {
  fscrypt_remove_key_arg key{};
  key.key_spec = SpecifierOf(key_id);
  const int error = Control(directory, FS_IOC_REMOVE_ENCRYPTION_KEY, &key);
  if (IsUnsupported(error) || (error == ENOKEY && !HasKey(directory, key_id))) return OkStatus();
  if (error != 0 && error != ENOKEY)
    return ErrnoStatus(error, "remove the encryption key for " + directory);
  if (error == 0 && key.removal_status_flags == 0) return OkStatus();
  return Unavailable(
      "some files on the file system of {} remain readable, because they are open or another user "
      "has added the key",
      directory);
}

bool IsDmCryptDevice(const std::string& sysfs_directory) {
  constexpr int kMaxLevels = 8;
  return IsDmCryptStack(sysfs_directory, kMaxLevels);
}

bool IsOnDmCrypt(const std::string& path) {
  return IsDmCryptDevice("/sys/dev/block/" + DeviceNumberOf(path));
}

Status CheckSupported(const std::string& directory) {
  fscrypt_get_policy_ex_arg found{};
  const int error = GetPolicy(directory, &found);
  if (error == 0 || error == ENODATA || IsOnDmCrypt(directory)) return OkStatus();
  if (IsUnsupported(error)) return CannotBeEncrypted(directory);
  return ErrnoStatus(error, "read the encryption policy of " + directory);
}

Status ProtectIfExists(const std::string& directory, std::string_view key_id) {
  if (key_id.empty()) return OkStatus();
  const auto found = KeyIdOf(directory);
  if (!found.ok()) return absl::IsNotFound(found.status()) ? OkStatus() : found.status();
  if (!found->has_value())
    return IsOnDmCrypt(directory) ? OkStatus() : SetPolicy(directory, key_id);
  if (**found != key_id)
    return FailedPrecondition(
        "{} is encrypted with the data key {}, but this cluster has the data key {}. Mount the "
        "right disk, or move the directory away",
        directory, **found, key_id);
  return HasKey(directory, key_id) ? OkStatus() : Locked(directory);
}

Status CreateProtected(const std::string& directory, std::string_view key_id) {
  if (key_id.empty()) return OkStatus();
  ASSIGN_OR_RETURN(const bool exists, PathExists(directory));
  if (exists) return ProtectIfExists(directory, key_id);
  // The directory is created only if it can be encrypted, because its presence has a meaning.
  const std::string parent = std::filesystem::path(directory).parent_path();
  RETURN_IF_ERROR(CheckSupported(parent));
  if (!IsOnDmCrypt(parent) && !HasKey(parent, key_id)) return Locked(directory);
  RETURN_IF_ERROR(CreatePrivateDirectories(directory));
  RETURN_IF_ERROR(ProtectIfExists(directory, key_id));
  return SyncDirectory(parent);
}

}  // namespace sixfold::fscrypt
