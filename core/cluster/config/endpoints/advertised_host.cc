#include "core/cluster/config/endpoints/advertised_host.h"

#include <unistd.h>

#include <climits>
#include <cstdlib>

namespace sixfold {

std::string AdvertisedHost(const ClusterConfig& config) {
  const char* const advertised = std::getenv("SIXFOLD_ADVERTISED_HOST");
  if (advertised != nullptr && *advertised != '\0') return advertised;
  if (const HostConfig* const self = config.FindHost(config.this_host)) return self->address;
  char name[HOST_NAME_MAX + 1] = {};
  ::gethostname(name, HOST_NAME_MAX);
  return name;
}

}  // namespace sixfold
