#include "core/cluster/config/endpoints/client_address.h"

namespace sixfold {

ClientAddress ClientAddress::Of(const std::string& address) {
  if (address.starts_with("unix:")) {
    const std::string path = address.substr(5);
    return {path, path.substr(0, path.rfind('/')), path.substr(path.rfind('.') + 1)};
  }
  const size_t colon = address.rfind(':');
  std::string host = address.substr(0, colon);
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  if (host == "0.0.0.0" || host == "*") host = "127.0.0.1";
  if (host == "::") host = "::1";
  return {"", host, address.substr(colon + 1)};
}

}  // namespace sixfold
