#include "core/control/monitoring/load/os_metrics.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold::control {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::IsEmpty;

const OsDocumentOwner kOwner{"host-a", "demo"};

json DocumentOf(const OsSample& before, const OsSample& now) {
  return json::parse(OsDocument(kOwner, before, now));
}

/// Returns the value of `key` in each object of a JSON array.
std::vector<std::string> NamesOf(const json& list, const char* key) {
  std::vector<std::string> names;
  for (const json& entry : list) names.push_back(entry.at(key).get<std::string>());
  return names;
}

OsSample SampleAt(uint64_t seconds) {
  OsSample sample;
  sample.at_us = static_cast<int64_t>(seconds) * 1'000'000;
  sample.monotonic_ms = seconds * 1000;
  return sample;
}

TEST(OsSample, ParsesProcFiles) {
  OsSample sample;
  ParseStat(
      "cpu  400 30 20 1000 50 1 2 3 100 10\ncpu0 1 1 1 1\ncpu1 1 1 1 1\nintr 99 0 0\n"
      "procs_running 3\nprocs_blocked 1\n",
      &sample);
  EXPECT_EQ(sample.cpu.user, 300u);  // Excludes guest time.
  EXPECT_EQ(sample.cpu.nice, 20u);
  EXPECT_EQ(sample.cpu.irq, 3u);
  EXPECT_EQ(sample.cpu.guest, 110u);
  EXPECT_EQ(sample.cpu_count, 2u);
  ParseLoadAverage("2.78 2.27 0.05 3/306 9016\n", &sample);
  EXPECT_THAT(sample.load, ElementsAre(2.78, 2.27, 0.05));
  EXPECT_EQ(sample.tasks, 306u);
  ParseUptime("38987.21 14589.27\n", &sample);
  EXPECT_EQ(sample.uptime_s, 38987u);
  ParseMemory("MemTotal:       24683680 kB\nActive(anon):  5 kB\nHugePages_Total:       4\n",
              &sample);
  EXPECT_EQ(sample.memory["MemTotal"], 24683680u);
  EXPECT_EQ(sample.memory["HugePages_Total"], 4u);
  ParseSwapping("nr_free_pages 7\npswpin 12\npswpout 34\n", &sample);
  EXPECT_EQ(sample.pages_swapped_in, 12u);
  EXPECT_EQ(sample.pages_swapped_out, 34u);
  ParseInterfaces(
      "Inter-|   Receive                 |  Transmit\n face |bytes    packets |bytes    packets\n"
      "    lo: 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16\n"
      "  eth0:729 2 3 4 5 6 7 8 206 10 11 12 13 14 15 16\n",
      &sample);
  ASSERT_EQ(sample.interfaces.size(), 1u);
  EXPECT_EQ(sample.interfaces["eth0"].bytes_received, 729u);
  EXPECT_EQ(sample.interfaces["eth0"].bytes_sent, 206u);
}

TEST(OsSample, SkipsPartitions) {
  OsSample sample;
  ParseDisks(
      "   7  1 loop1 1 0 0 0 0 0 0 0 0 0 0\n   7 10 loop10 1 0 0 0 0 0 0 0 0 0 0\n"
      " 259  0 nvme0n1 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25\n 259  1 nvme0n1p1 1 1 1 1\n"
      "   8  0 sda 1 0 0 0 0 0 0 0 0 0 0\n   8  1 sda1 1 1 1 1\n   8 16 sdab 1 0 0 0\n",
      &sample);
  std::vector<std::string> names;
  for (const auto& [name, counters] : sample.disks) names.push_back(name);
  EXPECT_THAT(names, ElementsAre("loop1", "loop10", "nvme0n1", "sda", "sdab"));
  const DiskCounters& disk = sample.disks["nvme0n1"];
  EXPECT_EQ(disk.reads, 11u);
  EXPECT_EQ(disk.sectors_written, 17u);
  EXPECT_EQ(disk.queued_ms, 21u);
}

