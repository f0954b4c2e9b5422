#include "core/aws/encryption/stored_key.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <sstream>

#include "core/base/checksum.h"
#include "core/base/unique_fd.h"

namespace sixfold::encryption {
namespace {

constexpr std::string_view kStoredKeyMagic = "sixfold-wrapped-key";
constexpr int kStoredKeyVersion = 1;
constexpr size_t kMaxStoredKeyBytes = 128 << 10;
constexpr size_t kChecksumLineBytes = 17;

std::string WithChecksumLine(std::string_view body) {
  return fmt::format("{}{:016x}\n", body, Checksum64(body));
}

}  // namespace

std::string StoredKey::Encode() const {
  return WithChecksumLine(fmt::format("{} {}\n{}\n{}\n{}\n{}\n{}\n", kStoredKeyMagic,
                                      kStoredKeyVersion, generation, key_id, wrapped_us,
                                      wrapped.master_key_id, wrapped.ciphertext));
}

StatusOr<StoredKey> StoredKey::Decode(std::string_view text) {
  if (text.size() < kChecksumLineBytes ||
      WithChecksumLine(text.substr(0, text.size() - kChecksumLineBytes)) != text)
    return Corrupt("the checksum of the wrapped key is wrong");
  std::istringstream lines{std::string(text)};
  std::string magic;
  int version = 0;
  lines >> magic >> version;
  if (magic == kStoredKeyMagic && version > kStoredKeyVersion)
    return FailedPrecondition("the wrapped key has version {}; install a newer release", version);
  StoredKey key;
  lines >> key.generation >> key.key_id >> key.wrapped_us >> std::ws;
  std::getline(lines, key.wrapped.master_key_id);
  std::getline(lines, key.wrapped.ciphertext);
  if (!lines || key.Encode() != text) return Corrupt("the wrapped key is malformed");
  return key;
}

StatusOr<StoredKey> StoredKey::Load(const std::string& path) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return ErrnoStatus(errno, "open " + path);
  std::string text(kMaxStoredKeyBytes, '\0');
  const ssize_t size = ::read(file.get(), text.data(), text.size());
  if (size < 0) return ErrnoStatus(errno, "read " + path);
  text.resize(static_cast<size_t>(size));
  auto key = Decode(text);
  if (!key.ok()) return WithContext(key.status(), path);
  return key;
}

}  // namespace sixfold::encryption
