// Tests one storage daemon by sending it the individual messages of writers and peers.
#include "storage/node/storage_node.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>

#include "core/base/disk/posix_disk.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/net/posix_network.h"
#include "storage/node/copy_switch.h"
#include "storage/node/repair/peer_catch_up.h"
#include "storage/node/striping/disk_commands.h"
#include "storage/quorum/messages.h"
#include "storage/recent/recent_files.h"
#include "storage/recent/recent_layer.h"
#include "test/lib/test_uuids.h"

namespace sixfold::storage {
namespace {

/// Implements a writer's end of a connection.
struct TestWriter {
  std::unique_ptr<Connection> connection;
  Uuid id;
  Epoch epoch;
  bool greeted = false;
  bool promised = false;
  bool closed = false;
  std::vector<Ack> acks;
  std::vector<FetchReply> fetched;
  std::map<CopyId, CopyReport> reports;  // From the last promise reply.
  LogTail tail;
  Lsn vdl;  // The VDL that new batches announce.

  void OnMessage(uint16_t type, std::string_view body) {
    switch (static_cast<MessageType>(type)) {
      case MessageType::kHelloReply:
        greeted = true;
        break;
      case MessageType::kPromiseReply: {
        const auto reply = PromiseReply::Decode(body);
        for (const CopyReport& copy : reply->copies) {
          promised |= copy.accepted;
          reports[copy.copy] = copy;
        }
        break;
      }
      case MessageType::kAck:
        acks.push_back(*Ack::Decode(body));
        break;
      case MessageType::kFetchReply:
        fetched.push_back(*FetchReply::Decode(body));
        break;
      default:
        break;
    }
  }
  void Send(MessageType type, std::string_view head, std::string_view rest = {}) {
    connection->Send(static_cast<uint16_t>(type), head, rest);
  }
  /// Appends a batch at `tail`, and advances `tail`.
  void Append(bool opens, const Mutation& mutation = {MutationKind::kPut, "k", "v"}) {
    AppendAll(opens, {mutation});
  }
  void AppendAll(bool opens, const std::vector<Mutation>& mutations) {
    std::string record;
    EncodeRecord({.txn = TxnId(1), .epoch = epoch}, mutations, {}, &record);
    AppendRecord(opens, record);
  }
  void AppendRecord(bool opens, std::string_view record) {
    BatchBuilder builder(tail.end + (opens ? 64 * kBlockBytes * epoch.value() : 0));
    builder.Append(record);
    BatchHeader header;
    header.flags = opens ? kBatchOpensEpoch : 0;
    header.volume = kVolume;
    header.epoch = epoch;
    header.vdl = vdl;
    tail.Chain(&header);
    const AlignedBuffer padded = builder.Finish(&header);
    Send(MessageType::kAppend, AppendView::EncodeHead(epoch),
         padded.view().substr(0, header.unpadded_bytes()));
    tail = {header.end_lsn, epoch, header.first_lsn, header.checksum};
  }
  /// Returns true if both copies have acknowledged every batch.
  bool Acknowledged() const {
    size_t copies = 0;
    if (acks.empty()) return false;
    for (const CopyAck& copy : acks.back().copies)
      copies += copy.state == AckState::kFollowing && copy.end == tail.end;
    return copies == 2;
  }
};

class StorageNodeTest : public testing::Test {
 protected:
  void SetUp() override {
    NodeOptions& options = options_;
    options.cluster_id = "n" + std::to_string(::getpid());
    options.az = "az-a";
    options.data_dir = directory_.path();
    options.address = "unix:" + directory_ / "storage.sock";
    options.mounts = {directory_ / "d1", directory_ / "d2"};
    for (const std::string& mount : options.mounts) {
      std::filesystem::create_directories(mount);
      options.copy_directories.push_back(mount + "/sixfold-" + options.cluster_id + "/copy");
    }
    options.create = true;
    options.volume = kVolume;
    options.log.segment_bytes = 64 << 10;
    cluster_ = options.cluster_id;
    Start();
  }
  SharedMemoryDirectories Directories() const {
    return {options_.cluster_id, options_.data_dir, options_.az};
  }
  void Start() {
    auto node = StorageNode::Open({loop_, *disk_, network_, clock_, random_}, options_);
    ASSERT_TRUE(node.ok()) << node.status();
    node_ = std::move(*node);
  }
  /// Stops the daemon and starts it again on the same directories.
  void Restart() {
    writers_.clear();
    node_.reset();
    options_.create = false;
    Start();
  }
  void Overwrite(const std::string& path, size_t at, size_t bytes) {
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    ASSERT_TRUE(file.good()) << path;
    file.seekp(static_cast<std::streamoff>(at));
    for (size_t i = 0; i < bytes; ++i) file.put(static_cast<char>(random_.Next64()));
  }
  BaseOptions BaseOf(size_t copy) const {
    return {.directory = options_.copy_directories[copy] + "/base", .volume = kVolume};
  }
  /// Checkpoints a single row into the copy's base store. The daemon must not be running.
  void CheckpointRow(size_t copy, const std::string& key, const std::string& value,
                     Lsn lsn = Lsn(8192)) {
    std::string bytes;
    EncodeRecord({}, std::vector<Mutation>{{MutationKind::kPut, key, value}}, {}, &bytes);
    std::string_view input = bytes;
    LogCheckpointBatch changes;
    ASSERT_TRUE(changes.Add(lsn, *RecordView::Parse(&input, Lsn())).ok());
    auto store = BaseStore::Open(BaseOf(copy));
    ASSERT_TRUE(store.ok()) << store.status();
    ASSERT_TRUE((*store)->Checkpoint(changes, lsn, {}).ok());
  }
  void CorruptRow(size_t copy, const std::string& value) {
    const std::string data = BaseOf(copy).directory + "/pg-1/data.mdb";
    std::ifstream file(data, std::ios::binary);
    const std::string bytes((std::istreambuf_iterator<char>(file)), {});
    const size_t at = bytes.rfind(value);
    ASSERT_NE(at, std::string::npos);
    Overwrite(data, at, 4);
  }
  size_t CopiesInState(const std::string& state) const {
    const auto status = nlohmann::json::parse(node_->StatusJson());
    size_t count = 0;
    for (const auto& copy : status.at("copies"))
      count += copy.at("state").get<std::string>() == state;
    return count;
  }
  void TearDown() override {
    writers_.clear();
    node_.reset();
    disk_.reset();
    EXPECT_TRUE(Directories().Remove().ok());
  }

