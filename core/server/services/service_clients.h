// Holds the instance's client of external services, which follows the applied configuration.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/aws/cloud/aws_client.h"
#include "core/base/mutex.h"
#include "core/cluster/config/cluster_config.h"
#include "core/server/services/applied_configs.h"

namespace sixfold::server {

/// Holds a client together with the settings that restrict its use.
struct ServiceClient {
  std::unique_ptr<cloud::AwsClient> aws;
  /// The backup locations of all clusters in the configuration, which SQL must not reach.
  std::vector<std::string> backup_urls;
};

/// Describes the use of one service since the instance started.
struct ServiceUsage {
  std::string_view name;  // The key of the service in `aws.endpoints`.
  uint64_t calls = 0, failures = 0;
  uint64_t waiting_sessions = 0;
};

/// Provides the clients and counts their use. The class is thread-safe.
class ServiceClients {
 public:
  /// The number of sessions that may wait for one service. Each occupies a thread, and the limit
  /// leaves the WorkerPool enough threads for other sessions even if every service is unresponsive.
  static constexpr uint32_t kMaxWaitingSessions = 512;

  explicit ServiceClients(const ClusterConfig& cluster);

  /// Returns the client for the most recently applied configuration. Its `backup_urls` are current
  /// only if `service` is S3.
  std::shared_ptr<const ServiceClient> Current(cloud::AwsService service = cloud::AwsService::kS3);

  /// Counts a session as waiting until EndWait(). Returns false instead if the limit is reached.
  bool TryBeginWait(cloud::AwsService service);
  void EndWait(cloud::AwsService service);

  /// Returns the usage of each service that SQL statements can call.
  std::vector<ServiceUsage> Usage() const;

 private:
  cloud::AwsCallCounters counters_;
  std::array<std::atomic<uint32_t>, cloud::kAwsServiceCount> waiting_{};
  Mutex mutex_;
  AppliedConfigs configs_ ABSL_GUARDED_BY(mutex_);
  std::shared_ptr<const ServiceClient> current_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
