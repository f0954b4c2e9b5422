#include "core/server/monitoring.h"

#include <fmt/format.h>

#include <string>

#include "core/base/version.h"
#include "core/server/instance.h"

namespace sixfold::server {
namespace {

/// Returns the first lines of a query log file, in the format that MySQL uses.
std::string QueryLogBanner(const Instance& instance) {
  return fmt::format("sixfold-compute {}, Version: {}. started with:\nTcp port: 0  Unix socket: {}",
                     instance.id(), kVersion, instance.cluster().MysqlSocket(instance.id()));
}

}  // namespace

Monitoring::Monitoring(const Clock& clock, Instance& instance, const GlobalVariables& globals,
                       const ConnectionRegistry& connections)
    : deadlock_log_(clock, instance, globals, connections),
      query_log_(clock, instance.id(), instance.cluster().LogDir(), QueryLogBanner(instance)),
      audit_log_(clock, instance.id(),
                 fmt::format("{}/{}-audit.log", instance.cluster().LogDir(), instance.id())),
      load_samples_(clock, globals, connections) {}

void Monitoring::ConfigureLogs(const GlobalVariables& globals) {
  query_log_.Configure(globals);
  audit_log_.Configure(globals);
}

}  // namespace sixfold::server