  template <typename Condition>
  bool Until(Condition condition) {
    for (int i = 0; i < 5000 && !condition(); ++i) {
      const auto wake = loop_.After(1000, [this] { loop_.Stop(); });
      loop_.Run();
    }
    return condition();
  }
  /// Waits until the daemon has run `ticks` ticks and their messages have arrived.
  void PassTicks(int ticks) {
    const uint64_t until_ms = clock_.MonotonicMillis() + static_cast<uint64_t>(ticks) * 60;
    ASSERT_TRUE(Until([&] { return clock_.MonotonicMillis() >= until_ms; }));
  }
  TestWriter& Connect() {
    writers_.push_back(std::make_unique<TestWriter>());
    TestWriter& writer = *writers_.back();
    writer.id = Uuid::Generate(random_);
    network_.Connect("unix:" + directory_ / "storage.sock", [&](auto made) {
      ASSERT_TRUE(made.ok()) << made.status();
      writer.connection = std::move(*made);
      writer.connection->Start(
          [&](uint16_t type, std::string_view body) { writer.OnMessage(type, body); },
          [&](const Status&) { writer.closed = true; });
      writer.Send(MessageType::kHello, Hello{cluster_, "test"}.Encode());
    });
    EXPECT_TRUE(Until([&] { return writer.greeted; }));
    return writer;
  }
  void Promise(TestWriter& writer, int epoch) {
    writer.epoch = Epoch(epoch);
    writer.Send(MessageType::kPromise, sixfold::storage::Promise{writer.epoch, writer.id}.Encode());
    ASSERT_TRUE(Until([&] { return writer.promised; }));
  }

  /// Fetches the log of `copy` as a candidate, and returns the reply.
  FetchReply Fetch(TestWriter& candidate, uint64_t copy, Lsn from) {
    storage::Fetch fetch;
    fetch.epoch = candidate.epoch;
    fetch.copy = CopyId(copy);
    fetch.from = from;
    const size_t before = candidate.fetched.size();
    candidate.Send(MessageType::kFetch, fetch.Encode());
    EXPECT_TRUE(Until([&] { return candidate.fetched.size() > before; }));
    return candidate.fetched.back();
  }
  /// Returns the path of the copy's log segment that holds batches.
  std::string SegmentInUse(size_t copy) const {
    for (const auto& entry :
         std::filesystem::directory_iterator(options_.copy_directories[copy] + "/log")) {
      std::ifstream file(entry.path(), std::ios::binary);
      const std::string bytes((std::istreambuf_iterator<char>(file)), {});
      if (bytes.contains("SXFBATCH")) return entry.path();
    }
    return "";
  }