TEST(OsSample, MalformedInputYieldsZeros) {
  for (const std::string_view text :
       {"", "\n\n", "cpu", "cpu x y", ":", " : ", "eth0:", "7", "7 1", "7 1 sda", "a/b/c", "0.5 /",
        "99999999999999999999999", "MemTotal:", "\xff\xfe: \xff"}) {
    OsSample sample;
    for (const auto parse : {ParseStat, ParseLoadAverage, ParseUptime, ParseMemory, ParseSwapping,
                             ParseDisks, ParseInterfaces})
      parse(text, &sample);
    const json document = DocumentOf(sample, sample);
    EXPECT_EQ(document.at("cpuUtilization").at("total"), 0) << text;
    EXPECT_THAT(document.at("diskIO"), IsEmpty()) << text;
    EXPECT_EQ(document.at("memory").at("total"), 0) << text;
  }
}

TEST(OsDocument, DescribesTheIntervalBetweenSamples) {
  OsSample before = SampleAt(0), now = SampleAt(10);
  before.cpu = {.user = 1000, .idle = 5000, .wait = 70};
  now.cpu = {.user = 1100, .system = 100, .idle = 5800, .wait = 60};  // The I/O wait decreases.
  now.cpu_count = 2;
  now.tasks = 306, now.running = 3, now.blocked = 1;
  now.uptime_s = 10 * 86'400 + 3'600 + 53 * 60 + 4;
  now.memory = {{"MemTotal", 4096}, {"SwapCached", 7}};
  before.disks["sda"] = {.reads = 100, .sectors_read = 1000, .read_ms = UINT32_MAX - 9};
  now.disks["sda"] = {.reads = 150,
                      .sectors_read = 1200,
                      .read_ms = 90,
                      .writes = 50,
                      .sectors_written = 400,
                      .busy_ms = 2500,
                      .queued_ms = 5000};
  before.interfaces["eth0"] = {1000, 0};
  now.interfaces["eth0"] = {6000, 10};
  before.processes = {{"db-1", 17, {.cpu_ms = 100}}};
  now.processes = {{"db-1", 17, {.cpu_ms = 5100, .resident_bytes = 1 << 20, .parent = 5}}};
  now.file_systems = {{.name = "az-a", .path = "/a", .total_bytes = 4096, .used_bytes = 1024}};
  const json document = DocumentOf(before, now);
  EXPECT_EQ(document.at("timestamp"), "1970-01-01T00:00:10Z");
  EXPECT_EQ(document.at("uptime"), "10 days, 1:53:04");
  EXPECT_EQ(document.at("instanceID"), "host-a");
  const json& cpu = document.at("cpuUtilization");
  EXPECT_EQ(cpu.at("user"), 10);
  EXPECT_EQ(cpu.at("system"), 10);
  EXPECT_EQ(cpu.at("idle"), 80);
  EXPECT_EQ(cpu.at("wait"), 0);
  EXPECT_EQ(cpu.at("total"), 20);
  EXPECT_EQ(document.at("tasks").at("sleeping"), 302);
  EXPECT_EQ(document.at("swap").at("cached"), 7);
  const json& disk = document.at("diskIO").at(0);
  EXPECT_EQ(disk.at("tps"), 10);
  EXPECT_EQ(disk.at("readKb"), 100);
  EXPECT_EQ(disk.at("readKbPS"), 10);
  EXPECT_EQ(disk.at("avgReqSz"), 3);
  EXPECT_EQ(disk.at("await"), 1);  // 100 ms for 100 requests, across a wraparound.
  EXPECT_EQ(disk.at("util"), 25);
  EXPECT_EQ(disk.at("avgQueueLen"), 0.5);
  EXPECT_EQ(document.at("network").at(0).at("rx"), 500);
  const json& process = document.at("processList").at(0);
  EXPECT_EQ(process.at("cpuUsedPc"), 50);
  EXPECT_EQ(process.at("memoryUsedPc"), 25);
  EXPECT_EQ(process.at("rss"), 1024);
  EXPECT_EQ(process.at("parentID"), 5);
  EXPECT_EQ(document.at("fileSys").at(0).at("usedPercent"), 25);
}

