// Microbenchmarks (Google Benchmark) that compare the cost of reading, applying and checkpointing
// rows with the cost of the same work on bare LMDB, in one run.
//
//   bench_engine [--benchmark_filter=REGEX]
//
// Reads go through the memory maps of three real storage daemons whose base stores hold all rows.
// The bare benchmarks read the same LMDB file directly. Every point read renews its transaction, as
// each SQL statement does.
#include <benchmark/benchmark.h>
#include <lmdb.h>

#include "core/base/log.h"
#include "core/base/random.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/runtime/worker_thread.h"
#include "storage/copy/base_reader.h"
#include "storage/copy/base_store.h"
#include "storage/recent/recent_layer.h"
#include "test/integration/lib/storage_cluster.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kRows = 200'000;
constexpr uint64_t kRowsPerCommit = 500;
constexpr size_t kValueBytes = 100;

std::string BenchKey(uint64_t row) { return fmt::format("row/{:012}", row); }

/// A running storage cluster whose base stores hold kRows rows. Half of the rows were changed after
/// the snapshot old(), which remains held.
class LoadedVolume {
 public:
  LoadedVolume() : cluster_("checkpoint_interval_ms: 1000") {
    cluster_.StartAll();
    writer_ = *OpenVolumeWriter(cluster_.Options());
    Write(0, 1, 'a');
    reader_ = *OpenVolumeReader(cluster_.Options());
    reader_->WaitApplied(last_, 60'000'000);
    WaitFor([&] { return IsCheckpointed(); }, 120);
    old_ = *reader_->Hold(reader_->Progress().applied, ConnectionId(1));
    Write(1, 2, 'b');
    reader_->WaitApplied(last_, 60'000'000);
    WaitFor([&] { return IsCheckpointed(); }, 120);
    newest_ = *reader_->Hold(reader_->Progress().applied, ConnectionId(2));
  }

  VolumeReader& reader() { return *reader_; }
  Lsn newest() const { return newest_->lsn(); }
  Lsn old() const { return old_->lsn(); }
  std::string base_directory() const { return cluster_.CopyDirectory('a', 0) + "/base"; }

 private:
  void Write(uint64_t from, uint64_t step, char fill) {
    const std::string value(kValueBytes, fill);
    for (uint64_t row = from; row < kRows; row += kRowsPerCommit * step) {
      std::vector<std::string> keys;
      for (uint64_t i = row; i < std::min(row + kRowsPerCommit * step, kRows); i += step)
        keys.push_back(BenchKey(i));
      std::vector<Mutation> mutations;
      for (const std::string& key : keys) mutations.push_back({MutationKind::kPut, key, value});
      last_ = CommitLater(*writer_, TxnId(row + 1), mutations).get().lsn;
    }
  }
  bool IsCheckpointed() const {
    cluster_.Checkpoint('a');
    const nlohmann::json status = cluster_.Status('a');
    return !status.is_null() && status["copies"][0]["base_lsn"].get<uint64_t>() >= last_.value();
  }

  StorageCluster cluster_;
  std::unique_ptr<VolumeWriter> writer_;
  std::unique_ptr<VolumeReader> reader_;
  std::unique_ptr<SnapshotHold> old_, newest_;
  Lsn last_;
};

LoadedVolume& Volume() {
  static LoadedVolume volume;
  return volume;
}

void ReadPoints(benchmark::State& state, Lsn at) {
  SeededRandom random(1);
  auto view = *Volume().reader().OpenView(at);
  RowView row;
  for (auto _ : state) {
    view->Release();
    if (!view->Renew(at).ok() || !*view->Get(BenchKey(random.Uniform(kRows)), &row))
      state.SkipWithError("a row is missing");
    benchmark::DoNotOptimize(row.value.data());
  }
  state.SetItemsProcessed(state.iterations());
}
void PointRead(benchmark::State& state) { ReadPoints(state, Volume().newest()); }
void PointReadOld(benchmark::State& state) { ReadPoints(state, Volume().old()); }

BaseReader::Group BareGroup() {
  return *(*BaseReader::Open(Volume().base_directory()))->OpenGroup(0);
}

