#include "storage/node/checkpoint/checkpointer.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "test/lib/fed_layer_fixture.h"

namespace sixfold::storage {
namespace {

class InlineWorker final : public BackgroundWorker {
 public:
  void Run(std::function<void()> job, std::function<void()> done) override {
    job();
    done();
  }
};

/// Runs each job at once, but reports its completion only in Finish().
class DeferredWorker final : public BackgroundWorker {
 public:
  void Run(std::function<void()> job, std::function<void()> done) override {
    job();
    done_ = std::move(done);
  }
  void Finish() {
    if (done_ != nullptr) std::exchange(done_, nullptr)();
  }

 private:
  std::function<void()> done_;
};

class CheckpointClock final : public Clock {
 public:
  uint64_t MonotonicNanos() const override { return now_ms_ * 1'000'000; }
  int64_t WallMicros() const override { return 0; }
  void AdvanceMillis(uint64_t ms) { now_ms_ += ms; }

 private:
  uint64_t now_ms_ = 1'000;
};

class CheckpointerTest : public FedLayerTest {};

/// Checkpoints one copy under a clock that the test advances.
class CheckpointTest : public FedLayerTest {
 protected:
  static constexpr std::string_view kFirstKey = "key 000 of 001";

  void Start(const CheckpointOptions& options) {
    slot_ = slots_.emplace_back(std::make_unique<CopySlot>()).get();
    slot_->host = std::move(owned_host_);
    slot_->base =
        *BaseStore::Open({.directory = directory_ / "base", .map_bytes = size_t{1} << 30});
    auto worker = std::make_unique<DeferredWorker>();
    worker_ = worker.get();
    checkpointer_.emplace(loop_, clock_, std::move(worker), *feeder_, slots_, options);
  }
  void ApplyAll() {
    while (Advance()) {
    }
  }
  void Commit() {
    Append(++txn_);
    ApplyAll();
  }
  void DropFirstKey() {
    std::string record;
    EncodeRecord({.txn = TxnId(++txn_), .epoch = Epoch(1)}, {},
                 std::vector<std::string>{std::string(kFirstKey)}, &record);
    AppendRecord(record);
    ApplyAll();
  }
  void Pass(uint64_t ms) {
    for (uint64_t passed = 0; passed < ms; passed += 50) {
      clock_.AdvanceMillis(50);
      checkpointer_->Tick(kMaxLsn);
      worker_->Finish();
    }
  }
  bool BaseHasFirstKey() {
    std::string value;
    return slot_->base->GetNewest(kFirstKey, &value).value();
  }

