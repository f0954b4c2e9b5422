#include "core/postgres/counters.h"

#include <unistd.h>

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/os/process_memory.h"
#include "core/base/os/process_usage.h"
#include "core/postgres/postmaster/admin_statements.h"

namespace sixfold::postgres {
namespace {

constexpr uint64_t kCountersTimeoutMs = 1'000;

nlohmann::json StatisticsOf(const Instance& instance) {
  auto session = instance.OpenSession(kCountersTimeoutMs);
  auto statistics = TryParseJsonText(session.ok() ? ReadCounters(*session).value_or("") : "");
  return statistics.is_object() ? statistics : nlohmann::json::object();
}

}  // namespace

std::string DescribeCounters(const Instance& instance, uint64_t uptime_s) {
  nlohmann::json counted = StatisticsOf(instance);
  const auto pid = static_cast<uint64_t>(::getpid());
  uint64_t memory_bytes = counted.value("shared_memory_bytes", uint64_t{0});
  for (const uint64_t each : ProcessTreeOf(pid)) memory_bytes += PrivateMemoryBytes(each);
  counted.update({{"ok", true},
                  {"uptime_s", uptime_s},
                  {"cpu_us", TreeCpuMs(pid) * 1000},
                  {"max_cpus", ::sysconf(_SC_NPROCESSORS_ONLN)},
                  {"read_bytes", DiskBytesReadBy(pid)},
                  {"memory_used_bytes", memory_bytes},
                  {"max_memory_bytes", instance.memory_bytes()}});
  if (const StandbyStatus& standby = instance.standby_status(); !instance.is_writer())
    counted.update({{"standby_serving", standby.is_serving ? 1 : 0},
                    {"standby_restarts", standby.restarts.load()},
                    {"standby_rebases", standby.rebases.load()},
                    {"standby_overlay_bytes", standby.overlay_bytes.load()}});
  return FormatJsonLossy(counted);
}

}  // namespace sixfold::postgres
