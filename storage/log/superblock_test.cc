#include "storage/log/superblock.h"

#include <gtest/gtest.h>

#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "core/base/disk/posix_disk.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/version.h"
#include "storage/log/batch.h"
#include "storage/log/record.h"

namespace sixfold::storage {
namespace {

TEST(SuperblockSlot, AnOverlongFieldIsRefused) {
  const std::string name(kSuperblockNameBytesMax, 'n');
  std::string slot = Superblock{.cluster_id = name}.Encode();
  EXPECT_EQ(Superblock::Decode(slot)->cluster_id, name);
  // The two-byte length of the cluster id, which is changed from 255 to 256.
  constexpr size_t kClusterAt = 73;
  slot[kClusterAt] = '\x80';
  slot[kClusterAt + 1] = '\x02';
  slot.resize(kBlockBytes - sizeof(uint64_t));
  PutFixed(&slot, Checksum64(slot));
  EXPECT_EQ(Superblock::Decode(slot).status().code(), StatusCode::kDataLoss);
}

/// A change to any of these formats must also increment kDataFormat, and then update these numbers.
static_assert(kDataFormat == 4 && kSuperblockVersion == 1 && kLogFormatVersion == 1 &&
              kRecordVersion == 1 && kCompressedRecordVersion == 2);

TEST(SuperblockSlot, ANewerFormatIsRefused) {
  std::string slot = Superblock{}.Encode();
  constexpr size_t kVersionAt = 8;
  slot[kVersionAt] = static_cast<char>(kSuperblockVersion + 1);
  slot.resize(kBlockBytes - sizeof(uint64_t));
  PutFixed(&slot, Checksum64(slot));
  EXPECT_EQ(Superblock::Decode(slot).status().code(), StatusCode::kFailedPrecondition);
}

class SuperblockFileTest : public testing::Test {
 protected:
  const Uuid volume_ = *Uuid::Parse("11111111-2222-4333-8444-555555555555");
  const TemporaryDirectory directory_{"superblock"};
  EventLoop loop_;
  PosixDisk disk_{loop_};
};

TEST_F(SuperblockFileTest, KeepsTheLastDurableSlot) {
  const std::string path = directory_ / "superblock";
  {
    auto file = SuperblockFile::Create(
        disk_, path, {.volume = volume_, .copy = CopyId(3), .cluster_id = "demo", .az = "az-a"});
    ASSERT_TRUE(file.ok()) << file.status();
    for (uint64_t epoch = 1; epoch <= 3; ++epoch) {
      Superblock next = (*file)->current();
      next.promised = Epoch(epoch);
      (*file)->Write(next, [&](Status status) {
        ASSERT_TRUE(status.ok());
        loop_.Stop();
      });
      loop_.Run();
    }
  }
  auto raw = disk_.Open(path);
  EXPECT_EQ((*SuperblockFile::Open(disk_, path))->current().promised, Epoch(3));
  // This slot holds sequence number 3.
  ASSERT_TRUE((*raw)->WriteNow(kBlockBytes, std::string(kBlockBytes, 'x')).ok());
  auto again = SuperblockFile::Open(disk_, path);
  ASSERT_TRUE(again.ok());
  EXPECT_EQ((*again)->current().promised, Epoch(2));
  EXPECT_EQ((*again)->current().cluster_id, "demo");
  ASSERT_TRUE((*raw)->WriteNow(0, std::string(kBlockBytes, 'x')).ok());
  EXPECT_EQ(SuperblockFile::Open(disk_, path).status().code(), StatusCode::kDataLoss);
}

/// The second superblock goes into the other slot, so a torn write leaves the first one intact.
TEST_F(SuperblockFileTest, TheFirstSuperblockIsNotOverwrittenByTheNext) {
  const std::string path = directory_ / "superblock";
  {
    auto file = SuperblockFile::Create(
        disk_, path,
        {.sequence = 1, .volume = volume_, .copy = CopyId(3), .cluster_id = "demo", .az = "az-a"});
    ASSERT_TRUE(file.ok()) << file.status();
    Superblock next = (*file)->current();
    next.promised = Epoch(1);
    (*file)->Write(next, [&](Status) { loop_.Stop(); });
    loop_.Run();
  }
  auto raw = disk_.Open(path);
  ASSERT_TRUE((*raw)->WriteNow(0, std::string(kBlockBytes, 'x')).ok());
  const auto again = SuperblockFile::Open(disk_, path);
  ASSERT_TRUE(again.ok()) << again.status();
  EXPECT_EQ((*again)->current().promised, Epoch());
}

}  // namespace
}  // namespace sixfold::storage
