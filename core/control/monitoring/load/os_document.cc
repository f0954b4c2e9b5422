#include "core/control/monitoring/load/os_document.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/control/monitoring/load/os_sample.h"

namespace sixfold::control {

using OrderedJson = nlohmann::ordered_json;

namespace {

constexpr uint64_t kSectorBytes = 512;  // The kernel's unit, regardless of the disk's sector size.

/// Returns the increase of a counter, or 0 if it decreased. Some kernel counters occasionally do,
/// in particular the I/O wait time.
double CounterIncrease(uint64_t before, uint64_t now) {
  return now > before ? static_cast<double>(now - before) : 0;
}

double Hundredths(double value) { return std::round(value * 100) / 100; }

double Percent(double part, double whole) {
  return whole <= 0 ? 0 : Hundredths(100 * part / whole);
}

constexpr std::pair<const char*, uint64_t CpuTicks::*> kCpuKinds[] = {
    {"guest", &CpuTicks::guest}, {"idle", &CpuTicks::idle},   {"irq", &CpuTicks::irq},
    {"nice", &CpuTicks::nice},   {"steal", &CpuTicks::steal}, {"system", &CpuTicks::system},
    {"user", &CpuTicks::user},   {"wait", &CpuTicks::wait}};

double ElapsedTicks(const CpuTicks& before, const CpuTicks& now) {
  double all = 0;
  for (const auto& [name, ticks] : kCpuKinds) all += CounterIncrease(before.*ticks, now.*ticks);
  return all;
}

OrderedJson CpuJson(const CpuTicks& before, const CpuTicks& now) {
  OrderedJson json{{"total", UsedCpuPercent(before, now)}};
  for (const auto& [name, ticks] : kCpuKinds)
    json[name] = Percent(CounterIncrease(before.*ticks, now.*ticks), ElapsedTicks(before, now));
  return json;
}

uint64_t MemoryOf(const OsSample& sample, std::string_view name) {
  const auto found = sample.memory.find(name);
  return found == sample.memory.end() ? 0 : found->second;
}

/// Returns the memory metrics. Sizes are in KiB, and huge pages are counts.
OrderedJson MemoryJson(const OsSample& sample) {
  constexpr std::pair<const char*, const char*> kNames[] = {{"active", "Active"},
                                                            {"buffers", "Buffers"},
                                                            {"cached", "Cached"},
                                                            {"dirty", "Dirty"},
                                                            {"free", "MemFree"},
                                                            {"hugePagesFree", "HugePages_Free"},
                                                            {"hugePagesRsvd", "HugePages_Rsvd"},
                                                            {"hugePagesSize", "Hugepagesize"},
                                                            {"hugePagesSurp", "HugePages_Surp"},
                                                            {"hugePagesTotal", "HugePages_Total"},
                                                            {"inactive", "Inactive"},
                                                            {"mapped", "Mapped"},
                                                            {"pageTables", "PageTables"},
                                                            {"slab", "Slab"},
                                                            {"total", "MemTotal"},
                                                            {"writeback", "Writeback"}};
  OrderedJson json = OrderedJson::object();
  for (const auto& [name, kernel_name] : kNames) json[name] = MemoryOf(sample, kernel_name);
  return json;
}

OrderedJson SwapJson(const OsSample& before, const OsSample& now) {
  const double page_kb = static_cast<double>(::sysconf(_SC_PAGESIZE)) / 1024;
  return {{"cached", MemoryOf(now, "SwapCached")},
          {"free", MemoryOf(now, "SwapFree")},
          {"in", page_kb * CounterIncrease(before.pages_swapped_in, now.pages_swapped_in)},
          {"out", page_kb * CounterIncrease(before.pages_swapped_out, now.pages_swapped_out)},
          {"total", MemoryOf(now, "SwapTotal")}};
}

/// Returns the thread counts. Every thread that is neither running nor blocked on I/O counts as
/// sleeping, because inspecting each one would cost more than the rest of the sample.
OrderedJson TasksJson(const OsSample& sample) {
  const uint64_t awake = sample.running + sample.blocked;
  return {{"blocked", sample.blocked},
          {"running", sample.running},
          {"sleeping", sample.tasks - std::min(sample.tasks, awake)},
          {"total", sample.tasks}};
}

/// Returns the difference of two 32-bit millisecond counters, allowing for wraparound.
double MillisBetween(uint64_t before, uint64_t now) { return static_cast<uint32_t>(now - before); }

bool IsSameDisk(const DiskCounters& before, const DiskCounters& now) {
  return now.reads >= before.reads && now.writes >= before.writes &&
         now.sectors_read >= before.sectors_read && now.sectors_written >= before.sectors_written;
}

OrderedJson DiskJson(const std::string& name, const DiskCounters& before, const DiskCounters& now,
                     double seconds) {
  const double reads = CounterIncrease(before.reads, now.reads),
               writes = CounterIncrease(before.writes, now.writes);
  const double requests = reads + writes;
  const double read_kb =
      CounterIncrease(before.sectors_read, now.sectors_read) * kSectorBytes / 1024;
  const double written_kb =
      CounterIncrease(before.sectors_written, now.sectors_written) * kSectorBytes / 1024;
  const double served_ms =
      MillisBetween(before.read_ms, now.read_ms) + MillisBetween(before.write_ms, now.write_ms);
  const auto each = [requests](double sum) {
    return requests == 0 ? 0 : Hundredths(sum / requests);
  };
  const auto per_second = [seconds](double count) { return Hundredths(count / seconds); };
  const double busy_s = MillisBetween(before.busy_ms, now.busy_ms) / 1000;
  return {{"avgQueueLen", per_second(MillisBetween(before.queued_ms, now.queued_ms) / 1000)},
          {"avgReqSz", each(read_kb + written_kb)},
          {"await", each(served_ms)},
          {"device", name},
          {"readIOsPS", per_second(reads)},
          {"readKb", read_kb},
          {"readKbPS", per_second(read_kb)},
          {"rrqmPS", per_second(CounterIncrease(before.reads_merged, now.reads_merged))},
          {"tps", per_second(requests)},
          {"util", std::min(100.0, Percent(busy_s, seconds))},
          {"writeIOsPS", per_second(writes)},
          {"writeKb", written_kb},
          {"writeKbPS", per_second(written_kb)},
          {"wrqmPS", per_second(CounterIncrease(before.writes_merged, now.writes_merged))}};
}

/// Returns the metrics of the disks that have ever been used.
OrderedJson DisksJson(const OsSample& before, const OsSample& now, double seconds) {
  OrderedJson disks = OrderedJson::array();
  for (const auto& [name, counters] : now.disks) {
    const auto then = before.disks.find(name);
    if (then == before.disks.end() || !IsSameDisk(then->second, counters)) continue;
    if (counters.reads + counters.writes != 0)
      disks.push_back(DiskJson(name, then->second, counters, seconds));
  }
  return disks;
}

OrderedJson NetworkJson(const OsSample& before, const OsSample& now, double seconds) {
  OrderedJson interfaces = OrderedJson::array();
  for (const auto& [name, counters] : now.interfaces) {
    const auto then = before.interfaces.find(name);
    if (then == before.interfaces.end() || counters.bytes_received + counters.bytes_sent == 0)
      continue;
    const auto& [received, sent] = then->second;
    if (counters.bytes_received < received || counters.bytes_sent < sent) continue;
    interfaces.push_back(OrderedJson{
        {"interface", name},
        {"rx", Hundredths(CounterIncrease(received, counters.bytes_received) / seconds)},
        {"tx", Hundredths(CounterIncrease(sent, counters.bytes_sent) / seconds)}});
  }
  return interfaces;
}

OrderedJson FileSystemsJson(const OsSample& sample) {
  OrderedJson file_systems = OrderedJson::array();
  for (const FileSystemUsage& file_system : sample.file_systems)
    file_systems.push_back(
        OrderedJson{{"maxFiles", file_system.files_max},
                    {"mountPoint", file_system.path},
                    {"name", file_system.name},
                    {"total", file_system.total_bytes / 1024},
                    {"used", file_system.used_bytes / 1024},
                    {"usedFilePercent", Percent(static_cast<double>(file_system.files_used),
                                                static_cast<double>(file_system.files_max))},
                    {"usedFiles", file_system.files_used},
                    {"usedPercent", Percent(static_cast<double>(file_system.used_bytes),
                                            static_cast<double>(file_system.total_bytes))}});
  return file_systems;
}

OrderedJson ProcessesJson(const OsSample& before, const OsSample& now, double seconds) {
  const double all_kb = static_cast<double>(MemoryOf(now, "MemTotal"));
  OrderedJson processes = OrderedJson::array();
  for (const NamedProcess& process : now.processes) {
    const auto then = std::find_if(before.processes.begin(), before.processes.end(),
                                   [&](const auto& other) { return other.pid == process.pid; });
    if (then == before.processes.end()) continue;
    const double cpu_s = CounterIncrease(then->usage.cpu_ms, process.usage.cpu_ms) / 1000;
    const uint64_t resident_kb = process.usage.resident_bytes / 1024;
    processes.push_back(
        OrderedJson{{"cpuUsedPc", Percent(cpu_s, seconds)},
                    {"id", process.pid},
                    {"memoryUsedPc", Percent(static_cast<double>(resident_kb), all_kb)},
                    {"name", process.name},
                    {"parentID", process.usage.parent},
                    {"rss", resident_kb},
                    {"tgid", process.pid},
                    {"vss", process.usage.virtual_bytes / 1024}});
  }
  return processes;
}

std::string UptimeText(uint64_t seconds) {
  return fmt::format("{} days, {}:{:02}:{:02}", seconds / 86'400, seconds / 3'600 % 24,
                     seconds / 60 % 60, seconds % 60);
}

}  // namespace

double UsedCpuPercent(const CpuTicks& before, const CpuTicks& now) {
  const double all = ElapsedTicks(before, now);
  return Percent(all - CounterIncrease(before.idle, now.idle), all);
}

std::string OsDocument(const OsDocumentOwner& owner, const OsSample& before, const OsSample& now) {
  const double seconds =
      std::max(1.0, CounterIncrease(before.monotonic_ms, now.monotonic_ms)) / 1000;
  const auto& [one, five, fifteen] = now.load;
  return FormatJsonLossy(
      OrderedJson{{"engine", "Sixfold"},
                  {"instanceID", owner.host},
                  {"instanceResourceID", owner.cluster},
                  {"timestamp", FormatUtcTime(now.at_us - now.at_us % 1'000'000)},
                  {"version", 1.0},
                  {"uptime", UptimeText(now.uptime_s)},
                  {"numVCPUs", now.cpu_count},
                  {"cpuUtilization", CpuJson(before.cpu, now.cpu)},
                  {"loadAverageMinute", {{"one", one}, {"five", five}, {"fifteen", fifteen}}},
                  {"memory", MemoryJson(now)},
                  {"swap", SwapJson(before, now)},
                  {"tasks", TasksJson(now)},
                  {"diskIO", DisksJson(before, now, seconds)},
                  {"fileSys", FileSystemsJson(now)},
                  {"network", NetworkJson(before, now, seconds)},
                  {"processList", ProcessesJson(before, now, seconds)}});
}

}  // namespace sixfold::control
