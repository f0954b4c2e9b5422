// Tests base stores whose checkpoints write sorted runs.
#include <filesystem>
#include <fstream>

#include "storage/copy/clone/base_clone.h"
#include "storage/copy/runs/run_filter.h"
#include "storage/copy/transfer/base_compare.h"
#include "test/lib/group_split_fixture.h"

namespace sixfold::storage {

namespace {

class TinyRunsTest : public GroupSplitTest {
 protected:
  void SetUp() override { UseTinyRuns(); }

  void Advance(int changes) {
    ChangeSome(changes);
    HoldSnapshot();
    for (; seen_.size() > 4; seen_.erase(seen_.begin())) registry_.held.erase(seen_.begin()->first);
    CheckpointAll();
  }
  void WriteSomeRuns() {
    Advance(600);
    for (int i = 0; i < 4; ++i) Advance(40);
    ASSERT_GE(store_->totals().runs, 4u);
  }
  uint64_t HashOf(const BaseStore& store) const { return store.RangeHash(Lsn(lsn_)).value(); }
  /// Lowers the last byte of each occurrence of `bytes` in the data file.
  void Damage(const std::string& bytes) {
    std::fstream file(store_->directory() + "/pg-1/data.mdb");
    const std::string all(std::istreambuf_iterator<char>(file), {});
    for (size_t at = all.find(bytes); at != all.npos; at = all.find(bytes, at + 1))
      file.seekp(static_cast<std::streamoff>(at + bytes.size() - 1)).put('!');
  }
};

TEST_F(TinyRunsTest, SnapshotsSurviveMergesSplitsMovesAndRestarts) {
  size_t most_runs = 0;
  for (int round = 1; round <= 150 && !HasFailure(); ++round) {
    const std::string cut = AnyKey(random_).substr(0, kMaxPlainKeyBytes);
    const GroupId group = store_->map().group(store_->map().IndexOf(cut)).id;
    if (round % 5 == 0 && !store_->has_pending_splits())
      LogSplit(group, round % 10 == 0 ? "" : cut);
    if (round % 23 == 0) store_->BeginMove(group, kHomeMount).IgnoreError();
    Advance(round % 9 == 0 ? 300 : 30);
    const uint64_t hash = HashOf(*store_);
    Step(20'000);
    ASSERT_EQ(store_->AdvanceMove(20'000).status(), OkStatus());
    MergeRuns(round % 4);
    if (round % 31 == 0) Restart();
    ExpectAll(*NewView());
    EXPECT_EQ(HashOf(*store_), hash);
    EXPECT_EQ(store_->Verify(), OkStatus());
    most_runs = std::max(most_runs, store_->totals().runs);
  }
  EXPECT_GT(most_runs, run_options_.fan_in);
  EXPECT_GT(store_->map().changes(), 10u);
  MergeRuns(1'000);
  EXPECT_EQ(store_->totals().run_bytes, 0u);
  ExpectAll(*NewView());
}

TEST_F(TinyRunsTest, BatchesOfRowsIncludeTheRuns) {
  WriteSomeRuns();
  const auto view = NewView();
  view->Renew(Lsn(lsn_), Lsn());
  BaseCursor cursor(*view);
  std::vector<Rows::value_type> read;
  ASSERT_EQ(cursor.SeekForward(""), OkStatus());
  while (cursor.valid() && cursor.key() < "k") {
    RowView rows[5];
    for (const RowView& row : std::span(rows, cursor.TakeRows("k", rows).value()))
      read.emplace_back(row.key, row.value);
  }
  EXPECT_EQ(read, std::vector(rows_.begin(), rows_.lower_bound("k")));
}

TEST_F(TinyRunsTest, ImagesAndClonesIncludeTheRuns) {
  WriteSomeRuns();
  MergeRuns(1);
  const uint64_t hash = HashOf(*store_);
  const auto rebuilt = Rebuild("rebuilt", *BaseImage::Of(*store_).value()).value();
  ASSERT_EQ(CloneBase(*store_, Options("clone")), OkStatus());
  MergeRuns(1'000);
  const auto clone = Open("clone");
  EXPECT_GT(std::min(clone->totals().runs, rebuilt->totals().runs), 0u);
  for (const BaseStore* each : {store_.get(), rebuilt.get(), clone.get()})
    EXPECT_EQ(HashOf(*each), hash);
}

TEST_F(TinyRunsTest, OnlyAGroupWithRunsHasTheNewFormat) {
  const auto format = [&] {
    const auto group = store_->OpenGroup(0).value();
    return ReadGroupState(group->BeginRead().value()->get(), group->tables())->version;
  };
  run_options_.allowed = [] { return false; };
  Restart();
  for (const int changes : {600, 10}) Advance(changes);
  EXPECT_EQ(format(), GroupState::kWithoutRuns);
  UseTinyRuns();
  Advance(10);
  EXPECT_EQ(format(), GroupState::kWithRuns);
  MergeRuns(1'000);
  EXPECT_EQ(format(), GroupState::kWithoutRuns);
  ExpectAll(*NewView());
}

TEST_F(TinyRunsTest, TheRowsOfADroppedTableDoNotReturn) {
  Log(Lsn(1), {{kPut, "s", "before"}, {kPut, "t/1", "row"}, {kPut, "u", "after"}});
  MustCheckpoint(Lsn(1));
  ASSERT_EQ(store_->totals().runs, 1u);
  LogCheckpointBatch drop;
  drop.AddDropped("t/", Lsn(2));
  ASSERT_TRUE(store_->Checkpoint(drop, Lsn(2), {}).ok());
  EXPECT_FALSE(store_->HasUntrimmed({}));
  MergeRuns(10);
  EXPECT_EQ(Get(Lsn(2), "s") + Get(Lsn(2), "t/1") + Get(Lsn(2), "u"), "beforenoneafter");
}

TEST_F(TinyRunsTest, ACounterContinuesFromItsValueInARun) {
  Log(Lsn(1), {{kPut, "counter", "7"}});
  MustCheckpoint(Lsn(1));
  std::string value;
  ASSERT_TRUE(store_->GetNewest("counter", &value).value());
  Log(Lsn(2), {{MutationKind::kMax, "counter", "5"}});
  MustCheckpoint(Lsn(2));
  EXPECT_EQ(value + Get(Lsn(2), "counter"), "77");
}

TEST_F(TinyRunsTest, ARepairReplacesTheVersionsInRuns) {
  WriteSomeRuns();
  const std::string chunk = store_->Export().value()->ChunkOf("050", "150").value();
  Advance(60);
  ASSERT_EQ(store_->ReplaceRows("050", "150", chunk), OkStatus());
  MergeRuns(1'000);
  EXPECT_EQ(store_->Export().value()->ChunkOf("050", "150").value(), chunk);
}

TEST_F(TinyRunsTest, ACorruptRunDoesNotRevealTheOlderRow) {
  Log(Lsn(1), {{kPut, "a", "old"}});
  MustCheckpoint(Lsn(1));
  MergeRuns(1);
  Log(Lsn(2), {{kPut, "a", "the new value"}});
  MustCheckpoint(Lsn(2));
  Damage("the new value");
  EXPECT_TRUE(Get(Lsn(2), "a").starts_with("block "));
  EXPECT_TRUE(absl::IsDataLoss(store_->Verify()));
  EXPECT_TRUE(absl::IsDataLoss(store_->RangeHash(Lsn(2)).status()));
  EXPECT_TRUE(absl::IsDataLoss(store_->MergeRuns({}, {}).status()));
}

TEST_F(TinyRunsTest, ADamagedNameHidesNeitherAFilterNorABlock) {
  for (char key = 'a'; key <= 'z'; ++key) Log(Lsn(++lsn_), {{kPut, {&key, 1}, "new"}});
  CheckpointAll();
  Damage(SortedRun().FilterPrefix() + "n");
  ASSERT_EQ(Get(Lsn(lsn_), "m"), "new");
  Damage(SortedRun().BlockPrefix() + "z");
  EXPECT_TRUE(Get(Lsn(lsn_), "m").starts_with("block "));
}

TEST_F(TinyRunsTest, AHashWithChangesPredictsTheirCheckpoint) {
  WriteSomeRuns();
  ChangeSome(100);
  LogCheckpointBatch changes, none;
  for (const auto& [lsn, bytes] : log_) {
    std::string_view input = *bytes;
    ASSERT_EQ(changes.Add(lsn, RecordView::Parse(&input, Lsn(0)).value()), OkStatus());
  }
  changes.AddDropped("07", Lsn(++lsn_));
  const auto hash_with = [&](CheckpointBatch& batch) {
    return DigestWithChanges(*store_->Export().value(), batch, "02", "", SIZE_MAX).value().hash;
  };
  const uint64_t predicted = hash_with(changes);
  EXPECT_NE(hash_with(none), predicted);
  ASSERT_TRUE(store_->Checkpoint(changes, Lsn(lsn_), {}).ok());
  EXPECT_EQ(HashOfChunk(store_->Export().value()->ChunkOf("02", "").value()).value(), predicted);
}

/// Has the default thresholds, and a group of about 12 MB.
class DefaultRunsTest : public GroupSplitTest {
 protected:
  static constexpr uint64_t kRows = 50'000, kRowBytes = 200;

  void SetUp() override {
    run_options_.allowed = [] { return true; };
    Restart();
    for (uint64_t i = 0; i < kRows; ++i) Change(kPut, i);
    CheckpointAll();
  }
  void Change(MutationKind kind, uint64_t row, std::string_view suffix = "") {
    Log(Lsn(++lsn_), {{kind, fmt::format("{:08}{}", row, suffix), std::string(kRowBytes, 'v')}});
  }
  void UpdateAtRandom(uint64_t rows) {
    for (uint64_t i = 0; i < rows; ++i) Change(kPut, random_.Uniform(kRows));
    CheckpointAll();
  }
  uint64_t FileBytes() const {
    return std::filesystem::file_size(store_->directory() + "/pg-1/data.mdb");
  }
};

TEST_F(DefaultRunsTest, SpaceAndWritesStayBoundedUnderRandomUpdates) {
  constexpr uint64_t kCheckpoints = 100, kUpdates = 500;
  const uint64_t loaded_bytes = FileBytes();
  uint64_t merged_bytes = 0;
  for (uint64_t i = 0; i < kCheckpoints; ++i) {
    UpdateAtRandom(kUpdates);
    for (int slice = 0; slice < 100; ++slice) {
      const PlannedMerge merge = store_->NextMerge(1).value();
      if (merge.urgency == PlannedMerge::Urgency::kOptional) break;
      merged_bytes += store_->MergeRuns(merge, {}).value().bytes;
    }
    ASSERT_LE(store_->totals().runs, 2 * run_options_.fan_in);
  }
  EXPECT_LT(FileBytes(), loaded_bytes * 3 / 2);
  // A page for each update would be 20 times its row.
  EXPECT_LT(merged_bytes, 5 * kCheckpoints * kUpdates * kRowBytes);
}

TEST_F(DefaultRunsTest, BulkChangesBypassTheRuns) {
  for (uint64_t i = 0; i < 5'000; ++i) {
    Change(kPut, kRows + i);
    Change(kDelete, i);
    Change(kPut, kRows / 2 + i);
  }
  CheckpointAll();
  EXPECT_LT(store_->totals().run_bytes,
            3 * run_options_.dense_leaf_bytes);  // The ends of the ranges.
}

TEST_F(DefaultRunsTest, AQueueOfLargeRowsReusesItsSpace) {
  constexpr uint64_t kQueueRows = 2'000, kRounds = 10;
  const std::string value(1'500, 'v');
  const auto key_of = [](uint64_t row) { return fmt::format("0-queue{:08}", row); };
  const uint64_t loaded_bytes = FileBytes();
  for (uint64_t row = 0; row < kRounds * kQueueRows; ++row) {
    Log(Lsn(++lsn_), {{kPut, key_of(row), value}});
    if (row >= kQueueRows) Log(Lsn(++lsn_), {{kDelete, key_of(row - kQueueRows), ""}});
    if ((row + 1) % kQueueRows == 0) CheckpointAll();
  }
  EXPECT_LT(FileBytes() - loaded_bytes, kRounds / 2 * kQueueRows * 4'096);
}

TEST_F(DefaultRunsTest, ScatteredDeletionsGoToARun) {
  for (int i = 0; i < 300; ++i) Change(kDelete, random_.Uniform(kRows));
  CheckpointAll();
  EXPECT_GT(store_->totals().run_bytes, 250u * 8);
}

TEST_F(DefaultRunsTest, SamplesCountTheKeysThatOnlyRunsHave) {
  for (int run = 0; run < 2; ++run) {
    for (uint64_t i = 0; i < kRows; i += 4) Change(kPut, i, "+");
    UpdateAtRandom(1'000);
  }
  ASSERT_EQ(store_->totals().runs, 2u);
  const auto view = NewView();
  view->Renew(Lsn(lsn_), Lsn());
  const auto estimate = [&](std::string_view begin, std::string_view end) {
    KeySample sample;
    EXPECT_EQ(view->Sample(begin, end, 64, &sample), OkStatus());
    double rows = 0;
    for (const SampledKey& key : sample) rows += static_cast<double>(key.rows);
    return rows;
  };
  EXPECT_NEAR(estimate("0", "1"), 1.25 * kRows, 0.08 * kRows);
  EXPECT_EQ(estimate("00001000", "00001008"), 10);
}

TEST_F(DefaultRunsTest, ADiskThatIsLowOnSpaceGetsNoRuns) {
  store_->SetSpaceLevel(SpaceLevel::kLow);
  UpdateAtRandom(100);
  EXPECT_EQ(store_->totals().runs, 0u);
}

TEST_F(DefaultRunsTest, ACheckpointOnAFullDiskNeedsLittleMoreSpaceThanItsChanges) {
  constexpr uint64_t kUpdates = 2'000;
  store_->SetSpaceLevel(SpaceLevel::kFull);
  const uint64_t before = FileBytes();
  UpdateAtRandom(kUpdates);
  EXPECT_LT(FileBytes() - before, 2 * kUpdates * kRowBytes);
}

TEST_F(DefaultRunsTest, ASplitMakesNoMergeOverdue) {
  LogSplit(GroupId(1), fmt::format("{:08}", kRows / 2));
  for (int run = 0; run < 3; ++run) UpdateAtRandom(5'000);
  for (int step = 0; step < 100 && store_->has_pending_splits(); ++step) {
    Step(1 << 20);
    EXPECT_NE(store_->NextMerge(0)->urgency, PlannedMerge::Urgency::kOverdue);
  }
  for (const size_t skipped : {0, 1})
    EXPECT_EQ(store_->NextMerge(0, {skipped})->index, 1 - skipped);
}

TEST_F(DefaultRunsTest, MergesWaitForALongReader) {
  UpdateAtRandom(10'000);
  auto reader = store_->Export().value();
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(store_->MergeRuns({}, {}).ok());
  EXPECT_EQ(store_->MergeRuns({}, {})->bytes, 0u);
  reader.reset();
  EXPECT_GT(store_->MergeRuns({}, {})->bytes, 0u);
}

TEST(RunFilterTest, HidesNoKeyEvenIfCorrupt) {
  std::vector<uint64_t> hashes;
  for (size_t i = 0; i < RunOptions().filter_keys; ++i)
    hashes.push_back(RunFilterHash(std::to_string(i)));
  const std::string filter = BuildRunFilter("name", hashes), zeros(filter.size(), '\0');
  size_t false_positives = 0;
  for (const uint64_t hash : hashes) {
    EXPECT_TRUE(RunFilterMayContain("name", filter, hash));
    EXPECT_TRUE(RunFilterMayContain("name", zeros, hash));
    false_positives += RunFilterMayContain("name", filter, ~hash);
  }
  EXPECT_LT(false_positives, hashes.size() / 50);
}

}  // namespace

}  // namespace sixfold::storage
