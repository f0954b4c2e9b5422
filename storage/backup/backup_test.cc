// Tests the formats, the catalog and restores on a synthetic log, without storage daemons. The
// simulator and the integration tests cover the running backup.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/random.h"
#include "core/base/utc_time.h"
#include "storage/backup/catalog/garbage_collector.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"
#include "storage/backup/restore/backup_check.h"
#include "storage/backup/restore/base_restore.h"
#include "storage/backup/restore/restored_placement.h"
#include "storage/backup/source/volume_source.h"
#include "storage/backup/upload/log_buffer.h"
#include "storage/backup/upload/marker_gaps.h"
#include "storage/backup/upload/retention.h"
#include "storage/copy/transfer/base_compare.h"
#include "storage/log/segment_log.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::backup {
namespace {

using testing::HasSubstr;
using Rows = std::map<std::string, std::string>;

class MapStore final : public ObjectStore {
 public:
  std::string url() const override { return "map:"; }
  Status Put(const std::string& name, std::string_view bytes) override {
    objects[name] = bytes;
    return OkStatus();
  }
  Status PutIfAbsent(const std::string& name, std::string_view bytes) override {
    return objects.contains(name) ? AlreadyExists("{}", name) : Put(name, bytes);
  }
  StatusOr<std::string> Get(const std::string& name) override {
    if (!objects.contains(name)) return NotFound("{}", name);
    return objects[name];
  }
  StatusOr<std::vector<cloud::ObjectInfo>> List(const std::string& prefix) override {
    std::vector<cloud::ObjectInfo> listed;
    for (const auto& [name, bytes] : objects) {
      if (name.starts_with(prefix) && !unlisted.contains(name))
        listed.push_back({name, bytes.size()});
    }
    return listed;
  }
  Status Delete(const std::string& name) override {
    objects.erase(name);
    return OkStatus();
  }

  std::map<std::string, std::string> objects;
  std::set<std::string> unlisted;
};

Status IgnoreProgress(std::string_view, uint64_t, uint64_t) { return OkStatus(); }

/// Writes a backup by hand. Each commit is one batch, and gets the next time from 10 on.
class BackupTest : public testing::Test {
 protected:
  BackupTest() {
    SystemRandom random;
    head_.timeline = {"demo", Uuid::Generate(random), 1};
  }

  void Commit(std::vector<Mutation> mutations, uint16_t flags = 0, uint32_t part = 0,
              std::vector<std::string> dropped = {}) {
    std::string record;
    EncodeRecord(
        {.flags = flags, .txn = TxnId(7), .epoch = Epoch(3), .wall_us = ++time_us_, .part = part},
        mutations, dropped, &record);
    BatchBuilder builder(tail_.end);
    builder.Append(record);
    BatchHeader header{.flags = flags ? uint16_t{kBatchParts} : uint16_t{0},
                       .volume = head_.timeline.volume,
                       .epoch = Epoch(3)};
    header.commit_time_us = time_us_;
    tail_.Chain(&header);
    const AlignedBuffer batch = builder.Finish(&header, head_.clocks.OffsetAt(time_us_));
    tail_ = {header.end_lsn, header.epoch, header.first_lsn, header.checksum};
    ASSERT_TRUE(RecordMarkerGaps(*BatchView::Parse(batch.view()), &head_).ok());
    ASSERT_TRUE(buffer_.Append(*BatchView::Parse(batch.view())).ok());
  }
  void Put(std::string_view key, std::string_view value) {
    Commit({{MutationKind::kPut, key, value}});
  }

  /// Stores the commits so far as a log object, and returns its full name.
  std::string Upload() {
    const auto [name, object] = buffer_.Take();
    head_.last_log = name;
    head_.latest_us = time_us_;
    EXPECT_TRUE(StoreObject(store_, head_.timeline.prefix() + name.ToString(), object).ok());
    StoreHead();
    return head_.timeline.prefix() + name.ToString();
  }
  void StoreHead() { EXPECT_TRUE(StoreObject(store_, head_.timeline.head_name(), head_).ok()); }

