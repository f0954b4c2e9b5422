// Puts a load on a volume with three real storage daemons, or on the underlying disk alone, and
// prints one line of JSON for each measurement. test/bench/bench_storage.py turns these lines into
// tables.
//
// Usage: bench_storage_load COMMAND
//
//   commits SECONDS [CLIENTS BYTES]...
//       Measures single-row commits and their upper bounds (raw_writes.h) for each load.
//   reopen MIB
//       Measures opening a volume for writing with MIB of log that is not checkpointed.
//   rebuild MIB TIMES
//       Measures the rebuild of a copy of MIB after its disk is replaced.
//   rebuild-under-load MIB CLIENTS BYTES TIMES
//       Measures how much such a rebuild slows down concurrent commits.
//   az-outage SECONDS
//       Measures commits while the third AZ is up, hung and down.
//   updates MILLIONS
//       Updates the same rows repeatedly, and reports the space in use after each million.
#include <algorithm>
#include <cstdio>
#include <deque>
#include <semaphore>

#include "core/base/aligned_buffer.h"
#include "core/base/check.h"
#include "core/base/log.h"
#include "storage/copy/group/free_pages.h"
#include "storage/lmdb/lmdb_env.h"
#include "test/bench/raw_writes.h"
#include "test/integration/lib/storage_cluster.h"

namespace sixfold::storage {
namespace {

struct ClientWork {
  size_t bytes = 0;               // The size of a row.
  uint64_t rows = 1'000;          // The number of rows that the client updates in rotation.
  uint64_t commits = UINT64_MAX;  // The number of commits after which the client stops.
  uint64_t large_one_in = 0;      // One row in this many has kLargeBytes; 0 means none.
};
constexpr size_t kLargeBytes = 9'000;  // LMDB stores values of this size on overflow pages.

/// A client that commits one row, waits until it is durable, and then commits the next. Like a
/// server session, it runs in commit callbacks and has no thread that would have to be woken.
class Client {
 public:
  Client(VolumeWriter& writer, uint64_t number, const ClientWork& work)
      : writer_(writer), number_(number), work_(work), value_(work.bytes, 'v') {}

  void Commit() {
    constexpr uint64_t kStep = 7919;  // Scatters consecutive commits over the key range.
    const std::string key = fmt::format("{:03}/{:06}", number_, count_ * kStep % work_.rows);
    const bool large = work_.large_one_in != 0 && count_ % work_.large_one_in == 0;
    CommitRequest request;
    request.txn = TxnId(number_ << 32 | ++count_);
    request.mutations = {{MutationKind::kPut, key, large ? kLarge : value_}};
    begun_ = SteadyClock::now();
    writer_.Commit(request, [this](CommitOutcome outcome, Lsn) {
      CHECK(outcome == CommitOutcome::kDurable);
      times_.push_back(MillisSince(begun_));
      if (stop || times_.size() == work_.commits) return idle_.release();
      Commit();
    });
  }
  /// Waits until the client has stopped, and adds its results to `measurement`. The client can then
  /// be started again.
  void WaitAndAddTo(Measurement* measurement) {
    idle_.acquire();
    measurement->latencies_ms.insert(measurement->latencies_ms.end(), times_.begin(), times_.end());
    measurement->rows += static_cast<double>(times_.size());
    times_.clear();
  }

  static inline std::atomic<bool> stop = false;

 private:
  static inline const std::string kLarge = std::string(kLargeBytes, 'l');