TEST(OsDocument, OmitsAddedRemovedAndResetCounters) {
  OsSample before = SampleAt(0), now = SampleAt(1);
  before.disks = {{"gone", {.reads = 1}}, {"new disk, old name", {.reads = 9}}, {"sda", {}}};
  now.disks = {{"came", {.reads = 1}}, {"new disk, old name", {.reads = 8}}, {"sda", {.reads = 1}}};
  now.disks["unused"] = before.disks["unused"] = {};
  before.interfaces = {{"eth0", {9, 9}}, {"eth1", {1, 1}}, {"gone", {1, 1}}};
  now.interfaces = {{"eth0", {1, 99}}, {"eth1", {2, 1}}, {"came", {1, 1}}};
  before.processes = {{"db-1", 17, {}}, {"db-2", 18, {.cpu_ms = 9}}};
  now.processes = {{"db-1", 19, {}}, {"db-2", 18, {.cpu_ms = 1}}};
  const json document = DocumentOf(before, now);
  EXPECT_THAT(NamesOf(document.at("diskIO"), "device"), ElementsAre("sda"));
  EXPECT_THAT(NamesOf(document.at("network"), "interface"), ElementsAre("eth1"));
  EXPECT_THAT(NamesOf(document.at("processList"), "name"), ElementsAre("db-2"));
  EXPECT_EQ(document.at("processList").at(0).at("cpuUsedPc"), 0);
}

class OsMetricsTest : public testing::Test {
 protected:
  json Documents(int64_t from_s, int64_t to_s) {
    return json::parse(metrics_.Documents(from_s, to_s));
  }

  EventLoop loop_;
  SystemClock clock_;
  const OsTargets targets_{{{"az-a", "/tmp"}, {"az-b", "/nonexistent"}},
                           {{"myself", static_cast<uint64_t>(::getpid())}}};
  OsMetrics metrics_{loop_, kOwner, [this] { return targets_; }};
};

TEST_F(OsMetricsTest, RetainsTheLastHour) {
  for (uint64_t second = 0; second <= 7200; ++second) metrics_.Add(SampleAt(second));
  EXPECT_EQ(Documents(0, INT64_MAX).size(), 3600u);
  EXPECT_EQ(Documents(7000, 7009).size(), 10u);
  EXPECT_EQ(Documents(0, 3600).size(), 0u);
  EXPECT_EQ(json::parse(metrics_.Newest()).at(0).at("timestamp"), "1970-01-01T02:00:00Z");
}

TEST_F(OsMetricsTest, BoundsTheMemoryOfDocuments) {
  OsSample sample = SampleAt(0);
  for (int i = 0; i < 100; ++i)
    sample.file_systems.push_back({.name = std::string(10'000, 'x'), .path = "/"});
  for (uint64_t second = 0; second < 40; ++second) {
    sample.monotonic_ms = second * 1000;
    metrics_.Add(sample);
  }
  const size_t bytes = metrics_.Documents(0, INT64_MAX).size();
  EXPECT_GT(bytes, 8u << 20);
  EXPECT_LT(bytes, 17u << 20);
}

TEST_F(OsMetricsTest, SamplesInTheBackgroundUntilDisabled) {
  metrics_.Poll(1000, 1);
  while (metrics_.sample() == nullptr) loop_.RunOnce();
  metrics_.Poll(1999, 1);  // No sample is due yet.
  EXPECT_EQ(metrics_.Newest(), "[]");
  metrics_.Poll(2000, 1);
  while (metrics_.Newest() == "[]") loop_.RunOnce();
  const json newest = json::parse(metrics_.Newest()).at(0);
  EXPECT_GT(newest.at("memory").at("total"), 0);
  EXPECT_THAT(NamesOf(newest.at("processList"), "name"), ElementsAre("myself"));
  EXPECT_THAT(NamesOf(newest.at("fileSys"), "name"), ElementsAre("az-a"));
  metrics_.Poll(2001, 0);
  EXPECT_EQ(metrics_.sample(), nullptr);
  EXPECT_EQ(metrics_.Newest(), "[]");
}

}  // namespace
}  // namespace sixfold::control
