#include "core/control/cluster/encryption/memory_exposure.h"

#include <sys/resource.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/disk/fscrypt.h"

namespace sixfold::control {

void DisableCoreDumps() {
  const rlimit none{0, 0};
  (void)::setrlimit(RLIMIT_CORE, &none);
  // The limit does not bind a program that receives dumps through a pipe, so omit all memory too.
  std::ofstream("/proc/self/coredump_filter") << "0";
}

std::vector<std::string> UnencryptedSwapAreas() {
  std::vector<std::string> areas;
  std::ifstream swaps("/proc/swaps");
  std::string line;
  std::getline(swaps, line);  // The headings.
  while (std::getline(swaps, line)) {
    std::string path, type;
    std::istringstream(line) >> path >> type;
    const std::string name = std::filesystem::path(path).filename();
    const bool is_safe = type == "file" ? fscrypt::IsOnDmCrypt(path)
                                        : name.starts_with("zram") ||
                                              fscrypt::IsDmCryptDevice("/sys/class/block/" + name);
    if (!is_safe) areas.push_back(path);
  }
  return areas;
}

}  // namespace sixfold::control
