// Reads a snapshot of the kernel's counters from proc(5). Each parser takes the contents of one
// file. A missing or malformed line leaves its value at 0.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/os/process_usage.h"

namespace sixfold {
class Clock;
}

namespace sixfold::control {

/// The time of all CPUs since boot, in ticks. The categories do not overlap.
struct CpuTicks {
  uint64_t user = 0, nice = 0, system = 0, idle = 0, wait = 0, irq = 0, steal = 0, guest = 0;
};

/// The counters of a block device since it appeared. Milliseconds wrap around at 32 bits.
struct DiskCounters {
  uint64_t reads = 0, reads_merged = 0, sectors_read = 0, read_ms = 0;
  uint64_t writes = 0, writes_merged = 0, sectors_written = 0, write_ms = 0;
  uint64_t in_flight = 0;
  uint64_t busy_ms = 0;    // Time with at least one request in progress.
  uint64_t queued_ms = 0;  // Time in progress, summed over all requests.
};

struct InterfaceCounters {
  uint64_t bytes_received = 0, bytes_sent = 0;
};

struct FileSystemUsage {
  std::string name;
  std::string path;
  uint64_t total_bytes = 0;
  uint64_t used_bytes = 0;
  uint64_t free_bytes = 0;  // Available to users other than root.
  uint64_t files_max = 0;
  uint64_t files_used = 0;
};

struct NamedProcess {
  std::string name;
  uint64_t pid = 0;
  ProcessUsage usage;
};

/// One snapshot of the host.
struct OsSample {
  int64_t at_us = 0;  // Unix time.
  uint64_t monotonic_ms = 0;
  CpuTicks cpu;
  size_t cpu_count = 0;
  uint64_t tasks = 0, running = 0, blocked = 0;  // Numbers of threads.
  std::array<double, 3> load{};                  // Averages over 1, 5 and 15 minutes.
  uint64_t uptime_s = 0;
  std::map<std::string, uint64_t, std::less<>> memory;  // Names and units of /proc/meminfo.
  uint64_t pages_swapped_in = 0, pages_swapped_out = 0;
  std::map<std::string, DiskCounters> disks;            // Whole disks, without partitions.
  std::map<std::string, InterfaceCounters> interfaces;  // All except the loopback interface.
  std::vector<FileSystemUsage> file_systems;
  std::vector<NamedProcess> processes;
};

void ParseStat(std::string_view text, OsSample* sample);         // /proc/stat
void ParseLoadAverage(std::string_view text, OsSample* sample);  // /proc/loadavg
void ParseUptime(std::string_view text, OsSample* sample);       // /proc/uptime
void ParseMemory(std::string_view text, OsSample* sample);       // /proc/meminfo
void ParseSwapping(std::string_view text, OsSample* sample);     // /proc/vmstat
void ParseDisks(std::string_view text, OsSample* sample);        // /proc/diskstats
void ParseInterfaces(std::string_view text, OsSample* sample);   // /proc/net/dev

/// The directories and processes of a cluster that a sample covers.
struct OsTargets {
  /// Names, each with a path on the file system to measure.
  std::vector<std::pair<std::string, std::string>> directories;
  /// Names, each with a process id.
  std::vector<std::pair<std::string, uint64_t>> processes;
};

/// Takes a sample. It calls statvfs(), which can block indefinitely on a failed disk, so it must
/// not run on an event loop's thread.
OsSample ReadOsSample(const OsTargets& targets, const Clock& clock);

}  // namespace sixfold::control
