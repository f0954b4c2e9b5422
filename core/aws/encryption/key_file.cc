#include "core/aws/encryption/key_file.h"

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <vector>

#include "core/aws/encryption/aead.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/replace_file.h"
#include "core/base/unique_fd.h"

namespace sixfold::encryption {
namespace {

constexpr off_t kMaxKeyFileBytes = 1 << 20;

std::string FileKeyId(std::string_view key) {
  return "file:" + absl::BytesToHexString(DeriveKey(key, "", "sixfold key fingerprint", 8));
}

std::string WrappingKeyOf(std::string_view key) { return DeriveKey(key, "", "sixfold key wrap"); }

StatusOr<std::string> ReadKeyFileText(const std::string& path) {
  const auto unreadable = [&path] {
    return FailedPrecondition(
        "cannot read the key file {}: {}. Put the file in place and make it readable by user {}. "
        "For a new cluster, create it with `sixfoldctl encryption generate-key {}`",
        path, std::strerror(errno), ::geteuid(), path);
  };
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return unreadable();
  if (!S_ISREG(info.st_mode) || info.st_size > kMaxKeyFileBytes)
    return FailedPrecondition("the key file {} is not a regular file of at most 1 MiB", path);
  if ((info.st_mode & (S_IRWXO | S_IWGRP)) != 0)
    return FailedPrecondition("other users have access to the key file {0}. Run: chmod 600 {0}",
                              path);
  std::ifstream stream(path);
  if (!stream) return unreadable();
  return std::string(std::istreambuf_iterator<char>(stream), {});
}

std::string KeyFileEntry(const std::string& key) {
  return fmt::format("# {}\n{}\n", FileKeyId(key), absl::BytesToHexString(key));
}

class FileMasterKey final : public MasterKey {
 public:
  explicit FileMasterKey(std::string path) : path_(std::move(path)) {}

  StatusOr<WrappedKey> Wrap(std::string_view data_key, std::string_view purpose) override {
    ASSIGN_OR_RETURN(const std::vector<std::string> keys, ReadKeyFile(path_));
    return WrappedKey{FileKeyId(keys.front()),
                      absl::Base64Escape(Seal(WrappingKeyOf(keys.front()), data_key, purpose))};
  }

  StatusOr<std::string> Unwrap(const WrappedKey& wrapped, std::string_view purpose) override {
    ASSIGN_OR_RETURN(const std::vector<std::string> keys, ReadKeyFile(path_));
    const auto key = std::ranges::find(keys, wrapped.master_key_id, FileKeyId);
    if (key == keys.end())
      return FailedPrecondition(
          "the key file {} does not contain the master key {}, which protects this data. Use the "
          "right key file, or append that key to this one",
          path_, wrapped.master_key_id);
    std::string sealed;
    if (absl::Base64Unescape(wrapped.ciphertext, &sealed)) {
      if (auto data_key = Unseal(WrappingKeyOf(*key), sealed, purpose); data_key.ok())
        return data_key;
    }
    return FailedPrecondition("the master key {} cannot unwrap the data key, which was altered",
                              wrapped.master_key_id);
  }

 private:
  const std::string path_;
};

Status CreateKeyFile(const std::string& path, const std::string& text) {
  const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.valid() && errno == EEXIST)
    return AlreadyExists("{} already exists. To add a new key to it, specify --add", path);
  if (!file.valid()) return ErrnoStatus(errno, "create " + path);
  if (::write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()) ||
      ::fsync(file.get()) != 0) {
    Status failure = ErrnoStatus(errno, "write " + path);
    ::unlink(path.c_str());
    return failure;
  }
  return SyncDirectory(std::filesystem::path(path).parent_path() / ".");
}

}  // namespace

StatusOr<std::unique_ptr<MasterKey>> OpenKeyFile(const std::string& path) {
  RETURN_IF_ERROR(ReadKeyFile(path).status());
  return std::make_unique<FileMasterKey>(path);
}

StatusOr<std::string> GenerateKey(const std::string& path, bool add) {
  const std::string key = RandomBytes(kKeyBytes);
  const std::string entry = KeyFileEntry(key);
  if (add) {
    RETURN_IF_ERROR(ReadKeyFile(path).status());
    ASSIGN_OR_RETURN(const std::string text, ReadKeyFileText(path));
    RETURN_IF_ERROR(ReplaceFileIf(path, text, entry + text));
  } else {
    RETURN_IF_ERROR(CreateKeyFile(path, entry));
  }
  return FileKeyId(key);
}

StatusOr<std::vector<std::string>> ReadKeyFile(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string text, ReadKeyFileText(path));
  std::vector<std::string> keys;
  std::istringstream lines(text);
  int number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    absl::StripAsciiWhitespace(&line);
    if (line.empty() || line.starts_with('#')) continue;
    if (line.size() != 2 * kKeyBytes || !std::ranges::all_of(line, absl::ascii_isxdigit))
      return FailedPrecondition("line {} of the key file {} is not a key of {} hexadecimal digits",
                                number, path, 2 * kKeyBytes);
    keys.push_back(absl::HexStringToBytes(line));
  }
  if (keys.empty()) return FailedPrecondition("the key file {} contains no key", path);
  return keys;
}

Status MergeIntoKeyFile(const std::string& path, std::vector<std::string> keys) {
  if (keys.empty() ||
      std::ranges::any_of(keys, [](const auto& key) { return key.size() != kKeyBytes; }))
    return InvalidArgument("the keys for {} are malformed", path);
  std::string text;
  ASSIGN_OR_RETURN(const bool exists, PathExists(path));
  if (exists) {
    ASSIGN_OR_RETURN(text, ReadKeyFileText(path));
    ASSIGN_OR_RETURN(const std::vector<std::string> own, ReadKeyFile(path));
    if (!std::ranges::contains(keys, own.front()) && std::ranges::contains(own, keys.front()))
      return FailedPrecondition(
          "{} has a newer key; run the rotation on the host where you added that key", path);
    for (const std::string& key : own)
      if (!std::ranges::contains(keys, key)) keys.push_back(key);
    if (keys.front() == own.front() && std::ranges::is_permutation(keys, own)) return OkStatus();
  }
  std::string merged;
  for (const std::string& key : keys) merged += KeyFileEntry(key);
  return exists ? ReplaceFileIf(path, text, merged) : CreateKeyFile(path, merged);
}

}  // namespace sixfold::encryption