  /// Stores `rows` as a chunk at the current LSN.
  ExportManifest::Chunk StoreChunk(const Rows& rows, std::string end) {
    std::string body;
    for (const auto& [key, value] : rows) {
      PutLengthPrefixed(&body, key);
      PutFixed(&body, tail_.end.value());
      PutLengthPrefixed(&body, value);
    }
    PutFixed(&body, Checksum64(body));
    const ChunkName name{time_us_, ++nonce_};
    const std::string full_name = head_.timeline.prefix() + name.ToString();
    store_.objects[full_name] = SealObject(full_name, body);
    return {std::move(end), tail_.end, *HashOfChunk(body), body.size(), name};
  }

  void StoreExport(const ExportManifest& manifest, Lsn log_from) {
    if (head_.last_manifest.empty()) head_.earliest_us = time_us_ + 1;
    head_.last_manifest = {++time_us_, log_from, manifest.HighestLsn()};
    head_.latest_us = time_us_;
    const std::string name = head_.timeline.prefix() + head_.last_manifest.ToString();
    EXPECT_TRUE(StoreObject(store_, name, manifest).ok());
    StoreHead();
  }
  void StoreEmptyExport() {
    Put("first", "commit");
    Upload();
    StoreExport({.chunks = {{}}}, kFirstLogLsn);
  }

  /// Returns the rows of the keys in `held`, from a base store that holds only those.
  StatusOr<Rows> Restore(ObjectStore& store, const RecoveryPoint& point, const KeySpan& held = {},
                         const std::string& placement = "") {
    const TemporaryDirectory directory("restore");
    ASSIGN_OR_RETURN(const auto base,
                     RestoreBase(store, point,
                                 {.directory = directory / "base", .volume = head_.timeline.volume},
                                 {.group_bytes = 2,
                                  .replay_step_bytes = 1,
                                  .keys = KeySet(held),
                                  .placement = placement},
                                 IgnoreProgress));
    EXPECT_EQ(base->applied_lsn(), point.lsn);
    EXPECT_EQ(base->map().held().keys(), KeySet(held));
    RETURN_IF_ERROR(CheckRowsComplete(*base));
    Rows rows;
    const auto add = [&](std::string_view key, std::string_view value, Lsn) -> StatusOr<bool> {
      rows.emplace(key, value);
      return true;
    };
    RETURN_IF_ERROR((*base->Export())->Visit(held.begin, held.end, add, nullptr));
    rows.erase("first");
    return rows;
  }
  StatusOr<Rows> RestoreTo(int64_t time_us) {
    ASSIGN_OR_RETURN(const auto heads, LoadHeads(store_));
    ASSIGN_OR_RETURN(const RecoveryPoint point, PointAtTime(store_, heads, time_us));
    return Restore(store_, point);
  }

  /// Leaves a backup with two exports, and returns a point that only the first can restore.
  RecoveryPoint StoreTwoExports() {
    StoreEmptyExport();
    Put("a", "1");
    Upload();
    const RecoveryPoint early = *LatestPoint(store_, head_);
    Put("a", "2");
    Upload();
    Put("a", "3");
    Upload();
    StoreExport({{StoreChunk({{"a", "3"}}, "")}}, head_.last_log.from);
    return early;
  }

