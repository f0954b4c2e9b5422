// Tests which writes a simulated disk fault affects, and how.
#include "storage/node/disk/fault_disk.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "core/base/disk/posix_disk.h"
#include "core/base/disk/temporary_directory.h"

namespace sixfold::storage {
namespace {

class FaultDiskTest : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(directory_ / "bad");
    std::filesystem::create_directories(directory_ / "good");
    block_.Resize(kBlockBytes);
  }
  void TearDown() override {
    bad_.reset();
    good_.reset();
  }
  void Make() {
    bad_ = *disk_.CreateZeroed(directory_ / "bad/file", kBlockBytes);
    good_ = *disk_.CreateZeroed(directory_ / "good/file", kBlockBytes);
  }
  void Write(File& file, bool* done) {
    file.SubmitWrite(0, block_.view(), [done](Status status) {
      EXPECT_TRUE(status.ok()) << status;
      *done = true;
    });
    disk_.Flush();
  }
  template <typename Condition>
  bool Until(Condition condition) {
    for (int i = 0; i < 5000 && !condition(); ++i) {
      const auto wake = loop_.After(1000, [this] { loop_.Stop(); });
      loop_.Run();
    }
    return condition();
  }
  uint64_t NowUs() const { return clock_.MonotonicNanos() / 1000; }

  EventLoop loop_;
  PosixDisk posix_{loop_};
  SystemClock clock_;
  SeededRandom random_{1};
  FaultDisk disk_{posix_, loop_, clock_, random_};
  const TemporaryDirectory directory_{"fault"};
  std::unique_ptr<File> bad_, good_;
  AlignedBuffer block_{kBlockBytes};
};

TEST_F(FaultDiskTest, AFailureHoldsTheWritesOfItsDirectoryUntilItIsOver) {
  Make();
  const uint64_t until_us = NowUs() + 300'000;
  disk_.Inject({.directory = directory_ / "bad", .blocks = true, .until_us = until_us});
  bool bad = false, good = false;
  Write(*bad_, &bad);
  Write(*good_, &good);
  EXPECT_EQ(disk_.held_writes(), 1u);
  ASSERT_TRUE(Until([&] { return good; }));
  ASSERT_TRUE(Until([&] { return bad; }));
  EXPECT_GE(NowUs(), until_us);
  bool again = false;
  Write(*bad_, &again);
  EXPECT_EQ(disk_.held_writes(), 0u);
  EXPECT_TRUE(Until([&] { return again; }));
}

TEST_F(FaultDiskTest, CongestionDelaysEachWrite) {
  Make();
  disk_.Inject({.directory = directory_ / "bad",
                .min_us = 20'000,
                .max_us = 30'000,
                .until_us = NowUs() + 60'000'000});
  for (int i = 0; i < 3; ++i) {
    const uint64_t began_us = NowUs();
    bool done = false;
    Write(*bad_, &done);
    ASSERT_TRUE(Until([&] { return done; }));
    EXPECT_GE(NowUs(), began_us + 20'000);
  }
}

TEST_F(FaultDiskTest, ANewFaultReplacesOrEndsThePreviousOne) {
  Make();
  const std::string bad = directory_ / "bad";
  disk_.Inject({.directory = bad, .blocks = true, .until_us = NowUs() + 60'000'000});
  bool done = false;
  Write(*bad_, &done);
  EXPECT_EQ(disk_.held_writes(), 1u);
  disk_.Inject({.directory = bad, .blocks = true, .until_us = NowUs()});
  EXPECT_EQ(disk_.held_writes(), 0u);
  EXPECT_TRUE(Until([&] { return done; }));
}

TEST_F(FaultDiskTest, ClosingAFileDropsItsHeldWrites) {
  Make();
  disk_.Inject({.directory = directory_ / "bad", .blocks = true, .until_us = NowUs() + 10'000});
  bool done = false;
  Write(*bad_, &done);
  bad_.reset();
  EXPECT_EQ(disk_.held_writes(), 0u);
  const uint64_t later_us = NowUs() + 20'000;
  EXPECT_TRUE(Until([&] { return NowUs() >= later_us; }));
  EXPECT_FALSE(done);
}

}  // namespace
}  // namespace sixfold::storage
