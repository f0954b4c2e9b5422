// What the kernel counts on this host, at one moment, proc(5). Each parser takes the text of one
// file; a line that is missing or makes no sense leaves its figure at 0.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/control/supervisor/process_usage.h"

namespace sixfold {
class Clock;
}

namespace sixfold::control {

/// Time of all processors since the host started, in ticks. None of them contains another.
struct CpuTicks {
  uint64_t user = 0, nice = 0, system = 0, idle = 0, wait = 0, irq = 0, steal = 0, guest = 0;
};

/// Since the device came. Milliseconds are counted in 32 bits and begin again at 0 one day.
struct DiskCounters {
  uint64_t reads = 0, reads_merged = 0, sectors_read = 0, read_ms = 0;
  uint64_t writes = 0, writes_merged = 0, sectors_written = 0, write_ms = 0;
  uint64_t in_flight = 0;
  uint64_t busy_ms = 0;    // at least one request was under way
  uint64_t queued_ms = 0;  // summed up over the requests
};

struct InterfaceCounters {
  uint64_t bytes_received = 0, bytes_sent = 0;
};

struct FileSystemRoom {
  std::string name;
  std::string path;
  uint64_t total_bytes = 0;
  uint64_t used_bytes = 0;
  uint64_t free_bytes = 0;  // for others than root
  uint64_t files_max = 0;
  uint64_t files_used = 0;
};

struct NamedProcess {
  std::string name;
  uint64_t pid = 0;
  ProcessUsage usage;
};

struct OsSample {
  int64_t at_us = 0;  // since 1970
  uint64_t monotonic_ms = 0;
  CpuTicks cpu;
  size_t processors = 0;
  uint64_t tasks = 0, running = 0, blocked = 0;  // threads
  std::array<double, 3> load{};                  // over 1, 5 and 15 minutes
  uint64_t uptime_s = 0;
  std::map<std::string, uint64_t, std::less<>> memory;  // as /proc/meminfo calls and counts it
  uint64_t pages_swapped_in = 0, pages_swapped_out = 0;
  std::map<std::string, DiskCounters> disks;            // whole ones, without their partitions
  std::map<std::string, InterfaceCounters> interfaces;  // without the host's to itself
  std::vector<FileSystemRoom> file_systems;
  std::vector<NamedProcess> processes;
};

void ParseStat(std::string_view text, OsSample* sample);         // /proc/stat
void ParseLoadAverage(std::string_view text, OsSample* sample);  // /proc/loadavg
void ParseUptime(std::string_view text, OsSample* sample);       // /proc/uptime
void ParseMemory(std::string_view text, OsSample* sample);       // /proc/meminfo
void ParseSwapping(std::string_view text, OsSample* sample);     // /proc/vmstat
void ParseDisks(std::string_view text, OsSample* sample);        // /proc/diskstats
void ParseInterfaces(std::string_view text, OsSample* sample);   // /proc/net/dev

/// What of a host is a cluster's.
struct OsTargets {
  std::vector<std::pair<std::string, std::string>>
      directories;                                          // a name, and a path on a file system
  std::vector<std::pair<std::string, uint64_t>> processes;  // a name, and the process's number
};

/// Reads each file once. Blocks for as long as a file system takes to tell its room, which may be
/// for ever where its disk is dead: not for a loop's thread.
OsSample ReadOsSample(const OsTargets& targets, const Clock& clock);

}  // namespace sixfold::control