void PointReadBare(benchmark::State& state) {
  SeededRandom random(1);
  const BaseReader::Group group = BareGroup();
  MDB_txn* txn = nullptr;
  mdb_txn_begin(group.env->get(), nullptr, MDB_RDONLY, &txn);
  for (auto _ : state) {
    mdb_txn_reset(txn);
    mdb_txn_renew(txn);
    std::string wanted = BenchKey(random.Uniform(kRows));
    MDB_val key{wanted.size(), wanted.data()}, value;
    if (mdb_get(txn, group.tables.rows, &key, &value) != 0) state.SkipWithError("a row is missing");
    benchmark::DoNotOptimize(value.mv_data);
  }
  mdb_txn_abort(txn);
  state.SetItemsProcessed(state.iterations());
}

void ScanRows(benchmark::State& state, Lsn at) {
  auto view = *Volume().reader().OpenView(at);
  uint64_t rows = 0;
  for (auto _ : state) {
    auto cursor = view->NewCursor("", "");
    for (Status status = cursor->SeekForward(""); status.ok() && cursor->Valid();
         status = cursor->Next()) {
      benchmark::DoNotOptimize(cursor->row().value.data());
      ++rows;
    }
  }
  state.SetItemsProcessed(static_cast<int64_t>(rows));
}
void Scan(benchmark::State& state) { ScanRows(state, Volume().newest()); }
void ScanOld(benchmark::State& state) { ScanRows(state, Volume().old()); }

void ScanBare(benchmark::State& state) {
  const BaseReader::Group group = BareGroup();
  MDB_txn* txn = nullptr;
  mdb_txn_begin(group.env->get(), nullptr, MDB_RDONLY, &txn);
  uint64_t rows = 0;
  for (auto _ : state) {
    MDB_cursor* cursor = nullptr;
    mdb_cursor_open(txn, group.tables.rows, &cursor);
    MDB_val key, value;
    while (mdb_cursor_get(cursor, &key, &value, MDB_NEXT) == 0) {
      benchmark::DoNotOptimize(value.mv_data);
      ++rows;
    }
    mdb_cursor_close(cursor);
  }
  mdb_txn_abort(txn);
  state.SetItemsProcessed(static_cast<int64_t>(rows));
}

// ---- Writes ----

/// Returns `records` encoded log records, each of which puts `rows` randomly chosen keys.
std::vector<std::string> Records(size_t records, size_t rows, SeededRandom& random) {
  std::vector<std::string> encoded(records);
  const std::string value(kValueBytes, 'v');
  for (std::string& bytes : encoded) {
    std::set<std::string> keys;
    while (keys.size() < rows) keys.insert(BenchKey(random.Uniform(kRows)));
    std::vector<Mutation> mutations;
    for (const std::string& key : keys) mutations.push_back({MutationKind::kPut, key, value});
    EncodeRecord({}, mutations, {}, &bytes);
  }
  return encoded;
}

