#include "storage/backup/upload/space_limited_store.h"

#include <gtest/gtest.h>

#include <map>
#include <utility>

#include "storage/backup/format/object_names.h"

namespace sixfold::storage::backup {
namespace {

/// Records the sizes of objects on a disk that allocates whole blocks.
class BlockDiskStore final : public ObjectStore {
 public:
  static constexpr uint64_t kBlockBytes = 10;
  static constexpr uint64_t kReserveBytes = 800;
  /// The capacity leaves a limit of 1,000 bytes beside the reserve and its margin.
  static constexpr uint64_t kCapacityBytes = 1'900;

  std::string url() const override { return "disk:"; }
  Status Put(const std::string& name, std::string_view bytes) override {
    if (before_next_write != nullptr) RETURN_IF_ERROR(std::exchange(before_next_write, nullptr)());
    blocks_[name] = (bytes.size() + kBlockBytes - 1) / kBlockBytes;
    return OkStatus();
  }
  Status PutIfAbsent(const std::string& name, std::string_view bytes) override {
    return Put(name, bytes);
  }
  StatusOr<std::string> Get(const std::string& name) override { return NotFound("{}", name); }
  StatusOr<std::vector<cloud::ObjectInfo>> List(const std::string&) override {
    return std::vector<cloud::ObjectInfo>();
  }
  Status Delete(const std::string& name) override {
    blocks_.erase(name);
    return OkStatus();
  }

  BackupDisk Measure() const {
    BackupDisk disk{kCapacityBytes, kReserveBytes};
    for (const auto& [name, blocks] : blocks_) disk.free_bytes -= blocks * kBlockBytes;
    return disk;
  }

  std::function<Status()> before_next_write;

 private:
  std::map<std::string, uint64_t> blocks_;
};

class SpaceLimitedStoreTest : public testing::Test {
 protected:
  Status Put(const std::string& name, size_t bytes) {
    last_name_ = timeline_.prefix() + name;
    return store_.Put(timeline_.prefix() + name, std::string(bytes, 'x'));
  }
  Status PutLog(size_t bytes) { return Put(LogName{Lsn(1), Lsn(++number_), 1}.ToString(), bytes); }
  Status PutChunk(size_t bytes) { return Put(ChunkName{1, ++number_}.ToString(), bytes); }

  const TimelineId timeline_{"demo", Uuid(), 1};
  uint64_t number_ = 1;
  std::string last_name_;
  BlockDiskStore disk_;
  const BackupOptions options_{.measure_disk = [this] { return disk_.Measure(); }};
  SpaceLimitedStore store_{disk_, options_};
};

TEST_F(SpaceLimitedStoreTest, ConcurrentWritesDoNotGetTheSameRoom) {
  disk_.before_next_write = [this] {
    EXPECT_TRUE(absl::IsResourceExhausted(PutLog(600)));
    return PutLog(400);
  };
  EXPECT_EQ(PutChunk(600), OkStatus());
  EXPECT_EQ(store_.MeasureSpace().room_bytes, 0);
}

TEST_F(SpaceLimitedStoreTest, AFailedWriteReturnsItsRoom) {
  disk_.before_next_write = [] { return Unavailable("an I/O error"); };
  EXPECT_TRUE(absl::IsUnavailable(PutChunk(1'000)));
  EXPECT_EQ(PutChunk(1'000), OkStatus());
}

TEST_F(SpaceLimitedStoreTest, AFullLocationTakesAHeadAndLeavesTheReserve) {
  store_.set_log_limit(LogLimit::kAllRoom);
  for (size_t bytes = 1'024; bytes > 0; bytes /= 2) PutLog(bytes).IgnoreError();
  EXPECT_TRUE(store_.refuses_log());
  EXPECT_EQ(store_.Put(timeline_.head_name(), std::string(75, 'x')), OkStatus());
  EXPECT_GE(disk_.Measure().free_bytes, BlockDiskStore::kReserveBytes);
}

TEST_F(SpaceLimitedStoreTest, ADeletionDoesNotGiveTheLogTheRoomOfTheNextExport) {
  ASSERT_EQ(PutLog(700), OkStatus());
  ASSERT_EQ(PutChunk(300), OkStatus());
  store_.SetReleasable(300);
  ASSERT_EQ(store_.Delete(last_name_), OkStatus());
  EXPECT_TRUE(absl::IsResourceExhausted(PutLog(100)));
  store_.SetMeasured(700, store_.written_bytes());
  EXPECT_TRUE(absl::IsResourceExhausted(PutLog(100)));
  EXPECT_EQ(PutLog(50), OkStatus());
}

}  // namespace
}  // namespace sixfold::storage::backup
