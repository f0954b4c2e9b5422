// Reads and creates key files, which hold master keys (docs/internals/formats/encryption-keys.md).
//
// Each line is a key of 64 hexadecimal digits, a comment that starts with "#", or empty. The first
// key wraps, and all keys unwrap. The file is read again for each call.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/aws/encryption/master_key.h"

namespace sixfold::encryption {

/// Returns the master key in a key file. Fails with FailedPrecondition if the file is missing or
/// malformed, or if users outside its owner and group have access to it.
StatusOr<std::unique_ptr<MasterKey>> OpenKeyFile(const std::string& path);

/// Creates a key file with a new key, durably and with mode 0600. If `add` is true, it puts the new
/// key first in an existing file instead. Returns the key's ID. Never removes a key.
StatusOr<std::string> GenerateKey(const std::string& path, bool add);

/// Returns the keys in a key file, of which there is at least one. Fails like OpenKeyFile().
StatusOr<std::vector<std::string>> ReadKeyFile(const std::string& path);

/// Makes a key file contain `keys`, durably and with the same first key. Creates a missing file,
/// and does not write one that needs no change. Never removes a key.
Status MergeIntoKeyFile(const std::string& path, std::vector<std::string> keys);

}  // namespace sixfold::encryption
