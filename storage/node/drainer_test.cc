#include "storage/node/drainer.h"

#include <gtest/gtest.h>

#include "storage/node/fed_layer_fixture.h"

namespace sixfold::storage {
namespace {

class AtOnceWorker final : public BackgroundWorker {
 public:
  void Run(std::function<void()> job, std::function<void()> done) override {
    job();
    done();
  }
};

class DrainerTest : public FedLayerTest {};

TEST_F(DrainerTest, SplitsAGroupThoughADrainIsDueAtEveryTick) {
  std::vector<std::unique_ptr<CopySlot>> slots;
  CopySlot& slot = *slots.emplace_back(std::make_unique<CopySlot>());
  slot.host = std::move(owned_host_);
  slot.base = *BaseStore::Open({.folder = folder_ / "base", .map_bytes = size_t{1} << 30});
  const SystemClock clock;
  Drainer drainer(loop_, clock, std::make_unique<AtOnceWorker>(), *feeder_, slots,
                  {.bytes = 1, .age_min_ms = 0});
  uint64_t txn = 0;
  const auto write_and_tick = [&](int times) {
    for (int i = 0; i < times; ++i) {
      Append(++txn);
      while (Advance()) {
      }
      drainer.Tick(kMaxLsn);
    }
  };
  write_and_tick(4);
  ASSERT_GT(drainer.drained(), Lsn());

  std::string split;
  EncodeControlRecord({.kind = RecordKind::kGroupSplit, .epoch = Epoch(1)},
                      GroupSplit{slot.base->group(0).id(), "key 000 of 003"}.Encode(), &split);
  AppendRecord(split);
  write_and_tick(10);
  EXPECT_EQ(slot.base->map().size(), 2u);
  const Lsn split_at = end();
  write_and_tick(3);
  EXPECT_GT(drainer.drained(), split_at);
}

}  // namespace
}  // namespace sixfold::storage
