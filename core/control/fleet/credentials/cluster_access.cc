#include "core/control/fleet/credentials/cluster_access.h"

#include <absl/strings/ascii.h>

#include <set>

#include "core/base/disk/disk_guard.h"
#include "core/base/log.h"
#include "core/control/host/certificates/server_names.h"
#include "core/control/host/supervisor/endpoint_sockets.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kPublishAccessRetryUs = 1'000'000;

std::vector<std::string> TokenAddresses(const ClusterConfig& config,
                                        const EndpointSockets& sockets) {
  std::set<std::string> addresses;
  for (const EndpointConfig& endpoint : config.endpoints) {
    if (!endpoint.listen.unix_path.empty()) continue;
    const std::string actual = sockets.Address(endpoint);
    for (const std::string& name : NamesOfListenHost(config, endpoint.listen.host)) {
      const std::string host = !name.contains(':') ? name : "[" + name + "]";
      addresses.insert(absl::AsciiStrToLower(host) + actual.substr(actual.rfind(':')));
    }
  }
  return {addresses.begin(), addresses.end()};
}

}  // namespace

Status ClusterAccessPublisher::Publish() {
  topology::ClusterAccess access{config_.iam_authentication,
                                 config_.data_api,
                                 keys_file_,
                                 TokenAddresses(config_, sockets_),
                                 config_.local_write_forwarding,
                                 config_.global_write_forwarding,
                                 config_.side_effects};
  if (access == published_) return OkStatus();
  const std::string path = topology::ClusterAccessFile(config_.RunDir());
  const Status written = topology::WriteClusterAccess(path, access);
  if (written.ok()) {
    published_ = std::move(access);
    return OkStatus();
  }
  const char* const state = RemovePath(path).ok() ? "are unavailable" : "keep their old settings";
  published_.reset();
  retry_ = loop_.After(kPublishAccessRetryUs, [this] { Publish().IgnoreError(); });
  Status failure = WithContext(
      written,
      fmt::format("IAM authentication and the Data API of cluster {} {}", config_.id, state));
  log::Error("{}", MessageOf(failure));
  return failure;
}

}  // namespace sixfold::control
