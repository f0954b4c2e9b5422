#include "core/control/host/peers/host_resources.h"

#include <cstdlib>
#include <fstream>
#include <string>
#include <thread>

namespace sixfold::control {

HostResources MeasureHostResources() {
  HostResources resources{.cpus = std::thread::hardware_concurrency()};
  if (::getloadavg(&resources.load, 1) != 1) resources.load = 0;
  std::ifstream memory("/proc/meminfo");
  std::string name, unit;
  for (uint64_t kib = 0; resources.available_memory_bytes == 0 && memory >> name >> kib >> unit;) {
    if (name == "MemTotal:") resources.memory_bytes = kib << 10;
    if (name == "MemAvailable:") resources.available_memory_bytes = kib << 10;
  }
  return resources;
}

}  // namespace sixfold::control
