#include "core/control/monitoring/load/os_sample.h"

#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>

#include "core/base/clock.h"
#include "core/base/disk/text_file.h"

namespace sixfold::control {
namespace {

template <typename Body>
void EachLine(std::string_view text, const Body& body) {
  while (!text.empty()) {
    const size_t end = std::min(text.find('\n'), text.size());
    body(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

/// Removes the first space-delimited word from `text` and returns it.
std::string_view TakeWord(std::string_view* text) {
  text->remove_prefix(std::min(text->find_first_not_of(' '), text->size()));
  const std::string_view word = text->substr(0, text->find(' '));
  text->remove_prefix(word.size());
  return word;
}

template <typename Number = uint64_t>
Number TakeNumber(std::string_view* text) {
  const std::string_view word = TakeWord(text);
  Number number = 0;
  (void)std::from_chars(word.data(), word.data() + word.size(), number);
  return number;
}

template <size_t kCount>
std::array<uint64_t, kCount> TakeNumbers(std::string_view text) {
  std::array<uint64_t, kCount> numbers{};
  for (uint64_t& number : numbers) number = TakeNumber(&text);
  return numbers;
}

/// Parses the `cpu` line. The kernel includes guest time in user time, so it is subtracted here.
CpuTicks CpuTicksOf(std::string_view text) {
  const auto [user, nice, system, idle, wait, irq, soft_irq, steal, guest, guest_nice] =
      TakeNumbers<10>(text);
  return {.user = user - std::min(user, guest),
          .nice = nice - std::min(nice, guest_nice),
          .system = system,
          .idle = idle,
          .wait = wait,
          .irq = irq + soft_irq,
          .steal = steal,
          .guest = guest + guest_nice};
}

/// Returns true if `name` is a partition of `disk`. For example, sda1 is a partition of sda and
/// nvme0n1p1 of nvme0n1, but loop10 is not a partition of loop1.
bool IsPartition(std::string_view name, std::string_view disk) {
  if (disk.empty() || !name.starts_with(disk)) return false;
  std::string_view rest = name.substr(disk.size());
  if (disk.back() >= '0' && disk.back() <= '9') {
    if (!rest.starts_with('p')) return false;
    rest.remove_prefix(1);
  }
  return !rest.empty() && rest.find_first_not_of("0123456789") == std::string_view::npos;
}

std::string ProcText(const char* path) { return ReadTextFile(path).value_or(""); }

}  // namespace

void ParseStat(std::string_view text, OsSample* sample) {
  EachLine(text, [sample](std::string_view line) {
    const std::string_view name = TakeWord(&line);
    if (name == "cpu")
      sample->cpu = CpuTicksOf(line);
    else if (name.starts_with("cpu"))
      ++sample->cpu_count;
    else if (name == "procs_running")
      sample->running = TakeNumber(&line);
    else if (name == "procs_blocked")
      sample->blocked = TakeNumber(&line);
  });
}

/// Parses a line such as "0.18 0.17 0.14 2/306 9016", in which 306 is the number of threads.
void ParseLoadAverage(std::string_view text, OsSample* sample) {
  for (double& load : sample->load) load = TakeNumber<double>(&text);
  std::string_view tasks = TakeWord(&text);
  tasks.remove_prefix(std::min(tasks.find('/') + 1, tasks.size()));
  sample->tasks = TakeNumber(&tasks);
}

void ParseUptime(std::string_view text, OsSample* sample) { sample->uptime_s = TakeNumber(&text); }

void ParseMemory(std::string_view text, OsSample* sample) {
  EachLine(text, [sample](std::string_view line) {
    const size_t colon = line.find(':');
    if (colon == std::string_view::npos) return;
    std::string_view value = line.substr(colon + 1);
    sample->memory[std::string(line.substr(0, colon))] = TakeNumber(&value);
  });
}

void ParseSwapping(std::string_view text, OsSample* sample) {
  EachLine(text, [sample](std::string_view line) {
    const std::string_view name = TakeWord(&line);
    if (name == "pswpin") sample->pages_swapped_in = TakeNumber(&line);
    if (name == "pswpout") sample->pages_swapped_out = TakeNumber(&line);
  });
}

/// Skips partitions, which the kernel lists directly after their disk.
void ParseDisks(std::string_view text, OsSample* sample) {
  std::string disk;
  EachLine(text, [&](std::string_view line) {
    TakeWord(&line);  // The major number.
    TakeWord(&line);  // The minor number.
    const std::string_view name = TakeWord(&line);
    if (name.empty() || IsPartition(name, disk)) return;
    disk = name;
    const auto [reads, reads_merged, sectors_read, read_ms, writes, writes_merged, sectors_written,
                write_ms, in_flight, busy_ms, queued_ms] = TakeNumbers<11>(line);
    sample->disks[disk] = {reads,     reads_merged,  sectors_read,    read_ms,
                           writes,    writes_merged, sectors_written, write_ms,
                           in_flight, busy_ms,       queued_ms};
  });
}

void ParseInterfaces(std::string_view text, OsSample* sample) {
  EachLine(text, [sample](std::string_view line) {
    const size_t colon = line.rfind(':');  // The two header lines have no colon.
    if (colon == std::string_view::npos) return;
    std::string_view before = line.substr(0, colon);
    const std::string_view name = TakeWord(&before);
    if (name.empty() || name == "lo") return;
    const auto numbers = TakeNumbers<16>(line.substr(colon + 1));  // 8 per direction, bytes first.
    sample->interfaces[std::string(name)] = {numbers[0], numbers[8]};
  });
}

OsSample ReadOsSample(const OsTargets& targets, const Clock& clock) {
  OsSample sample;
  sample.at_us = clock.WallMicros();
  sample.monotonic_ms = clock.MonotonicMillis();
  ParseStat(ProcText("/proc/stat"), &sample);
  ParseLoadAverage(ProcText("/proc/loadavg"), &sample);
  ParseUptime(ProcText("/proc/uptime"), &sample);
  ParseMemory(ProcText("/proc/meminfo"), &sample);
  ParseSwapping(ProcText("/proc/vmstat"), &sample);
  ParseDisks(ProcText("/proc/diskstats"), &sample);
  ParseInterfaces(ProcText("/proc/net/dev"), &sample);
  for (const auto& [name, pid] : targets.processes)
    if (const auto usage = UsageOf(pid)) sample.processes.push_back({name, pid, *usage});
  for (const auto& [name, path] : targets.directories) {
    struct statvfs file_system {};
    if (::statvfs(path.c_str(), &file_system) != 0)
      continue;  // sixfold-storage reports such errors.
    sample.file_systems.push_back(
        {.name = name,
         .path = path,
         .total_bytes = file_system.f_blocks * file_system.f_frsize,
         .used_bytes = (file_system.f_blocks - file_system.f_bfree) * file_system.f_frsize,
         .free_bytes = file_system.f_bavail * file_system.f_frsize,
         .files_max = file_system.f_files,
         .files_used = file_system.f_files - file_system.f_ffree});
  }
  return sample;
}

}  // namespace sixfold::control
