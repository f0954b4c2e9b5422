#include "core/base/os/program_path.h"

namespace sixfold {

std::filesystem::path OwnProgramDirectory() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
}

std::string FindSiblingProgram(const std::filesystem::path& directory, std::string_view name) {
  const std::filesystem::path prefix = directory.parent_path();
  std::error_code error;
  for (const std::filesystem::path& candidate : {directory, prefix / "bin", prefix / "sbin"})
    if (std::filesystem::exists(candidate / name, error)) return candidate / name;
  return directory / name;
}

}  // namespace sixfold