  /// Stores `count` log objects of incompressible rows, and then an export of the last row.
  void StoreLogAndExport(int count) {
    std::string value(1'000, '\0');
    for (int i = 0; i < count; ++i) {
      for (char& byte : value) byte = static_cast<char>(SystemRandom().Next64());
      Put("a", value);
      Upload();
    }
    Put("a", "small");
    Upload();
    StoreExport({{StoreChunk({{"a", "small"}}, "")}}, head_.last_log.from);
    Put("a", "small");
    Upload();
  }

  std::string FullName(const auto& name) const { return head_.timeline.prefix() + name.ToString(); }
  std::string LastChunk() {
    return FullName(
        LoadObject<ExportManifest>(store_, FullName(head_.last_manifest))->chunks[0].object);
  }

  MapStore store_;
  Head head_;
  LogTail tail_;
  LogBuffer buffer_ = LogBuffer::StartingAt(kFirstLogLsn, Lsn());
  int64_t time_us_ = 9;
  uint64_t nonce_ = 0;
};

TEST(BackupEnvelopeTest, RejectsEveryChangeTruncationAndRename) {
  const std::string stored = SealObject("name", "some rows");
  EXPECT_EQ(*UnsealObject("name", stored), "some rows");
  EXPECT_TRUE(absl::IsDataLoss(UnsealObject("other", stored).status()));
  for (size_t i = 0; i < stored.size(); ++i) {
    std::string changed = stored;
    changed[i] ^= 1;
    EXPECT_TRUE(absl::IsDataLoss(UnsealObject("name", changed).status())) << i;
    EXPECT_TRUE(absl::IsDataLoss(UnsealObject("name", stored.substr(0, i)).status())) << i;
  }
}

TEST(BackupBarrierTest, IsTheEndOfTheThirdShortestReliableLog) {
  std::vector<CopyReport> copies;
  for (uint64_t id = 1; id <= 4; ++id)
    copies.push_back({.copy = CopyId(id), .tail = {.end = Lsn(50 - 10 * id)}});
  EXPECT_EQ(BarrierOf(copies, Membership::Founding()), Lsn(30));
  copies[3].uncertain = true;
  EXPECT_EQ(BarrierOf(copies, Membership::Founding()), Lsn(40));
  copies[0].uncertain = true;
  EXPECT_EQ(BarrierOf(copies, Membership::Founding()), std::nullopt);
}

TEST_F(BackupTest, APartialRestoreReadsOnlyTheChunksOfItsKeys) {
  StoreEmptyExport();
  store_.objects.erase(FullName(head_.last_manifest));  // It would make up for a missing chunk.
  Put("a", "1");
  Put("k", "1");
  Put("m", "1");
  Put("x", "1");
  Upload();
  const ExportManifest manifest{{StoreChunk({{"a", "1"}}, "j"),
                                 StoreChunk({{"k", "1"}, {"m", "1"}}, "w"),
                                 StoreChunk({{"x", "1"}}, "")}};
  StoreExport(manifest, head_.last_log.from);
  Put("k", "2");
  Put("m", "2");
  Commit({{MutationKind::kDelete, "a", ""}, {MutationKind::kPut, "y", "2"}});
  Upload();
  const RecoveryPoint point = *LatestPoint(store_, head_);

  EXPECT_EQ(Restore(store_, point, {"l", ""}).value(), (Rows{{"m", "2"}, {"x", "1"}, {"y", "2"}}));
  store_.objects.erase(head_.timeline.prefix() + manifest.chunks[2].object.ToString());
  EXPECT_EQ(Restore(store_, point, {"", "l"}, "the placement").value(),
            (Rows{{std::string(kPlacementKey), "the placement"}, {"k", "2"}}));
  EXPECT_TRUE(absl::IsDataLoss(Restore(store_, point, {"l", ""}).status()));
}

TEST_F(BackupTest, RowSizesCountTheRowsThatTheLogLeaves) {
  const std::string value(100, 'v');
  const auto put_rows = [&](std::string_view table, int count) {
    for (int row = 0; row < count; ++row) Put(fmt::format("{}{:05}", table, row), value);
  };
  StoreEmptyExport();
  put_rows("appended", 8'000);
  for (int round = 0; round < 8; ++round) put_rows("updated", 1'000);
  put_rows("dropped", 2'000);
  Commit({}, 0, 0, {"dropped"});
  Upload();
  const RowSizes sizes =
      EstimateRowSizes(store_, *LatestPoint(store_, head_), IgnoreProgress).value();
  const auto bytes_of = [&](std::string_view table) {
    double sum = 0;
    for (const auto& [key, bytes] : sizes) sum += key.starts_with(table) ? bytes : 0;
    return sum;
  };
  EXPECT_NEAR(bytes_of("appended"), 8'000 * 145, 180'000);
  EXPECT_NEAR(bytes_of("updated"), 1'000 * 144, 70'000);
  EXPECT_EQ(bytes_of("dropped"), 0);
}

TEST_F(BackupTest, RestoresExactlyTheCommitsUpToATime) {
  StoreEmptyExport();
  std::vector<int64_t> times;
  for (int i = 0; i < 6; ++i) {
    Put("a", std::to_string(i));
    times.push_back(time_us_);
    if (i % 2 == 1) Upload();
  }
  for (int i = 0; i < 6; ++i) EXPECT_EQ(*RestoreTo(times[i]), (Rows{{"a", std::to_string(i)}}));
  for (const int64_t outside : {head_.earliest_us - 1, time_us_ + 1})
    EXPECT_TRUE(absl::IsOutOfRange(RestoreTo(outside).status()));
}

TEST_F(BackupTest, AppliesToEachChunkOnlyTheCommitsAboveItsLsn) {
  Commit({{MutationKind::kPut, "a", "1"}, {MutationKind::kMax, "z", "5"}});
  const auto low = StoreChunk({{"a", "1"}}, "m");
  Commit({{MutationKind::kPut, "a", "2"}, {MutationKind::kPut, "y", "old"}});
  // The chunk differs from what the log says, which shows that its older commits are skipped.
  const auto high = StoreChunk({{"y", "exported"}, {"z", "5"}}, "");
  Upload();
  StoreExport({{low, high}}, kFirstLogLsn);
  Commit({{MutationKind::kPut, kWindowFloorKey, "local"}, {MutationKind::kMax, "z", "3"}});
  Upload();
  EXPECT_EQ(*RestoreTo(time_us_), (Rows{{"a", "2"}, {"y", "exported"}, {"z", "5"}}));
  Commit({}, 0, 0, {"y"});
  Upload();
  EXPECT_EQ(*RestoreTo(time_us_), (Rows{{"a", "2"}, {"z", "5"}}));
}

TEST_F(BackupTest, RestoresALargeTransactionWholeOrNotAtAll) {
  StoreEmptyExport();
  const Lsn first_part = tail_.end;
  Commit({{MutationKind::kPut, "a", "1"}}, kPart, 0);
  Upload();
  const int64_t open_us = time_us_;
  Commit({{MutationKind::kPut, "b", "1"}}, kPart | kLastPart, 1);
  const std::string last = Upload();
  EXPECT_EQ(LoadObject<LogObject>(store_, last)->replay_from, first_part);
  EXPECT_EQ(*RestoreTo(open_us), Rows());
  EXPECT_EQ(*RestoreTo(time_us_), (Rows{{"a", "1"}, {"b", "1"}}));
}

TEST_F(BackupTest, AdvertisesNoPointInsideABacktrack) {
  StoreEmptyExport();
  Put("a", "before");
  const int64_t before_us = time_us_;
  Put(kBacktrackMarkerKey, "target");
  Commit(
      {{MutationKind::kPut, kBacktrackMarkerKey, "progress"}, {MutationKind::kPut, "a", "after"}});
  Upload();
  EXPECT_THAT(RestoreTo(time_us_).status().ToString(), HasSubstr("a backtrack was in progress"));
  std::string warning;
  const RecoveryPoint latest = *LatestPoint(store_, head_, [&](auto text) { warning = text; });
  EXPECT_EQ(*Restore(store_, latest), (Rows{{"a", "before"}}));
  EXPECT_THAT(warning, HasSubstr("a backtrack was in progress"));

  Commit({{MutationKind::kDelete, kBacktrackMarkerKey, ""}});
  Upload();
  EXPECT_THAT(
      LoadHead(store_, head_.timeline).value()->Periods(),
      testing::ElementsAre(Period{head_.earliest_us, before_us}, Period{time_us_, time_us_}));
  EXPECT_EQ(*RestoreTo(time_us_), (Rows{{"a", "after"}}));

  head_.gaps.clear();  // An older release has not recorded the backtrack.
  StoreHead();
  EXPECT_TRUE(absl::IsFailedPrecondition(RestoreTo(time_us_ - 1).status()));
}

TEST_F(BackupTest, FallsBackToAnOlderExport) {
  StoreTwoExports();
  const RecoveryPoint planned = *LatestPoint(store_, head_);
  for (const std::string& name : {LastChunk(), FullName(head_.last_manifest)}) {
    const std::string intact = store_.objects[name];
    store_.objects[name].back() ^= 1;
    EXPECT_EQ(*Restore(store_, planned), (Rows{{"a", "3"}}));
    // That restore has marked the object, so later points avoid it.
    std::string warning;
    EXPECT_LT(LatestPoint(store_, head_, [&](auto text) { warning = text; })->manifest,
              planned.manifest);
    EXPECT_THAT(warning, HasSubstr(name));
    store_.objects[name] = intact;
    EXPECT_EQ(LatestPoint(store_, head_)->manifest, planned.manifest);
  }
}

TEST_F(BackupTest, FindsTheTimesThatDamageAffects) {
  StoreEmptyExport();
  Put("a", "1");
  Upload();
  const int64_t intact_us = time_us_;
  Put("a", "2");
  const std::string damaged = Upload();
  Put("a", "3");
  Upload();
  StoreLogAndExport(1);
  const auto gaps = [&] {
    TimelineIndex index = *TimelineIndex::Load(store_, head_.timeline);
    return FindDamage(index, head_)->gaps;
  };
  EXPECT_THAT(gaps(), testing::IsEmpty());
  store_.objects.erase(damaged);
  EXPECT_THAT(gaps(), testing::ElementsAre(
                          Gap{Gap::Cause::kDamaged, intact_us, head_.last_manifest.time_us}));
  store_.objects.erase(LastChunk());
  head_.SetDamage(gaps());
  EXPECT_THAT(head_.Periods(), testing::ElementsAre(Period{head_.earliest_us, intact_us}));
}

TEST_F(BackupTest, NamesEachMissingOrDamagedObject) {
  StoreTwoExports();
  // No older export is left to make up for the damage.
  head_.earliest_us = head_.last_manifest.time_us;
  StoreHead();
  ASSERT_TRUE(GarbageCollector(store_, SystemClock(), "demo/").Collect(0).ok());
  Put("b", "1");
  Upload();
  Put("b", "2");
  Upload();
  const auto needed =
      *TimelineIndex::Load(store_, head_.timeline)->ObjectsOf(head_.last_manifest, head_.last_log);
  ASSERT_EQ(needed.size(), 5u);
  for (const std::string& name : needed) {
    const std::string intact = store_.objects[name];
    for (const bool missing : {false, true}) {
      store_.objects[name].pop_back();
      if (missing) store_.objects.erase(name);
      for (const Status& status :
           {RestoreTo(time_us_).status(),
            CheckAllObjects(store_, "demo", head_.timeline.volume, IgnoreProgress)}) {
        EXPECT_TRUE(absl::IsDataLoss(status)) << name << ": " << status;
        EXPECT_THAT(std::string(MessageOf(status)), HasSubstr(name));
      }
    }
    store_.objects[name] = intact;
  }
  EXPECT_TRUE(CheckAllObjects(store_, "demo", head_.timeline.volume, IgnoreProgress).ok());
}

TEST_F(BackupTest, RestoresDespiteALateListingAndADamagedHead) {
  StoreEmptyExport();
  Put("a", "1");
  const int64_t first_us = time_us_;
  Put("a", "2");
  store_.unlisted.insert(Upload());
  Put("a", "3");
  Upload();
  EXPECT_EQ(*RestoreTo(first_us), (Rows{{"a", "1"}}));
  store_.objects[head_.timeline.head_name()] = "damaged";
  EXPECT_EQ(*RestoreTo(time_us_), (Rows{{"a", "3"}}));
}

TEST_F(BackupTest, DerivesAMissingHeadUnlessOnlySnapshotsRemain) {
  const RecoveryPoint early = StoreTwoExports();
  EXPECT_THAT(*DeriveMissingHeads(store_, {}), testing::IsEmpty());
  store_.objects.erase(head_.timeline.head_name());
  const auto heads = *DeriveMissingHeads(store_, {{.point = early}});
  ASSERT_EQ(heads.size(), 1u);
  const RecoveryPoint latest = *LatestPoint(store_, heads[0]);
  EXPECT_EQ(*Restore(store_, latest), (Rows{{"a", "3"}}));
  EXPECT_THAT(*DeriveMissingHeads(store_, {{.point = latest}}), testing::IsEmpty());
}

TEST_F(BackupTest, RestoresByClockTimesAndRefusesThoseThatAStepHasSkipped) {
  constexpr int64_t kFutureUs = 1'000'000'000;
  head_.clocks.Add({time_us_, {time_us_, time_us_}});
  StoreEmptyExport();
  Put("a", "before");
  const int64_t before_us = time_us_;
  head_.clocks.Add({time_us_ + 1, {kFutureUs, time_us_ + 1}, time_us_});
  Put("a", "ahead");
  Put("a", "last");
  Upload();
  EXPECT_THAT(std::string(MessageOf(RestoreTo(kFutureUs / 2).status())),
              HasSubstr(FormatUtcTime(before_us) + " and " + FormatUtcTime(kFutureUs)));
  EXPECT_EQ(*RestoreTo(before_us), (Rows{{"a", "before"}}));
  EXPECT_EQ(*RestoreTo(kFutureUs), (Rows{{"a", "ahead"}}));
  EXPECT_EQ(LatestPoint(store_, head_)->time_us, kFutureUs + 1);
  // A derived head does not know the step, and must not take commit times for clock times.
  store_.objects[head_.timeline.head_name()] = "damaged";
  EXPECT_EQ(*RestoreTo(before_us), (Rows{{"a", "before"}}));
  EXPECT_THAT(std::string(MessageOf(RestoreTo(time_us_).status())), HasSubstr("lost its record"));
}

TEST_F(BackupTest, AStepAfterTheHeadDoesNotAffectItsTimes) {
  StoreEmptyExport();
  const Head earlier = head_;
  head_.clocks.Add({time_us_ + 1, {1'000'000'000, 1}, time_us_});
  Put("a", "later");
  Upload();
  EXPECT_EQ(PointAtTime(store_, {earlier}, earlier.latest_us).status(), OkStatus());
}

TEST_F(BackupTest, RefusesATimeThatTheClockOfAnOlderReleaseHasSkipped) {
  constexpr int64_t kUpgradeUs = 60'000'000, kFutureUs = 1'000'000'000;
  StoreEmptyExport();
  Put("a", "before");
  const int64_t before_us = std::exchange(time_us_, kFutureUs);
  Put("a", "ahead");
  head_.clocks.Add({time_us_ + 1, {kUpgradeUs, 1}, time_us_});
  Put("a", "upgraded");
  Upload();
  EXPECT_THAT(std::string(MessageOf(RestoreTo(kUpgradeUs / 2).status())),
              HasSubstr("safe time is " + FormatUtcTime(before_us)));
  EXPECT_EQ(*RestoreTo(before_us), (Rows{{"a", "before"}}));
}

/// A clock that the test sets.
struct SteppedClock final : Clock {
  uint64_t MonotonicNanos() const override { return monotonic_ms * 1'000'000; }
  int64_t WallMicros() const override { return wall_us; }

  uint64_t monotonic_ms = 100;
  int64_t wall_us = 100;
};

TEST_F(BackupTest, CollectsObjectsOnlyAfterThePeriodAndTheGraceHaveEnded) {
  const RecoveryPoint early = StoreTwoExports();
  SteppedClock clock;
  GarbageCollector collector(store_, clock, "demo/");
  EXPECT_EQ(collector.Collect(10)->pending_bytes, 0u);
  head_.earliest_us = head_.last_manifest.time_us;
  StoreHead();
  EXPECT_GT(collector.Collect(10)->pending_bytes, 0u);
  clock.monotonic_ms += 9;
  clock.wall_us += 1'000'000'000;  // This must not end the grace period.
  EXPECT_TRUE(collector.Collect(10).ok());
  EXPECT_EQ(*Restore(store_, early), (Rows{{"a", "1"}}));
  clock.monotonic_ms += 1;
  EXPECT_EQ(collector.Collect(10)->pending_bytes, 0u);
  EXPECT_TRUE(absl::IsDataLoss(Restore(store_, early).status()));
  EXPECT_EQ(*RestoreTo(time_us_), (Rows{{"a", "3"}}));
}

TEST_F(BackupTest, ASnapshotOutlivesItsTimelineAndCanBeCopied) {
  const Snapshot snapshot{.name = "early", .token = "t", .point = StoreTwoExports()};
  ASSERT_TRUE(CreateSnapshot(store_, snapshot).ok());
  EXPECT_TRUE(CreateSnapshot(store_, snapshot).ok());
  EXPECT_TRUE(
      absl::IsAlreadyExists(CreateSnapshot(store_, {.name = "early", .token = "u"}).status()));
  store_.objects.erase(head_.timeline.head_name());
  ASSERT_TRUE(GarbageCollector(store_, SystemClock(), "demo/").Collect(0).ok());
  MapStore other;
  ASSERT_TRUE(
      CopyObjects(store_, other, LoadSnapshot(store_, "early")->point, IgnoreProgress).ok());
  EXPECT_EQ(*Restore(other, snapshot.point), (Rows{{"a", "1"}}));

  store_.objects["snapshots/early"] = "damaged";
  EXPECT_TRUE(
      absl::IsDataLoss(GarbageCollector(store_, SystemClock(), "demo/").Collect(0).status()));
  store_.objects.erase("snapshots/early");
  ASSERT_TRUE(GarbageCollector(store_, SystemClock(), "demo/").Collect(0).ok());
  EXPECT_TRUE(store_.objects.empty());
}

TEST_F(BackupTest, NoSnapshotIsCreatedOfAPointThatHasExpired) {
  const RecoveryPoint early = StoreTwoExports();
  const auto create = [&](const std::string& name) {
    return CreateSnapshotOfRetainedPoint(store_, SteppedClock(), "job",
                                         {.name = name, .point = early});
  };
  EXPECT_TRUE(create("retained").ok());
  head_.earliest_us = head_.last_manifest.time_us;
  StoreHead();
  EXPECT_TRUE(absl::IsUnavailable(create("expired").status()));
  EXPECT_TRUE(absl::IsNotFound(LoadSnapshot(store_, "expired").status()));
}

TEST_F(BackupTest, RetentionCountsOnlyMeasuredTime) {
  constexpr int64_t kRetentionUs = 1'000'000, kRebootUs = 9'000'000;
  StoreTwoExports();
  const Head stored = head_;
  head_.clocks.Add({kRebootUs, {kRebootUs, 1}, time_us_});
  const BackupOptions options{.cluster_id = "demo", .retention_us = kRetentionUs};
  SpaceLimitedStore limited(store_, options);
  SteppedClock clock;
  clock.wall_us = 100 * kRebootUs;
  Retention retention(clock, options, limited, head_.timeline.volume);
  const auto earliest_at = [&](int64_t now_us) {
    return retention.Run({stored, head_, Shortage::kOrdinary, now_us})->current->earliest_us;
  };
  EXPECT_EQ(earliest_at(kRebootUs + kRetentionUs / 2), head_.earliest_us);
  EXPECT_EQ(earliest_at(kRebootUs + kRetentionUs), time_us_);
}

TEST_F(BackupTest, AHoldThatIsRenewedSurvivesACollectorWhoseClockIsAhead) {
  SteppedClock right, ahead;
  ahead.wall_us = kTimeMaxUs;
  Hold hold(store_, right, "job", StoreTwoExports());
  GarbageCollector collector(store_, ahead, "demo/");
  for (int pass = 0; pass < 3; ++pass) {
    right.wall_us += 600'000'000;
    hold.Renew();
    EXPECT_EQ(collector.Collect(10)->roots.size(), 1u);
    ahead.monotonic_ms += 10;
  }
  EXPECT_EQ(collector.Collect(10)->roots.size(), 0u);
}

/// Runs retention passes on a disk whose free space the test sets.
class BackupSpaceTest : public BackupTest {
 protected:
  /// Runs one pass, stores its head, and deletes what that has released.
  RetentionResult RunPass(Shortage shortage = Shortage::kOrdinary, uint64_t timeline_bytes = 0) {
    Retention retention(clock_, options_, limited_, head_.timeline.volume);
    const RetentionResult result =
        retention.Run({head_, head_, shortage, time_us_, timeline_bytes}).value();
    head_ = *result.current;
    StoreHead();
    EXPECT_TRUE(GarbageCollector(store_, clock_, "demo/").Collect(0).ok());
    for (const Period& period : head_.Periods()) {
      for (int64_t time_us = period.from_us; time_us <= period.to_us; ++time_us)
        EXPECT_EQ(PointAtTime(store_, {head_}, time_us).status(), OkStatus()) << time_us;
    }
    return result;
  }

  BackupDisk disk_;
  const BackupOptions options_{.cluster_id = "demo", .measure_disk = [this] { return disk_; }};
  const SteppedClock clock_{};
  SpaceLimitedStore limited_{store_, options_};
};

TEST_F(BackupSpaceTest, TheShareIsExceededWhileTheDiskHasRoom) {
  StoreEmptyExport();
  StoreLogAndExport(20);
  disk_ = {.free_bytes = 1'000'000, .reserve_bytes = 100'000, .share_bytes = 1'000};
  EXPECT_FALSE(RunPass().frees_space);
  EXPECT_TRUE(limited_.last_space().exceeds_share);
  EXPECT_THAT(head_.gaps, testing::IsEmpty());
  EXPECT_TRUE(limited_.Put(FullName(ChunkName{1, 1}), "rows").ok());
  disk_.free_bytes = disk_.reserve_bytes;
  EXPECT_TRUE(absl::IsResourceExhausted(limited_.Put(FullName(ChunkName{1, 2}), "rows")));
}

TEST_F(BackupSpaceTest, TheEndOfAnOldLogGoesFirstAndTheOldestPointLast) {
  StoreEmptyExport();
  Put("a", "before the error");
  Upload();
  const int64_t before_us = time_us_;
  StoreLogAndExport(20);
  const int64_t earliest_us = head_.earliest_us;
  EXPECT_TRUE(RunPass().frees_space);
  EXPECT_EQ(head_.Periods().size(), 2u);
  EXPECT_EQ(*RestoreTo(before_us), (Rows{{"a", "before the error"}}));

  for (int i = 0; i < 3; ++i) StoreLogAndExport(2);
  for (int pass = 0; pass < 50 && RunPass().frees_space;) ++pass;
  // The oldest point needs the next log object, which also has the time before the error.
  EXPECT_THAT(head_.Periods(),
              testing::ElementsAre(Period{earliest_us, before_us},
                                   Period{head_.last_manifest.time_us, head_.latest_us}));
  EXPECT_FALSE(limited_.Put(FullName(ChunkName{1, 1}), "rows").ok());
  EXPECT_FALSE(RunPass().frees_space);
  disk_ = {.free_bytes = 8, .reserve_bytes = 8};  // Small objects have used up the margin.
  EXPECT_FALSE(RunPass().frees_space);
  EXPECT_FALSE(RunPass(Shortage::kLastExport, 1).frees_space);  // It fits beside the old point.
  EXPECT_TRUE(RunPass(Shortage::kOldPoint, limited_.used_bytes() / 10 * 6).frees_space);
  EXPECT_EQ(head_.Periods().size(), 1u);
}

TEST_F(BackupSpaceTest, NothingIsReleasedUnlessThatFreesNeededSpace) {
  StoreEmptyExport();
  StoreLogAndExport(20);
  disk_.reserve_bytes = 1'000'000;  // Another program has filled the disk.
  EXPECT_FALSE(RunPass().frees_space);

  disk_.reserve_bytes = 0;
  const int64_t last_us = head_.last_manifest.time_us - 1;
  const Snapshot snapshot{.name = "all", .point = *PointAtTime(store_, {head_}, last_us)};
  ASSERT_TRUE(CreateSnapshot(store_, snapshot).ok());
  EXPECT_FALSE(RunPass().frees_space);
  EXPECT_THAT(head_.gaps, testing::IsEmpty());
}

}  // namespace
}  // namespace sixfold::storage::backup