void ApplyFourRows(benchmark::State& state) {
  const TemporaryDirectory directory("recent", "/dev/shm");
  auto layer = *RecentLayer::Open({.directory = directory / "layer", .volume = Uuid()});
  (void)layer->Reset(Lsn(1), "");
  SeededRandom random(1);
  const std::vector<std::string> records = Records(10'000, 4, random);
  uint64_t lsn = 1;
  for (auto _ : state) {
    std::string_view bytes = records[lsn % records.size()];
    const auto record = RecordView::Parse(&bytes, Lsn());
    const DurableRecord durable{Lsn(++lsn), false, record->mutations()};
    if (!layer->Apply({&durable, 1}, durable.lsn).ok()) state.SkipWithError("apply failed");
    if (lsn % 50'000 != 0) continue;
    state.PauseTiming();
    (void)layer->Trim(Lsn(lsn));
    state.ResumeTiming();
  }
  state.SetItemsProcessed(4 * state.iterations());
}

constexpr size_t kCheckpointRecords = 5'000, kRowsPerRecord = 10;

/// Measures a checkpoint of changed rows whose old versions a snapshot still needs. Each such row
/// costs two LMDB puts.
void CheckpointRows(benchmark::State& state) {
  const TemporaryDirectory directory("checkpoint", "/tmp");
  auto base = *BaseStore::Open({.directory = directory / "base", .volume = Uuid()});
  SeededRandom random(1);
  uint64_t lsn = 1;
  size_t rows = 0;
  for (auto _ : state) {
    state.PauseTiming();
    const std::vector<std::string> records = Records(kCheckpointRecords, kRowsPerRecord, random);
    const Lsn before(lsn);
    state.ResumeTiming();
    LogCheckpointBatch batch;
    for (const std::string& each : records) {
      std::string_view bytes = each;
      (void)batch.Add(Lsn(++lsn), *RecordView::Parse(&bytes, Lsn()));
    }
    CheckpointFloors floors;
    floors.snapshots = {before};
    const auto result = base->Checkpoint(batch, Lsn(lsn), floors);
    if (!result.ok()) return state.SkipWithError(ToString(result.status()).c_str());
    rows += result->rows_written;
  }
  state.SetItemsProcessed(static_cast<int64_t>(rows));
}

/// Measures a checkpoint with a few changes in each of 64 protection groups. With the argument 1,
/// the groups are written concurrently.
void CheckpointGroups(benchmark::State& state) {
  constexpr int kGroups = 64;
  const TemporaryDirectory directory("checkpoint", "/tmp");
  BaseOptions options{.directory = directory / "base", .volume = Uuid()};
  for (int group = 1; group < kGroups; ++group)
    options.split_keys.push_back(BenchKey(group * kRows / kGroups));
  auto base = *BaseStore::Open(options);
  EventLoop loop;
  WorkerThread worker(loop);
  SeededRandom random(1);
  uint64_t lsn = 1;
  for (auto _ : state) {
    const std::string record = Records(1, 10 * kGroups, random)[0];
    LogCheckpointBatch batch;
    std::string_view bytes = record;
    (void)batch.Add(Lsn(++lsn), *RecordView::Parse(&bytes, Lsn()));
    const auto result =
        base->Checkpoint(batch, Lsn(lsn), {}, state.range(0) == 1 ? &worker : nullptr);
    if (!result.ok()) return state.SkipWithError(ToString(result.status()).c_str());
  }
  state.SetItemsProcessed(kGroups * state.iterations());
}

void TwoPutsBare(benchmark::State& state) {
  const TemporaryDirectory directory("bare", "/tmp");
  const auto env = *LmdbEnv::Open(directory / "env", {.writable = true});
  const unsigned rows_table = *env->OpenTable("rows", KeyOrder::kBytes);
  const unsigned history_table = *env->OpenTable("history", KeyOrder::kBytes);
  SeededRandom random(1);
  std::string value(kValueBytes + 13, 'v');
  uint64_t number = 0;
  size_t rows = 0;
  for (auto _ : state) {
    state.PauseTiming();
    std::set<std::string> keys;
    for (size_t i = 0; i < kCheckpointRecords * kRowsPerRecord; ++i)
      keys.insert(BenchKey(random.Uniform(kRows)));
    ++number;
    state.ResumeTiming();
    auto txn = *LmdbWriteTxn::Begin(env);
    for (const std::string& each : keys) {
      std::string old = fmt::format("{:08}{}", number, each);
      MDB_val key{each.size(), const_cast<char*>(each.data())}, bytes{value.size(), value.data()};
      MDB_val old_key{old.size(), old.data()}, old_bytes = bytes;
      mdb_put(txn.get(), rows_table, &key, &bytes, 0);
      mdb_put(txn.get(), history_table, &old_key, &old_bytes, MDB_APPEND);
    }
    if (!txn.Commit().ok()) state.SkipWithError("commit failed");
    rows += keys.size();
  }
  state.SetItemsProcessed(static_cast<int64_t>(rows));
}

BENCHMARK(PointRead);
BENCHMARK(PointReadBare);
BENCHMARK(PointReadOld);
BENCHMARK(Scan)->Unit(benchmark::kMillisecond);
BENCHMARK(ScanBare)->Unit(benchmark::kMillisecond);
BENCHMARK(ScanOld)->Unit(benchmark::kMillisecond);
BENCHMARK(ApplyFourRows)->Unit(benchmark::kMicrosecond);
BENCHMARK(CheckpointRows)->Unit(benchmark::kMillisecond)->Iterations(8)->UseRealTime();
BENCHMARK(CheckpointGroups)
    ->Unit(benchmark::kMillisecond)
    ->Arg(0)
    ->Arg(1)
    ->Iterations(5)
    ->UseRealTime();
BENCHMARK(TwoPutsBare)->Unit(benchmark::kMillisecond)->Iterations(8)->UseRealTime();

}  // namespace
}  // namespace sixfold::storage

int main(int argc, char** argv) {
  sixfold::log::Init("engine_bench", sixfold::log::Level::kWarning);
  benchmark::Initialize(&argc, argv);
  benchmark::RunSpecifiedBenchmarks();
  return 0;
}
