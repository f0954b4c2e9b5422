#include "core/base/os/program_path.h"

#include <filesystem>

namespace sixfold {

std::string OwnProgramDirectory() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
}

std::string FindSiblingProgram(const std::string& directory, std::string_view name) {
  const std::filesystem::path own = directory, prefix = own.parent_path();
  std::error_code error;
  for (const std::filesystem::path& candidate : {own, prefix / "bin", prefix / "sbin"})
    if (std::filesystem::exists(candidate / name, error)) return candidate / name;
  return own / name;
}

}  // namespace sixfold
