#include "test/sim/files/random_files.h"

#include <array>

namespace sixfold::sim {

using storage::files::FileKind;

storage::files::FileClass ClassifyByLetter(std::string_view path) {
  return {path[0] == 'p'   ? FileKind::kPages
          : path[0] == 'l' ? FileKind::kLog
                           : FileKind::kOrdinary};
}

std::string RandomFileBytes(Random& random, size_t count) {
  std::string bytes(count, '\0');
  const uint64_t values = std::array<uint64_t, 4>{1, 2, 3, 256}[random.Uniform(4)];
  for (char& byte : bytes) byte = static_cast<char>(random.Uniform(values));
  return bytes;
}

std::string RandomFileName(Random& random) {
  const char kind = "plo"[random.Uniform(3)];
  return fmt::format("{}{}", kind, random.Uniform(kFilesOfEachKind));
}

StatusOr<std::string> ReadWholeFile(storage::files::FileSystem& files, storage::files::FileId id) {
  std::string bytes(2 * kMaxSimulatedPages * storage::files::kPageBytes, '?');
  ASSIGN_OR_RETURN(const size_t count, files.Read(id, 0, bytes));
  return bytes.substr(0, count);
}

StatusOr<FileContents> ReadAllFiles(storage::files::FileSystem& files) {
  FileContents found;
  ASSIGN_OR_RETURN(const auto entries, files.List(storage::files::kRootId));
  for (const storage::files::FileInfo& file : entries) {
    ASSIGN_OR_RETURN(found[file.name], ReadWholeFile(files, file.id));
  }
  return found;
}

}  // namespace sixfold::sim