  VolumeWriter& writer_;
  const uint64_t number_;
  const ClientWork work_;
  const std::string value_;
  uint64_t count_ = 0;
  SteadyClock::time_point begun_;
  std::vector<double> times_;
  std::binary_semaphore idle_{0};
};

/// Writes about `mib` MiB in rows of 10 KB. Returns the LSN of the last commit.
Lsn Fill(VolumeWriter& writer, uint64_t mib) {
  const std::string value(10'000, 'f');
  std::deque<std::future<Committed>> in_flight;
  Lsn last;
  for (uint64_t row = 0; row < mib * 100; ++row) {
    in_flight.push_back(CommitLater(writer, TxnId(row + 1),
                                    {{MutationKind::kPut, fmt::format("fill/{:08}", row), value}}));
    if (in_flight.size() < 64) continue;
    last = in_flight.front().get().lsn;
    CHECK(writer.durable() >= last && last != Lsn(), "the volume does not accept commits");
    in_flight.pop_front();
  }
  for (auto& commit : in_flight) last = commit.get().lsn;
  return last;
}

/// Requests checkpoints until the base stores have reached `last` and the recent layers are empty.
/// The log segments are then free for reuse.
void CheckpointAll(const StorageCluster& cluster, Lsn last) {
  constexpr uint64_t kEmptyBytes = 1 << 20;
  const auto is_checkpointed = [&](char az) {
    cluster.Checkpoint(az);
    const nlohmann::json status = cluster.Status(az);
    return !status.is_null() && status["recent_bytes"].get<uint64_t>() < kEmptyBytes &&
           status["copies"][1]["base_lsn"].get<uint64_t>() >= last.value();
  };
  for (char az : StorageCluster::kAzs) WaitFor([&] { return is_checkpointed(az); }, 300);
}

std::deque<Client> MakeClients(VolumeWriter& writer, size_t count, const ClientWork& work) {
  std::deque<Client> clients;
  for (size_t i = 0; i < count; ++i) clients.emplace_back(writer, i + 1, work);
  return clients;
}

/// Lets the clients commit for as long as `meanwhile` runs. If it is null, they commit until their
/// work is done.
void CommitDuring(std::deque<Client>& clients, const std::function<void()>& meanwhile,
                  Measurement* measurement) {
  Client::stop = false;
  const auto begun = SteadyClock::now();
  for (Client& client : clients) client.Commit();
  if (meanwhile) {
    meanwhile();
    Client::stop = true;
  }
  for (Client& client : clients) client.WaitAndAddTo(measurement);
  measurement->seconds += MillisSince(begun) / 1000;
}

void CommitFor(std::deque<Client>& clients, double seconds, Measurement* measurement) {
  CommitDuring(
      clients, [=] { std::this_thread::sleep_for(std::chrono::duration<double>(seconds)); },
      measurement);
}

/// Measures commits on a volume in steady state, whose log reuses old files as the raw benchmarks
/// do. The volume and its two upper bounds alternate every second, because disk speed drifts.
void Commits(int seconds, const std::vector<Load>& loads) {
  constexpr uint64_t kUsedMib = 512;  // The size of the spare segments that a copy retains.
  StorageCluster cluster("segment_bytes: 67108864, keep_log_bytes: 1048576");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  Fill(**writer, kUsedMib);
  for (const Load& load : loads) {
    CheckpointAll(cluster, (*writer)->durable());
    auto clients = MakeClients(**writer, load.clients, {.bytes = load.bytes});
    RawWrites limit(load);
    RelayedWrites relayed_limit(load);
    Measurement ours, raw, relayed;
    for (int turn = 0; turn < seconds; ++turn) {
      CommitFor(clients, 1, &ours);
      // Stop the daemons, so that their background work does not slow down the raw benchmarks.
      for (char az : StorageCluster::kAzs) cluster.Signal(az, SIGSTOP);
      limit.Run(1, &raw);
      relayed_limit.Run(1, &relayed);
      for (char az : StorageCluster::kAzs) cluster.Signal(az, SIGCONT);
    }
    fmt::print(
        "{{\"clients\": {}, \"bytes\": {}, \"per_s\": {:.1f}, \"p50_ms\": {:.3f}, "
        "\"p99_ms\": {:.3f}, \"raw_per_s\": {:.1f}, \"raw_p50_ms\": {:.3f}, \"relayed_per_s\": "
        "{:.1f}}}\n",
        load.clients, load.bytes, ours.per_s(), ours.PercentileMs(50), ours.PercentileMs(99),
        raw.per_s(), raw.PercentileMs(50), relayed.per_s());
    std::fflush(stdout);
  }
}

void Reopen(uint64_t mib) {
  StorageCluster cluster("segment_bytes: 67108864, checkpoint_interval_ms: 600000");
  cluster.StartAll();
  {
    auto writer = OpenVolumeWriter(cluster.Options());
    Fill(**writer, mib);
  }
  std::vector<double> times;
  for (int i = 0; i < 5; ++i) {
    // Let the daemons preallocate log segments.
    std::this_thread::sleep_for(std::chrono::seconds(2));
    const auto start = SteadyClock::now();
    auto writer = OpenVolumeWriter(cluster.Options());
    times.push_back(MillisSince(start));
  }
  std::sort(times.begin(), times.end());
  fmt::print("{{\"reopen_ms\": {:.1f}}}\n", times[times.size() / 2]);
}

void SendCopyCommand(const StorageCluster& cluster, const char* command, uint64_t copy) {
  const auto reply =
      topology::ControlCall(cluster.cluster().StorageControlSocket(StorageCluster::Az('c')),
                            fmt::format(R"({{"cmd":"{}","copy":{}}})", command, copy), 10'000);
  if (!reply.ok()) fmt::print(stderr, "{}: {}\n", command, ToString(reply.status()));
}

/// Detaches one copy of AZ c and replaces its disk with an empty one. Returns the id of the copy.
uint64_t LoseDisk(const StorageCluster& cluster) {
  const auto copy = cluster.Status('c')["copies"][1]["id"].get<uint64_t>();
  SendCopyCommand(cluster, "detach", copy);
  std::filesystem::remove_all(cluster.Mount('c', '2'));
  std::filesystem::create_directories(cluster.Mount('c', '2'));
  return copy;
}

void Rebuild(uint64_t mib, uint64_t times) {
  StorageCluster cluster("segment_bytes: 67108864, keep_log_bytes: 1048576");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  const Lsn last = Fill(**writer, mib);
  CheckpointAll(cluster, last);
  const auto bytes = cluster.Status('a')["bytes"].get<uint64_t>();
  const double size_mib = static_cast<double>(bytes) / (1 << 20);
  for (uint64_t i = 0; i < times; ++i) {
    const double write_ms = SequentialWriteMs(bytes);
    const uint64_t copy = LoseDisk(cluster);
    ::sync();  // Flush the deletions to the disk before measuring.
    const auto start = SteadyClock::now();
    SendCopyCommand(cluster, "attach", copy);
    CHECK(WaitFor([&] { return cluster.CaughtUp('c', last); }, 600));
    fmt::print("{{\"rebuild_mib_s\": {:.1f}, \"write_mib_s\": {:.1f}}}\n",
               size_mib * 1000 / MillisSince(start), size_mib * 1000 / write_ms);
  }
}

/// Returns true if both copies have the same checkpoint LSN and hold the log up to `last`. They may
/// lack commits that have arrived since.
bool CopiesCaughtUp(const nlohmann::json& status, Lsn last) {
  if (status.is_null()) return false;
  if (status["copies"][0]["base_lsn"] != status["copies"][1]["base_lsn"]) return false;
  return std::ranges::all_of(status["copies"], [&](const nlohmann::json& copy) {
    return (copy["state"] == "ok" || copy["state"] == "behind") &&
           copy["durable_lsn"].get<uint64_t>() >= last.value();
  });
}

/// Measures the effect of a rebuild on clients that commit continuously. The baseline runs for the
/// same time and also starts right after a checkpoint, so both contain equally many checkpoints.
void RebuildUnderLoad(uint64_t mib, const Load& load, uint64_t times) {
  StorageCluster cluster("segment_bytes: 67108864, keep_log_bytes: 1048576");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  CheckpointAll(cluster, Fill(**writer, mib));
  auto clients = MakeClients(**writer, load.clients, {.bytes = load.bytes});
  for (uint64_t i = 0; i < times; ++i) {
    const uint64_t copy = LoseDisk(cluster);
    const auto rebuild = [&, last = (*writer)->durable()] {
      SendCopyCommand(cluster, "attach", copy);
      CHECK(WaitFor([&] { return CopiesCaughtUp(cluster.Status('c'), last); }, 600));
    };
    Measurement under_rebuild, baseline;
    CommitDuring(clients, rebuild, &under_rebuild);
    CheckpointAll(cluster, (*writer)->durable());
    CommitFor(clients, under_rebuild.seconds, &baseline);
    CheckpointAll(cluster, (*writer)->durable());
    fmt::print(
        "{{\"baseline_per_s\": {:.1f}, \"under_rebuild_per_s\": {:.1f}, \"rebuild_s\": {:.1f}}}\n",
        baseline.per_s(), under_rebuild.per_s(), under_rebuild.seconds);
    std::fflush(stdout);
  }
}

void AzOutage(int seconds) {
  StorageCluster cluster("segment_bytes: 67108864");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  auto clients = MakeClients(**writer, 8, {.bytes = 100});
  const auto measure = [&](const char* state) {
    Measurement measurement;
    CommitFor(clients, seconds, &measurement);
    fmt::print("{{\"az\": \"{}\", \"per_s\": {:.0f}, \"p50_ms\": {:.3f}, \"p99_ms\": {:.3f}}}\n",
               state, measurement.per_s(), measurement.PercentileMs(50),
               measurement.PercentileMs(99));
  };
  measure("up");
  cluster.Signal('c', SIGSTOP);
  measure("hung");
  cluster.Kill('c');
  measure("down");
}

/// Returns the number of free pages and the total number of pages of an LMDB environment.
std::pair<size_t, size_t> FreePagesIn(const std::string& directory) {
  const auto env = LmdbEnv::Open(directory, {});
  const auto read = LmdbReadTxn::Begin(*env);
  const size_t pages = (*env)->used_bytes() / kBlockBytes;
  const auto free = FreePagesOf(**read, pages);
  return {static_cast<size_t>(std::ranges::count(*free, true)), pages};
}

/// Checks that LMDB keeps finding and reusing its free pages during a long series of updates.
void Updates(uint64_t millions) {
  constexpr size_t kClients = 64;
  constexpr uint64_t kRows = 1'000'000;
  constexpr ClientWork kWork{
      .bytes = 100, .rows = kRows / kClients, .commits = kRows / kClients, .large_one_in = 50};
  StorageCluster cluster("segment_bytes: 67108864, checkpoint_interval_ms: 10000");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  auto clients = MakeClients(**writer, kClients, kWork);
  for (uint64_t million = 0; million <= millions; ++million) {  // The first pass inserts the rows.
    Measurement measurement;
    CommitDuring(clients, nullptr, &measurement);
    const auto [base_free, base] = FreePagesIn(cluster.CopyDirectory('a', 0) + "/base/pg-1");
    fmt::print(
        "{{\"millions\": {}, \"per_s\": {:.0f}, \"p50_ms\": {:.2f}, \"p99_ms\": {:.2f}, "
        "\"base_mib\": {}, \"base_free_mib\": {}}}\n",
        million, measurement.per_s(), measurement.PercentileMs(50), measurement.PercentileMs(99),
        base >> 8, base_free >> 8);
    std::fflush(stdout);
  }
}

}  // namespace
}  // namespace sixfold::storage

int main(int argc, char** argv) {
  using namespace sixfold::storage;
  sixfold::log::Init("storage_load", sixfold::log::Level::kWarning);
  const std::string command_name = argc > 1 ? argv[1] : "";
  const auto number = [&](int i) { return argc > i ? std::strtoull(argv[i], nullptr, 10) : 1; };
  if (command_name == "commits") {
    std::vector<Load> loads;
    for (int i = 3; i + 1 < argc; i += 2) loads.push_back({number(i), number(i + 1)});
    Commits(static_cast<int>(number(2)), loads);
  } else if (command_name == "reopen") {
    Reopen(number(2));
  } else if (command_name == "rebuild") {
    Rebuild(number(2), number(3));
  } else if (command_name == "rebuild-under-load") {
    RebuildUnderLoad(number(2), {number(3), number(4)}, number(5));
  } else if (command_name == "az-outage") {
    AzOutage(static_cast<int>(number(2)));
  } else if (command_name == "updates") {
    Updates(number(2));
  } else {
    std::fprintf(stderr, "unknown command; the usage is described in test/bench/storage_load.cc\n");
    return 64;
  }
  return 0;
}