  CheckpointClock clock_;
  std::vector<std::unique_ptr<CopySlot>> slots_;
  CopySlot* slot_ = nullptr;
  DeferredWorker* worker_ = nullptr;
  std::optional<Checkpointer> checkpointer_;
  uint64_t txn_ = 0;
};

TEST_F(CheckpointTest, ADropSurvivesACheckpointThatEndsWhileNoCopyServes) {
  Start({.bytes = 1, .age_min_ms = 0});
  Commit();
  checkpointer_->Tick(kMaxLsn);
  ASSERT_TRUE(BaseHasFirstKey());
  DropFirstKey();
  slot_->offline = true;
  worker_->Finish();
  slot_->offline = false;
  Pass(200);
  ASSERT_EQ(checkpointer_->checkpointed(), end());
  EXPECT_FALSE(BaseHasFirstKey());
}

TEST_F(CheckpointTest, ACopyThatReturnsTakesAForgottenDropFromItsLog) {
  Start({.bytes = 1, .age_min_ms = 0});
  Commit();
  Pass(50);
  ASSERT_TRUE(BaseHasFirstKey());
  DropFirstKey();
  feeder_->ForgetCheckpointed(end());  // The other copy of the AZ has checkpointed it.
  Pass(200);
  ASSERT_EQ(checkpointer_->checkpointed(), end());
  EXPECT_FALSE(BaseHasFirstKey());
}

TEST_F(CheckpointTest, ReportsWhenTheBaseStoresHaveBeenTrimmed) {
  Start({.bytes = 1, .age_min_ms = 0});
  Commit();
  Pass(500);
  EXPECT_FALSE(checkpointer_->may_trim_base_stores());
  DropFirstKey();
  for (int i = 0; i < 10 && checkpointer_->checkpointed() < end(); ++i) Pass(50);
  EXPECT_TRUE(checkpointer_->may_trim_base_stores());
  Pass(500);
  EXPECT_FALSE(checkpointer_->may_trim_base_stores());
}

TEST_F(CheckpointTest, AFailedMoveOfTheRecentLayerIsRetriedWithoutAnotherCheckpoint) {
  Start({.bytes = 1, .age_min_ms = 0});
  RecentLayer& recent = feeder_->recent();
  const std::string first = recent.env().directory();
  // The move fails because the name of the second environment is taken by a non-empty directory.
  ASSERT_TRUE(std::filesystem::create_directories(
      fmt::format("{}-{}-2/other", directory_ / "recent/recent",
                  recent.progress().page().generation.load() / 2)));
  Commit();
  Pass(200);
  ASSERT_EQ(recent.covered_from(), end());
  ASSERT_EQ(recent.env().directory(), first);
  Pass(5'000);
  EXPECT_NE(recent.env().directory(), first);
  EXPECT_FALSE(std::filesystem::exists(first));
}

TEST_F(CheckpointTest, AForcedCheckpointSparesYoungSnapshots) {
  Start({});
  Commit();
  Pass(2'000);
  const Lsn snapshot = end();
  Commit();
  checkpointer_->ForceCheckpoint();
  Pass(950);
  EXPECT_LE(feeder_->recent().progress().page().checkpoint_target.load(), snapshot.value());
  EXPECT_LE(checkpointer_->checkpointed(), snapshot);
  Pass(50);
  EXPECT_EQ(checkpointer_->checkpointed(), end());
}

TEST_F(CheckpointTest, RepeatedRequestsDoNotPostponeAForcedCheckpoint) {
  Start({});
  Commit();
  const Lsn first = end();
  for (int i = 0; i < 10; ++i) {
    checkpointer_->ForceCheckpoint();
    Pass(100);
    Commit();
  }
  EXPECT_EQ(checkpointer_->checkpointed(), first);
}

TEST_F(CheckpointTest, AForcedCheckpointOfOldCommitsStartsAtOnce) {
  Start({});
  Commit();
  Pass(2'000);
  ASSERT_EQ(checkpointer_->checkpointed(), Lsn());
  checkpointer_->ForceCheckpoint();
  Pass(50);
  EXPECT_EQ(checkpointer_->checkpointed(), end());
}

TEST_F(CheckpointTest, AnIdleVolumeIsCheckpointed) {
  Start({.idle_ms = 5'000, .idle_log_bytes = 4 * kBlockBytes});
  for (int second = 0; second < 8; ++second) {
    for (int i = 0; i < 4; ++i) Commit();
    Pass(1'000);
  }
  Pass(3'000);
  EXPECT_FALSE(checkpointer_->idle());
  EXPECT_EQ(checkpointer_->checkpointed(), Lsn());
  Pass(2'000);
  EXPECT_EQ(checkpointer_->checkpointed(), end());
  Commit();  // A trickle neither ends the idleness nor causes a checkpoint.
  Pass(6'000);
  EXPECT_TRUE(checkpointer_->idle());
  EXPECT_LT(checkpointer_->checkpointed(), end());
}

TEST_F(CheckpointTest, ACheckpointStartsBeforeTheRecentLayerIsFull) {
  OpenFeeder(size_t{16} << 20);
  Start({.age_min_ms = 0});
  for (int i = 0; i < 200 && checkpointer_->checkpointed() == Lsn(); ++i) {
    Append(++txn_, 0, 0, 256 << 10);
    ApplyAll();
    ASSERT_FALSE(feeder_->recent().full());
    Pass(50);
  }
  EXPECT_GT(checkpointer_->checkpointed(), Lsn());
}

TEST_F(CheckpointerTest, SplitsAGroupThoughACheckpointIsDueAtEveryTick) {
  std::vector<std::unique_ptr<CopySlot>> slots;
  CopySlot& slot = *slots.emplace_back(std::make_unique<CopySlot>());
  slot.host = std::move(owned_host_);
  slot.base = *BaseStore::Open({.directory = directory_ / "base", .map_bytes = size_t{1} << 30});
  const SystemClock clock;
  Checkpointer checkpointer(loop_, clock, std::make_unique<InlineWorker>(), *feeder_, slots,
                            {.bytes = 1, .age_min_ms = 0});
  uint64_t txn = 0;
  const auto write_and_tick = [&](int times) {
    for (int i = 0; i < times; ++i) {
      Append(++txn);
      while (Advance()) {
      }
      checkpointer.Tick(kMaxLsn);
    }
  };
  write_and_tick(4);
  ASSERT_GT(checkpointer.checkpointed(), Lsn());

  std::string split;
  EncodeControlRecord({.kind = RecordKind::kGroupSplit, .epoch = Epoch(1)},
                      GroupSplitRecord{slot.base->map().group(0).id, "key 000 of 003"}.Encode(),
                      &split);
  AppendRecord(split);
  write_and_tick(10);
  EXPECT_EQ(slot.base->map().size(), 2u);
  const Lsn split_at = end();
  write_and_tick(3);
  EXPECT_GT(checkpointer.checkpointed(), split_at);
}

}  // namespace
}  // namespace sixfold::storage