  EventLoop loop_;
  std::unique_ptr<PosixDisk> disk_ = std::make_unique<PosixDisk>(loop_);
  PosixNetwork network_{loop_};
  SystemClock clock_;
  SystemRandom random_;
  const TemporaryDirectory directory_{"node"};
  std::string cluster_;
  NodeOptions options_;
  std::unique_ptr<StorageNode> node_;
  std::vector<std::unique_ptr<TestWriter>> writers_;
};

/// The refusal of an old writer's append must not reach the new writer. The new writer would
/// conclude that it has lost its quorum, stop sending, and never recover.
TEST_F(StorageNodeTest, AnOldWritersRefusalIsNotSentToTheNewWriter) {
  TestWriter& old = Connect();
  Promise(old, 1);
  old.Append(true);
  ASSERT_TRUE(Until([&] { return old.Acknowledged(); }));
  TestWriter& fresh = Connect();
  Promise(fresh, 2);
  fresh.tail = old.tail;
  fresh.Append(true);
  ASSERT_TRUE(Until([&] { return fresh.Acknowledged(); }));
  old.Append(false);
  const auto refused = [&] {
    return !old.acks.empty() && !old.acks.back().copies.empty() &&
           old.acks.back().copies[0].state == AckState::kFenced;
  };
  ASSERT_TRUE(Until(refused));
  EXPECT_EQ(old.acks.back().copies[0].promised, Epoch(2));
  PassTicks(2);
  for (const Ack& ack : fresh.acks) {
    for (const CopyAck& copy : ack.copies) EXPECT_EQ(copy.state, AckState::kFollowing);
  }
}

TEST_F(StorageNodeTest, OnlyItsCandidateReadsALogBeyondWhatIsDurable) {
  TestWriter& old = Connect();
  Promise(old, 1);
  old.Append(true);
  ASSERT_TRUE(Until([&] { return old.Acknowledged(); }));
  TestWriter& candidate = Connect();
  Promise(candidate, 2);
  storage::Fetch fetch;
  fetch.epoch = Epoch(2);
  fetch.from = kFirstLogLsn;
  fetch.copy = CopyId(1);
  candidate.Send(MessageType::kFetch, fetch.Encode());
  ASSERT_TRUE(Until([&] { return candidate.fetched.size() == 1; }));
  EXPECT_EQ(candidate.fetched[0].result, FetchResult::kOk);
  EXPECT_FALSE(candidate.fetched[0].batches.empty());
  old.Send(MessageType::kFetch, fetch.Encode());  // It does not hold this promise.
  fetch.copy = CopyId();
  candidate.Send(MessageType::kFetch, fetch.Encode());  // This is a peer's request.
  ASSERT_TRUE(Until([&] { return candidate.fetched.size() == 2 && old.fetched.size() == 1; }));
  EXPECT_EQ(old.fetched[0].result, FetchResult::kRefused);
  EXPECT_TRUE(candidate.fetched[1].batches.empty());
}

TEST_F(StorageNodeTest, ABatchWithAnUnknownRecordKindIsNotAcknowledged) {
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.Append(true);
  ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
  const LogTail before = writer.tail;
  std::string record;
  EncodeControlRecord({.kind = static_cast<RecordKind>(200)}, "payload", &record);
  writer.AppendRecord(false, record);
  ASSERT_TRUE(Until([&] { return writer.closed; }));
  TestWriter& next = Connect();
  Promise(next, 2);
  EXPECT_EQ(next.reports[CopyId(1)].tail, before);
  EXPECT_EQ(next.reports[CopyId(2)].tail, before);
}

/// The pin of a peer's fetch has no size limit. A backup that repeats a fetch must not renew one.
TEST_F(StorageNodeTest, TheFetchesOfABackupDoNotRetainLogBeyondTheLimit) {
  options_.checkpoint.interval_ms = options_.checkpoint.age_min_ms = 100;
  options_.checkpoint.keep_log_bytes = 0;
  options_.retain_log_bytes = 1;
  Restart();
  TestWriter &writer = Connect(), &backup = Connect();
  Promise(writer, 1);
  writer.Append(true);
  backup.Send(MessageType::kPinLog, PinLog{kFirstLogLsn}.Encode());
  FetchResult result = FetchResult::kOk;
  for (int i = 0; i < 200 && result == FetchResult::kOk; ++i) {
    writer.vdl = writer.tail.end;
    writer.Append(false);
    ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
    result = Fetch(backup, 0, kFirstLogLsn).result;
    if (i > 40) PassTicks(1);
  }
  EXPECT_EQ(result, FetchResult::kRecycled);
}

/// Commits many rows, so that checkpoints run on their own threads beside the commits.
class BusyStorageNodeTest : public StorageNodeTest {
 protected:
  static constexpr int kBatches = 60;
  static constexpr int kRowsPerBatch = 200;

