#include "core/cluster/config/password_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <string_view>

#include "core/base/unique_fd.h"

namespace sixfold {
namespace {

constexpr std::string_view kLetters =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
constexpr size_t kPasswordLength = 24;

std::string MakePassword(Random& random) {
  std::string password;
  while (password.size() < kPasswordLength) password += kLetters[random.Uniform(kLetters.size())];
  return password;
}

}  // namespace

StatusOr<std::string> ReadPasswordFile(const std::string& path) {
  if (::access(path.c_str(), F_OK) != 0 && errno == ENOENT)
    return NotFound("{} does not exist", path);
  std::ifstream stream(path);
  std::string password;
  if (!stream || !std::getline(stream, password) || password.empty())
    return InvalidArgument("{} cannot be read, or its first line is empty", path);
  return password;
}

StatusOr<std::string> CreatePasswordFile(const std::string& path, Random& random) {
  std::string password = MakePassword(random);
  const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.valid()) return ErrnoStatus(errno, "create " + path);
  const std::string line = password + "\n";
  if (::write(file.get(), line.data(), line.size()) != static_cast<ssize_t>(line.size()) ||
      ::fsync(file.get()) != 0) {
    const int error = errno;
    ::unlink(path.c_str());
    return ErrnoStatus(error, "write " + path);
  }
  return password;
}

}  // namespace sixfold
