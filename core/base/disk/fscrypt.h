// Encrypts directories with the kernel's fscrypt (version 2 policies, AES-256-XTS). The kernel
// encrypts the contents and names of all files below such a directory. No call needs privileges.
//
// 1. A key belongs to a mounted file system, and is named by its ID of 32 hexadecimal digits.
// 2. A directory whose key is absent is locked. Its files then seem not to exist (ENOENT), so the
//    directory must be checked before anything is concluded from a missing file.
// 3. Only an empty directory can be encrypted. Links and renames cannot cross keys.
// 4. A file system on dm-crypt needs no policy.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::fscrypt {

inline constexpr size_t kKeyBytes = 64;

/// Returns the ID of a directory's key, or nothing if it is not encrypted by fscrypt.
StatusOr<std::optional<std::string>> KeyIdOf(const std::string& directory);
/// Returns true if the file system of `directory` has the key.
bool HasKey(const std::string& directory, std::string_view key_id);
/// Returns true if the directory is encrypted and its key is absent.
bool IsLocked(const std::string& directory);
/// Returns the error for a required file that was not found: Unavailable if a missing key has
/// hidden it, and otherwise DataLoss.
Status MissingFileError(const std::string& path);

/// Gives a key of kKeyBytes to the file system of `directory`, on behalf of this user.
Status AddKey(const std::string& directory, std::string_view key);
/// Removes this user's key from the file system of `directory`. An absent key is not an error.
/// Returns Unavailable if files remain readable because they are open or another user has the key.
Status RemoveKey(const std::string& directory, std::string_view key_id);

/// Returns true if a block device, given by its directory in sysfs, is a dm-crypt device or is
/// built only from such devices.
bool IsDmCryptDevice(const std::string& sysfs_directory);
bool IsOnDmCrypt(const std::string& path);
/// Returns FailedPrecondition, with the commands that prepare the file system, unless the file
/// system of the existing `directory` supports fscrypt or is on dm-crypt.
Status CheckSupported(const std::string& directory);

/// Returns OK if `directory` is missing or protected, and encrypts it if it is empty. Fails with
/// PermissionDenied if the key is absent, and with FailedPrecondition if the directory has another
/// key, holds unencrypted files or cannot be encrypted. Does nothing if `key_id` is empty.
Status ProtectIfExists(const std::string& directory, std::string_view key_id);
/// Works like ProtectIfExists(), but creates a missing directory durably. Its parent must exist.
Status CreateProtected(const std::string& directory, std::string_view key_id);

}  // namespace sixfold::fscrypt