  /// Gives every batch keys from the whole key range, so that each checkpoint changes all pages.
  void CommitRows(TestWriter& writer) {
    Promise(writer, 1);
    for (int batch = 0; batch < kBatches; ++batch) {
      std::vector<Mutation> mutations;
      for (int row = 0; row < kRowsPerBatch; ++row) {
        const auto& [key, value] =
            *rows_.emplace(fmt::format("{:04}/{:04}", row, batch), fmt::format("{:80}", row)).first;
        mutations.push_back({MutationKind::kPut, key, value});
      }
      writer.vdl = writer.tail.end;
      writer.AppendAll(batch == 0, mutations);
      ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
      if (batch % 4 == 0) PassTicks(1);
    }
    writer.Send(MessageType::kVdl, VdlNotice{writer.epoch, writer.tail.end, 0}.Encode());
  }
  /// Waits until `condition` holds for the status of the daemon, which may take many disk syncs.
  bool UntilStatus(const std::function<bool(const nlohmann::json&)>& condition) {
    const auto holds = [&] { return condition(nlohmann::json::parse(node_->StatusJson())); };
    for (int ticks = 0; ticks < 1'000 && !holds(); ++ticks) PassTicks(1);
    return holds();
  }
  bool UntilCheckpointed(Lsn lsn) {
    return UntilStatus([lsn](const nlohmann::json& status) {
      const auto& copies = status.at("copies");
      return copies[0].at("base_lsn") == lsn.value() && copies[1].at("base_lsn") == lsn.value();
    });
  }
  void StopAndExpectAllRows() {
    writers_.clear();
    node_.reset();
    for (size_t copy = 0; copy < 2; ++copy) {
      const auto base = BaseStore::Open(BaseOf(copy));
      ASSERT_TRUE(base.ok()) << base.status();
      EXPECT_TRUE((*base)->Verify().ok());
      std::string found;
      for (const auto& [key, value] : rows_)
        ASSERT_TRUE((*base)->GetNewest(key, &found).value() && found == value) << key;
    }
  }

  std::map<std::string, std::string> rows_;
};

TEST_F(BusyStorageNodeTest, PacedCheckpointsStoreEveryRow) {
  options_.checkpoint = {.interval_ms = 1'000, .bytes = 256 << 10, .age_min_ms = 0};
  Restart();
  TestWriter& writer = Connect();
  ASSERT_NO_FATAL_FAILURE(CommitRows(writer));
  ASSERT_TRUE(UntilCheckpointed(writer.tail.end)) << node_->StatusJson();
  StopAndExpectAllRows();
}

TEST_F(BusyStorageNodeTest, AnIdleDaemonCompactsBothCopies) {
  // The daemon counts as idle despite the commits, so no pause between them abandons a rewrite.
  options_.checkpoint = {
      .interval_ms = 200, .idle_ms = 1, .idle_log_bytes = 1 << 30, .age_min_ms = 0};
  options_.compaction_min_bytes = 64 << 10;
  Restart();
  TestWriter& writer = Connect();
  ASSERT_NO_FATAL_FAILURE(CommitRows(writer));
  ASSERT_TRUE(UntilCheckpointed(writer.tail.end)) << node_->StatusJson();
  const DiskBalancer& balancer = node_->disks().balancer();
  EXPECT_TRUE(UntilStatus([&](const nlohmann::json&) {
    return balancer.moves(0).groups > 0 && balancer.moves(1).groups > 0;
  }));
  StopAndExpectAllRows();
}

TEST_F(StorageNodeTest, ACorruptSuperblockLeavesTheOtherCopyServing) {
  node_.reset();
  const std::string lost = options_.copy_directories[0];
  Overwrite(lost + "/superblock", 0, 8192);
  Restart();
  EXPECT_EQ(CopiesInState("failed"), 1u);
  EXPECT_NE(node_->StatusJson().find("no valid slot"), std::string::npos);
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.Append(true);
  ASSERT_TRUE(Until([&] { return !writer.acks.empty() && writer.acks.back().copies.size() == 1; }));
  std::filesystem::remove_all(lost);  // A new copy is then built there.
  EXPECT_TRUE(Until([&] { return CopiesInState("empty") == 1; }));
}

TEST_F(StorageNodeTest, ACopyWhoseMountIsGoneReturnsByItself) {
  const std::string mount = options_.mounts[1];
  std::filesystem::rename(mount, mount + "-away");
  EXPECT_TRUE(Until([&] { return CopiesInState("failed") == 1; }));
  EXPECT_EQ(CopiesInState("ok"), 1u);
  // An unmounted disk leaves an empty directory. No copy may be created there automatically.
  std::filesystem::create_directories(mount);
  PassTicks(30);
  EXPECT_EQ(CopiesInState("failed"), 1u);
  EXPECT_TRUE(std::filesystem::is_empty(mount));
  std::filesystem::remove(mount);
  std::filesystem::rename(mount + "-away", mount);
  EXPECT_TRUE(Until([&] { return CopiesInState("ok") == 2; }));
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.Append(true);
  EXPECT_TRUE(Until([&] { return writer.Acknowledged(); }));
}

TEST_F(StorageNodeTest, AMountMissingAtStartupTakesOnlyItsCopyOffline) {
  node_.reset();
  const std::string mount = options_.mounts[0];
  std::filesystem::rename(mount, mount + "-away");
  Restart();
  EXPECT_EQ(CopiesInState("failed"), 1u);
  EXPECT_EQ(CopiesInState("ok"), 1u);
  std::filesystem::rename(mount + "-away", mount);
  EXPECT_TRUE(Until([&] { return CopiesInState("ok") == 2; }));
}

TEST_F(StorageNodeTest, EmptyMountsAreLeftAloneUntilTheirDisksAppear) {
  node_.reset();
  for (const std::string& mount : options_.mounts) {
    std::filesystem::rename(mount, mount + "-away");
    std::filesystem::create_directory(mount);
  }
  options_.volume = Uuid();
  Restart();
  PassTicks(2);
  EXPECT_EQ(CopiesInState("empty"), 2u);
  EXPECT_NE(node_->StatusJson().find("copy replace az-a " + options_.mounts[1]), std::string::npos);
  for (const std::string& mount : options_.mounts) {
    ASSERT_TRUE(std::filesystem::is_empty(mount));
    std::filesystem::rename(mount + "-away", mount);
  }
  ASSERT_TRUE(Until([&] { return CopiesInState("ok") == 2; })) << node_->StatusJson();
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.Append(true);
  EXPECT_TRUE(Until([&] { return writer.Acknowledged(); }));
}

TEST_F(StorageNodeTest, ACopyWithoutItsSuperblockIsNotAnEmptyDirectory) {
  node_.reset();
  std::filesystem::remove(options_.copy_directories[0] + "/superblock");
  EXPECT_FALSE(StorageNode::Open({loop_, *disk_, network_, clock_, random_}, options_).ok());
  Restart();
  EXPECT_EQ(CopiesInState("failed"), 1u);
  EXPECT_NE(node_->StatusJson().find("superblock is missing"), std::string::npos);
}

TEST_F(StorageNodeTest, ALogThatLostItsNewestSegmentStillKnowsWhatWasDurable) {
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.Append(true);
  ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
  const Lsn durable = writer.tail.end;
  writer.Send(MessageType::kVdl, VdlNotice{writer.epoch, durable, 0}.Encode());
  ASSERT_TRUE(Until([&] {
    return std::ranges::all_of(options_.copy_directories, [&](const std::string& directory) {
      return CopyHost::Peek(*disk_, directory)->log_extent == durable;
    });
  }));
  node_.reset();
  for (size_t copy = 0; copy < 2; ++copy) std::filesystem::remove(SegmentInUse(copy));
  Restart();
  EXPECT_NE(node_->StatusJson().find("log are missing or corrupt"), std::string::npos);
  TestWriter& candidate = Connect();
  Promise(candidate, 2);
  EXPECT_TRUE(candidate.reports[CopyId(1)].uncertain);
  EXPECT_EQ(candidate.reports[CopyId(1)].vdl, durable);
}

TEST_F(StorageNodeTest, ASecondDaemonIsRefusedOnTheSameCopies) {
  NodeOptions second = options_;
  second.create = false;
  second.data_dir = directory_ / "second";
  second.address = "unix:" + directory_ / "second.sock";
  const Status opened =
      StorageNode::Open({loop_, *disk_, network_, clock_, random_}, second).status();
  EXPECT_NE(ToString(opened).find("in use by another storage daemon"), std::string::npos) << opened;
}

/// Tests what a daemon does with the shared memory that it finds.
class InheritedMemoryTest : public StorageNodeTest {
 protected:
  /// Opens an epoch, commits one row, and waits until readers can see it. Returns its LSN.
  Lsn CommitRow(std::string_view value) {
    TestWriter& writer = Connect();
    Promise(writer, 1);
    writer.Append(true, {MutationKind::kPut, "k", value});
    const Lsn lsn = writer.vdl = writer.tail.end;
    writer.Append(false);
    EXPECT_TRUE(Until([&] { return writer.Acknowledged() && Published() == lsn; }));
    return lsn;
  }
  Lsn Published() const {
    return Lsn(Progress::Open(Directories().List().at(0))->page().applied.load());
  }
  /// Also ends the disk's background work, which creates files.
  void Stop() {
    writers_.clear();
    node_.reset();
    disk_.reset();
    disk_ = std::make_unique<PosixDisk>(loop_);
  }
  static void CopyDirectory(const std::string& from, const std::string& to) {
    std::filesystem::remove_all(to);
    std::filesystem::copy(from, to, std::filesystem::copy_options::recursive);
  }
};

TEST_F(InheritedMemoryTest, ADirectoryThatMatchesTheLogIsKept) {
  const Lsn lsn = CommitRow("v");
  const std::vector<std::string> before = Directories().List();
  Restart();
  EXPECT_EQ(Directories().List(), before);
  EXPECT_EQ(Published(), lsn);
}

TEST_F(InheritedMemoryTest, TheLastCommitIsReadableAfterAnOrderlyStopWithoutAWriter) {
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.Append(true);
  writer.Append(false);
  const Lsn last = writer.tail.end;
  ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
  writer.Send(MessageType::kVdl, VdlNotice{writer.epoch, last, 0}.Encode());
  ASSERT_TRUE(Until([&] { return Published() == last; }));
  bool recorded = false;
  node_->RecordDurableLsn([&] { recorded = true; });
  ASSERT_TRUE(Until([&] { return recorded; }));
  Stop();
  ASSERT_TRUE(Directories().Remove().ok());
  Restart();
  EXPECT_TRUE(Until([&] { return Published() == last; }));
}

/// The first base store was checkpointed from the log of the second copy, whose own base store is
/// empty. Neither log says that its last batch is durable.
TEST_F(InheritedMemoryTest, ACheckpointAdvancesTheVdlOfTheOtherCopy) {
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.Append(true);
  writer.Append(false);
  const Lsn last = writer.tail.end;
  ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
  Stop();
  ASSERT_TRUE(Directories().Remove().ok());
  std::filesystem::remove(SegmentInUse(0));
  CheckpointRow(0, "k", "v", last);

  Restart();
  TestWriter& candidate = Connect();
  Promise(candidate, 2);
  EXPECT_EQ(candidate.reports[CopyId(2)].vdl, last);
}

/// Volume, epoch and LSN are the same in both histories. Only the checksum tells them apart.
TEST_F(InheritedMemoryTest, ADirectoryOfAnotherHistoryIsDiscarded) {
  Stop();
  for (const std::string& mount : options_.mounts) CopyDirectory(mount, mount + "-empty");
  Restart();
  const Lsn lsn = CommitRow("one history");
  Stop();
  for (const std::string& mount : options_.mounts) {
    CopyDirectory(mount, mount + "-first");
    CopyDirectory(mount + "-empty", mount);
  }
  Restart();
  EXPECT_EQ(Published(), Lsn()) << "shared memory that is ahead of the log was kept";
  ASSERT_EQ(CommitRow("the other 1"), lsn);
  Stop();
  const std::vector<std::string> before = Directories().List();
  for (const std::string& mount : options_.mounts) CopyDirectory(mount + "-first", mount);
  Restart();
  EXPECT_EQ(Directories().List().size(), 1u);
  EXPECT_NE(Directories().List(), before);
}

TEST_F(InheritedMemoryTest, ADirectoryThatOthersCanAccessIsDiscarded) {
  CommitRow("v");
  Stop();
  const std::string exposed = Directories().List().at(0);
  std::filesystem::permissions(exposed, std::filesystem::perms::all);
  Restart();
  EXPECT_FALSE(std::filesystem::exists(exposed));
  EXPECT_EQ(Directories().List().size(), 1u);
}

/// After two consecutive crashes during checkpoints, a corrupt base store may be the cause.
TEST_F(StorageNodeTest, BaseStoresAreVerifiedAfterCrashesDuringCheckpoints) {
  node_.reset();
  {
    auto mapping =
        SharedMapping::Open(Directories().List().at(0) + "/progress", sizeof(ProgressPage), false);
    ASSERT_TRUE(mapping.ok());
    static_cast<ProgressPage*>(mapping->data())->checkpoints_unfinished.store(2);
  }
  CheckpointRow(0, "k", "a value of the base");
  CorruptRow(0, "a value of the base");
  Restart();
  EXPECT_EQ(CopiesInState("behind"), 1u);
  EXPECT_EQ(CopiesInState("rebuilding"), 1u);
}

/// Raising a counter requires its current row. If that is corrupt, the other copy's row is used.
TEST_F(StorageNodeTest, ACorruptCounterIsReadFromTheOtherCopy) {
  node_.reset();
  EXPECT_TRUE(Directories().Remove().ok());
  for (size_t copy = 0; copy < 2; ++copy) CheckpointRow(copy, "n", "9 was counted");
  CorruptRow(0, "9 was counted");
  options_.checkpoint.interval_ms = options_.checkpoint.age_min_ms = 100;
  Restart();
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.tail.end = Lsn(8192);
  writer.Append(true, {MutationKind::kMax, "n", "5"});
  ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
  writer.Send(MessageType::kVdl, VdlNotice{writer.epoch, writer.tail.end, 0}.Encode());
  const std::string checkpointed = fmt::format("\"base_lsn\":{}", writer.tail.end);
  const auto both_checkpointed = [&] {
    const std::string json = node_->StatusJson();
    return json.find(checkpointed) != json.rfind(checkpointed);
  };
  ASSERT_TRUE(Until(both_checkpointed)) << node_->StatusJson();
  node_.reset();
  for (size_t copy = 0; copy < 2; ++copy) {
    const auto base = BaseStore::Open(BaseOf(copy));
    ASSERT_TRUE(base.ok()) << base.status();
    std::string value;
    EXPECT_TRUE((*base)->GetNewest("n", &value).value()) << copy;
    EXPECT_EQ(value, "9 was counted") << copy;
  }
}

/// A new recent layer starts from the base store that is behind. The other one has later values.
TEST_F(StorageNodeTest, ACounterIsNotReadFromABaseStoreThatIsAhead) {
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.Append(true, {MutationKind::kMax, "n", "5"});
  const Lsn first = writer.tail.end;
  writer.Append(false, {MutationKind::kMax, "n", "9"});
  writer.vdl = writer.tail.end;
  writer.Append(false);
  ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
  const Lsn second = writer.vdl;
  writers_.clear();
  node_.reset();
  EXPECT_TRUE(Directories().Remove().ok());
  CheckpointRow(0, "n", "9", second);
  Restart();
  const std::string applied = fmt::format("\"applied_lsn\":{}", second);
  ASSERT_TRUE(Until([&] { return node_->StatusJson().contains(applied); })) << node_->StatusJson();
  const Progress progress = *Progress::Open(Directories().List().at(0));
  EXPECT_LT(Lsn(progress.page().covered_from.load()), first);
  const auto env = *OpenRecentEnv(progress.ReadPaths()->recent_directory);
  const auto cursor = env->NewCursor();
  RecentVersion version;
  ASSERT_TRUE(cursor->Renew(first).ok());
  ASSERT_TRUE(cursor->Get("n", &version).value());
  EXPECT_EQ(version.value, "5");
}

TEST_F(StorageNodeTest, ACounterCorruptInBothCopiesTriggersARebuild) {
  node_.reset();
  EXPECT_TRUE(Directories().Remove().ok());
  for (size_t copy = 0; copy < 2; ++copy) {
    CheckpointRow(copy, "n", "9 was counted");
    CorruptRow(copy, "9 was counted");
  }
  Restart();
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.tail.end = Lsn(8192);
  writer.Append(true, {MutationKind::kMax, "n", "5"});
  ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
  writer.Send(MessageType::kVdl, VdlNotice{writer.epoch, writer.tail.end, 0}.Encode());
  EXPECT_TRUE(Until([&] { return CopiesInState("rebuilding") > 0; })) << node_->StatusJson();
  EXPECT_NE(node_->StatusJson().find("\"applied_lsn\":8192"), std::string::npos);
  // Peers may get the whole log only once a new epoch opens, which may need this copy's log.
  TestWriter& candidate = Connect();
  Promise(candidate, 2);
  for (const uint64_t copy : {1, 2}) {
    const FetchReply reply = Fetch(candidate, copy, Lsn(8192));
    EXPECT_EQ(reply.result, FetchResult::kOk) << copy;
    EXPECT_FALSE(reply.batches.empty()) << copy;
  }
}

/// No other copy may have the corrupt batch, and the candidate would choose this log forever.
TEST_F(StorageNodeTest, ACopyWithAnUnreadableLogReportsItsIntactPart) {
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.Append(true);
  for (int i = 0; i < 3; ++i) writer.Append(false);
  ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
  Overwrite(SegmentInUse(0), 3 * 4096 + 140, 8);  // Corrupts the third batch.
  TestWriter& candidate = Connect();
  Promise(candidate, 2);
  EXPECT_EQ(candidate.reports[CopyId(1)].tail, writer.tail);
  const Lsn third = writer.tail.end - 2 * kBlockBytes;
  EXPECT_EQ(Fetch(candidate, 1, kFirstLogLsn).result, FetchResult::kOk);
  EXPECT_EQ(Fetch(candidate, 1, third).result, FetchResult::kFailed);
  EXPECT_EQ(Fetch(candidate, 2, third).result, FetchResult::kOk);
  ASSERT_TRUE(Until([&] { return CopiesInState("failed") == 1; }));
  ASSERT_TRUE(Until([&] { return CopiesInState("failed") == 0; }));
  TestWriter& next = Connect();
  Promise(next, 3);
  EXPECT_EQ(next.reports[CopyId(1)].tail.end, third);
  EXPECT_TRUE(next.reports[CopyId(1)].uncertain);
  EXPECT_EQ(next.reports[CopyId(2)].tail, writer.tail);
}

/// The sibling supplies the lost batch, and the daemon has the headers and superblock in memory.
TEST_F(StorageNodeTest, ScrubRepairsBatchesHeadersAndTheSuperblock) {
  node_.reset();
  options_.scrub.interval_ms = 100;
  Restart();
  TestWriter& writer = Connect();
  Promise(writer, 1);
  writer.Append(true);
  for (int i = 0; i < 5; ++i) writer.Append(false);
  ASSERT_TRUE(Until([&] { return writer.Acknowledged(); }));
  const VdlNotice durable{writer.epoch, writer.tail.end, 0};
  writer.Send(MessageType::kVdl, durable.Encode());
  const std::string directory = options_.copy_directories[1];
  const std::string segment = SegmentInUse(1);
  ASSERT_NE(segment, "");
  const auto repaired = [&](int count) {
    return node_->StatusJson().contains(fmt::format("\"corruptions_repaired\":{}", count));
  };
  Overwrite(segment, 2 * 4096 + 140, 8);
  EXPECT_TRUE(Until([&] { return repaired(1); })) << node_->StatusJson();
  Overwrite(segment, 0, 4096);
  EXPECT_TRUE(Until([&] { return repaired(2); })) << node_->StatusJson();
  Overwrite(directory + "/superblock", 0, 8192);
  EXPECT_TRUE(Until([&] { return repaired(3); })) << node_->StatusJson();
  EXPECT_EQ(CopiesInState("ok"), 2u);
  Restart();
  EXPECT_EQ(CopiesInState("failed"), 0u);
}

TEST_F(StorageNodeTest, ACopyThatStaysOfflineIsReplacedOnTheOtherDisk) {
  node_.reset();
  options_.replace_after_ms = 1'500;
  Restart();
  const std::string mount = options_.mounts[1];
  std::filesystem::rename(mount, mount + "-away");
  EXPECT_TRUE(Until([&] { return CopiesInState("failed") == 1; }));
  // There is no peer to build from.
  EXPECT_TRUE(Until([&] { return CopiesInState("empty") == 1; }));
  const std::string directory = options_.copy_directories[0] + "-in-place-of-1";
  EXPECT_NE(node_->StatusJson().find(directory), std::string::npos) << node_->StatusJson();
  EXPECT_EQ(CopiesInState("ok"), 1u);
}

}  // namespace
}  // namespace sixfold::storage
