// Tests copies whose disks corrupt data, on three real storage daemons. The corruption must be
// found and repaired while the copy stays online.
#include <atomic>

#include "test/integration/lib/storage_cluster.h"

namespace sixfold::storage {
namespace {

// The log must not be recycled before the scrub has reached the corrupt batch.
constexpr const char* kOftenScrubbed =
    "segment_bytes: 1048576, checkpoint_interval_ms: 200, keep_log_bytes: 4294967296, "
    "scrub_interval_ms: 200, scrub_bytes_per_s: 67108864";
constexpr uint64_t kStillRows = 2'000;  // These rows are written only once.

std::string StillKey(uint64_t row) { return fmt::format("still/{:08}", row); }
std::string StillValue(uint64_t row) { return fmt::format("<value of still row {:08}>", row); }

/// Corrupts one byte of every occurrence of `bytes` in the files under `directory`. Returns the
/// number of occurrences.
size_t CorruptBytes(const std::string& directory, const std::string& bytes) {
  size_t found = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory)) {
    if (!entry.is_regular_file()) continue;
    std::ifstream in(entry.path(), std::ios::binary);
    const std::string all((std::istreambuf_iterator<char>(in)), {});
    const int file = open(entry.path().c_str(), O_WRONLY | O_CLOEXEC);
    for (size_t at = all.find(bytes); at != std::string::npos; at = all.find(bytes, at + 1))
      found += pwrite(file, "?", 1, static_cast<off_t>(at)) == 1;
    fsync(file);
    close(file);
  }
  return found;
}

struct CorruptionCounts {
  uint64_t found = 0, repaired = 0;
  bool all_healthy = true;
};
CorruptionCounts CountCorruptions(const StorageCluster& cluster, char az) {
  const nlohmann::json status = cluster.Status(az);
  CorruptionCounts counts;
  if (status.is_null()) return {0, 0, false};
  for (const auto& copy : status["copies"]) {
    counts.found += copy["corruptions_found"].get<uint64_t>();
    counts.repaired += copy["corruptions_repaired"].get<uint64_t>();
    counts.all_healthy &= copy["state"] == "ok" || copy["state"] == "behind";
  }
  return counts;
}

