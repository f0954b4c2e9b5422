#include "core/base/disk/posix_disk.h"

#include <gtest/gtest.h>

#include "core/base/disk/temporary_directory.h"

namespace sixfold {
namespace {

class PosixDiskTest : public testing::TestWithParam<bool> {
 protected:
  const TemporaryDirectory directory_{"disk"};
  EventLoop loop_;
};

TEST_P(PosixDiskTest, CompletedWritesCanBeRead) {
  PosixDisk disk(loop_, GetParam());
  auto file = disk.CreateZeroed(directory_ / "a", 64 << 10);
  ASSERT_TRUE(file.ok()) << file.status();
  AlignedBuffer one(4096), two(8192);
  one.Append(std::string(4096, '1'));
  two.Append(std::string(8192, '2'));
  int done = 0;
  auto count = [&](Status status) {
    EXPECT_TRUE(status.ok()) << status;
    if (++done == 2) loop_.Stop();
  };
  (*file)->SubmitWrite(4096, one.view(), count);
  (*file)->SubmitWrite(16384, two.view(), count);
  EXPECT_EQ(done, 0);
  disk.Flush();
  loop_.Run();
  AlignedBuffer back(64 << 10);
  ASSERT_TRUE((*file)->Read(0, 64 << 10, back.data()).ok());
  EXPECT_EQ(back.data()[0], 0);
  EXPECT_EQ(back.data()[4096], '1');
  EXPECT_EQ(back.data()[16384 + 8191], '2');
  EXPECT_EQ(back.data()[16384 + 8192], 0);
  EXPECT_FALSE((*file)->Read(64 << 10, 4096, back.data()).ok());
}

/// Adjacent writes are coalesced into one, but each still gets its own callback.
TEST_P(PosixDiskTest, CoalescedWritesAllComplete) {
  constexpr size_t kWrites = 700;  // More than fit in the ring or in one coalesced write.
  PosixDisk disk(loop_, GetParam());
  auto first = disk.CreateZeroed(directory_ / "a", kWrites * kBlockBytes);
  auto second = disk.CreateZeroed(directory_ / "b", kWrites * kBlockBytes);
  ASSERT_TRUE(first.ok() && second.ok());
  std::vector<AlignedBuffer> blocks;
  std::vector<int> callback_counts(kWrites);
  size_t left = kWrites;
  for (size_t i = 0; i < kWrites; ++i) {
    blocks.emplace_back(kBlockBytes)
        .Append(std::string(kBlockBytes, static_cast<char>('a' + i % 26)));
    File& file = i % 100 == 99 ? **second : **first;
    file.SubmitWrite(i * kBlockBytes, blocks.back().view(), [&, i](const Status& status) {
      EXPECT_TRUE(status.ok()) << status;
      ++callback_counts[i];
      if (--left == 0) loop_.Stop();
    });
  }
  disk.Flush();
  loop_.Run();
  EXPECT_EQ(callback_counts, std::vector<int>(kWrites, 1));
  AlignedBuffer back(kBlockBytes);
  for (size_t i = 0; i < kWrites; ++i) {
    File& file = i % 100 == 99 ? **second : **first;
    ASSERT_TRUE(file.Read(i * kBlockBytes, kBlockBytes, back.data()).ok());
    EXPECT_EQ(std::string_view(back.data(), kBlockBytes), blocks[i].view()) << i;
  }
}

/// Only completions wake the loop here, and some arrive while it is processing earlier ones.
TEST_P(PosixDiskTest, NoFinishedWriteGoesUnnoticed) {
  PosixDisk disk(loop_, GetParam());
  const auto file = *disk.CreateZeroed(directory_ / "a", 128 * kBlockBytes);
  AlignedBuffer block;
  block.Append(std::string(kBlockBytes, 'b'));
  for (size_t round = 0; round < (GetParam() ? 400 : 8); ++round) {
    const size_t writes = 1 + round % 64;
    size_t done = 0;
    for (size_t i = 0; i < writes; ++i)
      file->SubmitWrite(2 * i * kBlockBytes, block.view(), [&](const Status&) { ++done; });
    disk.Flush();
    bool timed_out = false;
    const auto timeout = loop_.After(30'000'000, [&] { timed_out = true; });
    while (done < writes && !timed_out) loop_.RunOnce();
    ASSERT_EQ(done, writes) << "round " << round;
  }
}

TEST_P(PosixDiskTest, CreatesInBackground) {
  PosixDisk disk(loop_, GetParam());
  std::unique_ptr<File> file;
  disk.CreateZeroedInBackground(directory_ / "b", 3 << 20,
                                [&](StatusOr<std::unique_ptr<File>> created) {
                                  ASSERT_TRUE(created.ok()) << created.status();
                                  file = std::move(*created);
                                  loop_.Stop();
                                });
  loop_.Run();
  EXPECT_EQ(file->size(), 3u << 20);
  EXPECT_EQ(*disk.List(directory_.path()), std::vector<std::string>{"b"});
}

TEST_P(PosixDiskTest, AnAwaitedFileReadsAsZeros) {
  constexpr size_t kBytes = 8 << 20;
  PosixDisk disk(loop_, GetParam());
  StatusOr<std::unique_ptr<File>> file;
  disk.CreateZeroedInBackground(directory_ / "b", kBytes, [&](auto created) {
    file = std::move(created);
    loop_.Stop();
  });
  disk.Expedite();
  loop_.Run();
  ASSERT_TRUE(file.ok()) << file.status();
  ASSERT_EQ((*file)->size(), kBytes);
  const std::string block(kBlockBytes, 'x');
  ASSERT_TRUE((*file)->WriteNow(kBytes - kBlockBytes, block).ok());
  AlignedBuffer contents(kBytes);
  contents.Resize(kBytes);
  ASSERT_TRUE((*file)->Read(0, kBytes, contents.data()).ok());
  EXPECT_TRUE(contents.view() == std::string(kBytes - kBlockBytes, '\0') + block);
}

TEST_P(PosixDiskTest, RemovesInBackground) {
  PosixDisk disk(loop_, GetParam());
  ASSERT_TRUE(disk.CreateZeroed(directory_ / "a", 4096).ok());
  ASSERT_TRUE(disk.CreateZeroed(directory_ / "b", 4096).ok());
  disk.RemoveInBackground(directory_ / "missing");
  disk.RemoveInBackground(directory_ / "a");
  EXPECT_TRUE(disk.IsBeingRemoved(directory_ / "a"));
  EXPECT_FALSE(disk.IsBeingRemoved(directory_ / "b"));
  // Background jobs run in order, so once this file exists the removals are complete.
  disk.CreateZeroedInBackground(directory_ / "c", 4096, [&](auto) { loop_.Stop(); });
  loop_.Run();
  EXPECT_EQ(*disk.List(directory_.path()), (std::vector<std::string>{"b", "c"}));
  EXPECT_FALSE(disk.IsBeingRemoved(directory_ / "a"));
}

INSTANTIATE_TEST_SUITE_P(Modes, PosixDiskTest, testing::Bool());

TEST(LocalDirectory, NamesWhatIsWrong) {
  const Status missing = CheckLocalWritableDirectory("/nonexistent/disk1");
  EXPECT_FALSE(missing.ok());
  EXPECT_NE(MessageOf(missing).find("/nonexistent/disk1"), std::string_view::npos);
  EXPECT_TRUE(CheckLocalWritableDirectory("/tmp").ok());
}

}  // namespace
}  // namespace sixfold