TEST(RepairTest, corrupt_base_stores_and_logs_are_repaired_under_load) {
  StorageCluster cluster(kOftenScrubbed);
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  Lsn still;
  for (uint64_t row = 0; row < kStillRows; row += 100) {
    std::vector<std::string> bytes;
    for (uint64_t i = row; i < row + 100; ++i) {
      bytes.push_back(StillKey(i));
      bytes.push_back(StillValue(i));
    }
    std::vector<Mutation> mutations;
    for (size_t i = 0; i < bytes.size(); i += 2)
      mutations.push_back({MutationKind::kPut, bytes[i], bytes[i + 1]});
    still = CommitLater(**writer, TxnId(row + 1), mutations).get().lsn;
  }
  std::atomic<bool> stop = false;
  std::atomic<uint64_t> commits = 0;
  std::thread load([&] {
    for (uint64_t i = 0; !stop; ++i) {
      const std::string key = fmt::format("busy/{:03}", i % 500);
      if (PutRow(**writer, 1'000'000 + i, key, std::to_string(i)).outcome ==
          CommitOutcome::kDurable)
        ++commits;
    }
  });
  const auto checkpointed = [&](char az) {
    const nlohmann::json status = cluster.Status(az);
    return !status.is_null() && status["copies"][0]["base_lsn"].get<uint64_t>() >= still.value() &&
           status["copies"][1]["base_lsn"].get<uint64_t>() >= still.value();
  };
  for (char az : StorageCluster::kAzs) EXPECT_TRUE(WaitFor([&] { return checkpointed(az); }));
  // Corrupt a different row in one copy each of the AZs a and b, and the same row in both copies of
  // c. None shares a page with rows that change, because a checkpoint could move such a page.
  const std::string a = cluster.CopyDirectory('a', 0), b = cluster.CopyDirectory('b', 1);
  EXPECT_GT(CorruptBytes(a + "/base", StillValue(500)), 0u);
  const std::string late = "<a row that is in the log yet>";
  (void)PutRow(**writer, 999'999, "late", late);
  EXPECT_GT(CorruptBytes(a + "/log", late), 0u);
  EXPECT_GT(CorruptBytes(b + "/base", StillValue(1'000)), 0u);
  for (uint32_t copy : {0, 1})
    EXPECT_GT(CorruptBytes(cluster.CopyDirectory('c', copy) + "/base", StillValue(1'999)), 0u);
  const std::pair<char, uint64_t> expected[] = {{'a', 2}, {'b', 1}, {'c', 2}};
  for (const auto& [az, count] : expected) {
    EXPECT_TRUE(WaitFor([&, az = az, count = count] {
      const CorruptionCounts counts = CountCorruptions(cluster, az);
      EXPECT_TRUE(counts.all_healthy) << cluster.Status(az).dump(1);
      return counts.repaired >= count && counts.repaired == counts.found;
    })) << az
        << cluster.Status(az).dump(1);
  }
  const uint64_t before = commits;
  EXPECT_TRUE(WaitFor([&] { return commits > before + 100; }));
  stop = true;
  load.join();
  EXPECT_TRUE(WaitFor([&] { return cluster.AllCopiesEqual(); }));
  for (char az : StorageCluster::kAzs)
    EXPECT_EQ(cluster.Log(az).find("was taken offline"), std::string::npos) << cluster.Log(az);
  auto reader = OpenVolumeReader(cluster.OneAzOptions('c'));
  ASSERT_TRUE(reader.ok()) << reader.status();
  auto view = (*reader)->OpenView((*reader)->Progress().applied);
  ASSERT_TRUE(view.ok()) << view.status();
  auto cursor = (*view)->NewCursor("still/", "still0");
  ASSERT_TRUE(cursor->SeekForward("still/").ok());
  for (uint64_t row = 0; row < kStillRows; ++row) {
    ASSERT_TRUE(cursor->Valid()) << row;
    ASSERT_EQ(cursor->row().value, StillValue(row));
    ASSERT_TRUE(cursor->Next().ok());
  }
}

TEST(RepairTest, continuous_checkpoints_do_not_starve_the_scrub) {
  StorageCluster cluster("checkpoint_interval_ms: 10, scrub_interval_ms: 200");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  const Lsn opened = (*writer)->durable();
  const std::jthread load([&](const std::stop_token& stop) {
    for (uint64_t i = 1; !stop.stop_requested(); ++i)
      (void)PutRow(**writer, i, "busy", StillValue(i));
  });
  for (char az : StorageCluster::kAzs) {
    ASSERT_TRUE(
        WaitFor([&] { return cluster.Status(az)["copies"][0]["base_lsn"] > opened.value(); }));
    const uint64_t before = cluster.Status(az)["row_checks"];
    ASSERT_TRUE(WaitFor([&] { return cluster.Status(az)["row_checks"] > before + 1; }, 60)) << az;
  }
}

TEST(RepairTest, a_disk_that_stays_away_is_replaced_in_the_membership) {
  StorageCluster cluster("checkpoint_interval_ms: 200, replace_after_s: 2");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  ASSERT_TRUE(writer.ok()) << writer.status();
  for (uint64_t i = 0; i < 200; ++i) (void)PutRow(**writer, i + 1, StillKey(i), StillValue(i));
  const uint64_t lost = cluster.Status('b')["copies"][1]["id"];
  const std::string mount = cluster.Mount('b', '2');
  std::filesystem::rename(mount, mount + "-away");
  const auto replaced = [&] {
    const nlohmann::json status = cluster.Status('b');
    return !status.is_null() && status["copies"][1]["id"] != lost &&
           status["copies"][1]["state"] == "ok";
  };
  EXPECT_TRUE(WaitFor(replaced, 60)) << cluster.Status('b').dump(1);
  // The old copy is ignored when its disk returns, even after a restart.
  std::filesystem::rename(mount + "-away", mount);
  cluster.Kill('b');
  cluster.Start('b');
  const Lsn last = PutRow(**writer, 1'000, "last", "row").lsn;
  EXPECT_TRUE(WaitFor([&] { return replaced() && cluster.CaughtUp('b', last); }));
  EXPECT_TRUE(WaitFor([&] { return cluster.AllCopiesEqual(); }));
}

}  // namespace
}  // namespace sixfold::storage
