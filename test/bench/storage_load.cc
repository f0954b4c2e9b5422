// Loads the volume over three real daemons, or the disk beneath it alone, and prints one line of
// JSON; test/bench/bench_storage.py puts them side by side.
//   bench_storage_load commits SECONDS (CLIENTS BYTES)…  clients that wait for each commit of a
//                                          row, and their limits (raw_writes.h)
//   bench_storage_load reopen MIB          a dead writer's log ends in so much
//   bench_storage_load rebuild MIB TIMES   a disk with so many rows is replaced: a line each
//   bench_storage_load rebuild-beside MIB CLIENTS BYTES TIMES  … while clients commit: a line each
//   bench_storage_load az-away SECONDS     commits with all AZs, one that hangs, one that is dead
//   bench_storage_load updates MILLIONS    rows are changed again and again: a line each
#include <algorithm>
#include <cstdio>
#include <deque>
#include <semaphore>

#include "core/base/aligned_buffer.h"
#include "core/base/check.h"
#include "core/base/log.h"
#include "storage/copy/group/free_pages.h"
#include "test/bench/raw_writes.h"
#include "test/integration/lib/storage_cluster.h"

namespace sixfold::storage {
namespace {

struct ClientWork {
  size_t bytes = 0;               // of a row
  uint64_t rows = 1'000;          // that it changes in turn
  uint64_t commits = UINT64_MAX;  // unless it is stopped before
  uint64_t large_one_in = 0;      // rows of kLargeBytes; 0: none
};
constexpr size_t kLargeBytes = 9'000;  // which LMDB keeps on pages of their own

/// One that commits a row, hears that it is durable, and commits the next. As a server's sessions
/// do it has no thread of its own that would have to be woken.
class Client {
 public:
  Client(VolumeWriter& writer, uint64_t number, const ClientWork& work)
      : writer_(writer), number_(number), work_(work), value_(work.bytes, 'v') {}

  void Commit() {
    constexpr uint64_t kStep = 7919;  // neighbours do not come together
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
  /// Until it has stopped; then it may begin again.
  void WaitAndAddTo(Pace* pace) {
    idle_.acquire();
    pace->waits_ms.insert(pace->waits_ms.end(), times_.begin(), times_.end());
    pace->rows += static_cast<double>(times_.size());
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

/// Rows of 10 KB, so many MiB.
Lsn Fill(VolumeWriter& writer, uint64_t mib) {
  const std::string value(10'000, 'f');
  std::deque<std::future<Committed>> under_way;
  Lsn last;
  for (uint64_t row = 0; row < mib * 100; ++row) {
    under_way.push_back(CommitLater(writer, TxnId(row + 1),
                                    {{MutationKind::kPut, fmt::format("fill/{:08}", row), value}}));
    if (under_way.size() < 64) continue;
    last = under_way.front().get().lsn;
    CHECK(writer.durable() >= last && last != Lsn(), "the volume takes no commits");
    under_way.pop_front();
  }
  for (auto& commit : under_way) last = commit.get().lsn;
  return last;
}

/// Until all bases have it, the recent layers are empty, and the log's files spare.
void DrainAll(const StorageCluster& cluster, Lsn last) {
  constexpr uint64_t kEmptyBytes = 1 << 20;
  const auto drained = [&](char az) {
    cluster.Drain(az);
    const nlohmann::json status = cluster.Status(az);
    return !status.is_null() && status["recent_bytes"].get<uint64_t>() < kEmptyBytes &&
           status["copies"][1]["base_lsn"].get<uint64_t>() >= last.value();
  };
  for (char az : StorageCluster::kAzs) WaitFor([&] { return drained(az); }, 300);
}

std::deque<Client> MakeClients(VolumeWriter& writer, size_t count, const ClientWork& work) {
  std::deque<Client> clients;
  for (size_t i = 0; i < count; ++i) clients.emplace_back(writer, i + 1, work);
  return clients;
}

/// The clients commit for as long as `meanwhile` takes; without one, until their work is done.
void CommitDuring(std::deque<Client>& clients, const std::function<void()>& meanwhile, Pace* pace) {
  Client::stop = false;
  const auto begun = SteadyClock::now();
  for (Client& client : clients) client.Commit();
  if (meanwhile) {
    meanwhile();
    Client::stop = true;
  }
  for (Client& client : clients) client.WaitAndAddTo(pace);
  pace->seconds += MillisSince(begun) / 1000;
}

void CommitFor(std::deque<Client>& clients, double seconds, Pace* pace) {
  CommitDuring(
      clients, [=] { std::this_thread::sleep_for(std::chrono::duration<double>(seconds)); }, pace);
}

/// On a volume in service: its log goes to files that were used before, as the limits' do. The
/// three take turns of a second, because a disk's pace drifts.
void Commits(int seconds, const std::vector<Load>& loads) {
  constexpr uint64_t kUsedMib = 512;  // as many spare files a copy keeps
  StorageCluster cluster("segment_bytes: 67108864, keep_log_bytes: 1048576");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  Fill(**writer, kUsedMib);
  for (const Load& load : loads) {
    DrainAll(cluster, (*writer)->durable());
    auto clients = MakeClients(**writer, load.clients, {.bytes = load.bytes});
    RawWrites limit(load);
    RelayedWrites relayed_limit(load);
    Pace ours, raw, relayed;
    for (int turn = 0; turn < seconds; ++turn) {
      CommitFor(clients, 1, &ours);
      // What the daemons still have to do is not to slow the limit down.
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
    std::this_thread::sleep_for(std::chrono::seconds(2));  // segments are written ahead meanwhile
    const auto start = SteadyClock::now();
    auto writer = OpenVolumeWriter(cluster.Options());
    times.push_back(MillisSince(start));
  }
  std::sort(times.begin(), times.end());
  fmt::print("{{\"reopen_ms\": {:.1f}}}\n", times[times.size() / 2]);
}

void OrderCopy(const StorageCluster& cluster, const char* command, uint64_t copy) {
  const auto reply =
      topology::ControlCall(cluster.cluster().StorageControlSocket(StorageCluster::Az('c')),
                            fmt::format(R"({{"cmd":"{}","copy":{}}})", command, copy), 10'000);
  if (!reply.ok()) fmt::print(stderr, "{}: {}\n", command, ToString(reply.status()));
}

/// Takes the disk of one of AZ c's copies away, and has an empty one there. The copy's id.
uint64_t LoseDisk(const StorageCluster& cluster) {
  const auto copy = cluster.Status('c')["copies"][1]["id"].get<uint64_t>();
  OrderCopy(cluster, "detach", copy);
  std::filesystem::remove_all(cluster.Mount('c', '2'));
  std::filesystem::create_directories(cluster.Mount('c', '2'));
  return copy;
}

void Rebuild(uint64_t mib, uint64_t times) {
  StorageCluster cluster("segment_bytes: 67108864, keep_log_bytes: 1048576");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  const Lsn last = Fill(**writer, mib);
  DrainAll(cluster, last);
  const auto bytes = cluster.Status('a')["bytes"].get<uint64_t>();
  const double size_mib = static_cast<double>(bytes) / (1 << 20);
  for (uint64_t i = 0; i < times; ++i) {
    const double write_ms = SequentialWriteMs(bytes);
    const uint64_t copy = LoseDisk(cluster);
    ::sync();  // the disk is told of what was removed
    const auto start = SteadyClock::now();
    OrderCopy(cluster, "attach", copy);
    CHECK(WaitFor([&] { return cluster.CaughtUp('c', last); }, 600));
    fmt::print("{{\"rebuild_mib_s\": {:.1f}, \"write_mib_s\": {:.1f}}}\n",
               size_mib * 1000 / MillisSince(start), size_mib * 1000 / write_ms);
  }
}

/// Both copies have the same base, and all up to `last`. What comes all the time they may lack.
bool Follow(const nlohmann::json& status, Lsn last) {
  if (status.is_null()) return false;
  if (status["copies"][0]["base_lsn"] != status["copies"][1]["base_lsn"]) return false;
  return std::ranges::all_of(status["copies"], [&](const nlohmann::json& copy) {
    return (copy["state"] == "ok" || copy["state"] == "behind") &&
           copy["durable_lsn"].get<uint64_t>() >= last.value();
  });
}

/// What clients that commit all the time notice of it. Their pace without it is taken for as long,
/// and from a drain on as well: both times have as many drains in them.
void RebuildBesideCommits(uint64_t mib, const Load& load, uint64_t times) {
  StorageCluster cluster("segment_bytes: 67108864, keep_log_bytes: 1048576");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  DrainAll(cluster, Fill(**writer, mib));
  auto clients = MakeClients(**writer, load.clients, {.bytes = load.bytes});
  for (uint64_t i = 0; i < times; ++i) {
    const uint64_t copy = LoseDisk(cluster);
    const auto rebuild = [&, last = (*writer)->durable()] {
      OrderCopy(cluster, "attach", copy);
      CHECK(WaitFor([&] { return Follow(cluster.Status('c'), last); }, 600));
    };
    Pace beside, alone;
    CommitDuring(clients, rebuild, &beside);
    DrainAll(cluster, (*writer)->durable());
    CommitFor(clients, beside.seconds, &alone);
    DrainAll(cluster, (*writer)->durable());
    fmt::print("{{\"alone_per_s\": {:.1f}, \"beside_per_s\": {:.1f}, \"rebuild_s\": {:.1f}}}\n",
               alone.per_s(), beside.per_s(), beside.seconds);
    std::fflush(stdout);
  }
}

void AzAway(int seconds) {
  StorageCluster cluster("segment_bytes: 67108864");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  auto clients = MakeClients(**writer, 8, {.bytes = 100});
  const auto measure = [&](const char* state) {
    Pace pace;
    CommitFor(clients, seconds, &pace);
    fmt::print("{{\"az\": \"{}\", \"per_s\": {:.0f}, \"p50_ms\": {:.3f}, \"p99_ms\": {:.3f}}}\n",
               state, pace.per_s(), pace.PercentileMs(50), pace.PercentileMs(99));
  };
  measure("is there");
  cluster.Signal('c', SIGSTOP);
  measure("stands still");
  cluster.Kill('c');
  measure("is dead");
}

/// Pages of an environment that hold nothing, and how many there are.
std::pair<size_t, size_t> FreePagesIn(const std::string& directory) {
  const auto env = LmdbEnv::Open(directory, {});
  const auto read = LmdbReadTxn::Begin(*env);
  const size_t pages = (*env)->used_bytes() / kBlockBytes;
  const auto free = FreePagesOf(**read, pages);
  return {static_cast<size_t>(std::ranges::count(*free, true)), pages};
}

std::string RecentOf(const StorageCluster& cluster) {
  const std::string directory = cluster.SharedMemoryOf('a').List().at(0);
  for (const auto& entry : std::filesystem::directory_iterator(directory)) {
    if (entry.path().filename().string().starts_with("recent-")) return entry.path();
  }
  return directory;
}

/// What LMDB frees it must find and use again, however long that goes on.
void Updates(uint64_t millions) {
  constexpr size_t kClients = 64;
  constexpr uint64_t kRows = 1'000'000;
  constexpr ClientWork kWork{
      .bytes = 100, .rows = kRows / kClients, .commits = kRows / kClients, .large_one_in = 50};
  StorageCluster cluster("segment_bytes: 67108864, checkpoint_interval_ms: 10000");
  cluster.StartAll();
  auto writer = OpenVolumeWriter(cluster.Options());
  auto clients = MakeClients(**writer, kClients, kWork);
  for (uint64_t million = 0; million <= millions; ++million) {  // the first one makes the rows
    Pace pace;
    CommitDuring(clients, nullptr, &pace);
    const auto [recent_free, recent] = FreePagesIn(RecentOf(cluster));
    const auto [base_free, base] = FreePagesIn(cluster.CopyDirectory('a', 0) + "/base/pg-1");
    fmt::print(
        "{{\"millions\": {}, \"per_s\": {:.0f}, \"p50_ms\": {:.2f}, \"p99_ms\": {:.2f}, "
        "\"recent_mib\": {}, \"recent_free_mib\": {}, \"base_mib\": {}, \"base_free_mib\": {}}}\n",
        million, pace.per_s(), pace.PercentileMs(50), pace.PercentileMs(99), recent >> 8,
        recent_free >> 8, base >> 8, base_free >> 8);
    std::fflush(stdout);
  }
}

}  // namespace
}  // namespace sixfold::storage

int main(int argc, char** argv) {
  using namespace sixfold::storage;
  sixfold::log::Init("storage_load", sixfold::log::Level::kWarning);
  const std::string what = argc > 1 ? argv[1] : "";
  const auto number = [&](int i) { return argc > i ? std::strtoull(argv[i], nullptr, 10) : 1; };
  if (what == "commits") {
    std::vector<Load> loads;
    for (int i = 3; i + 1 < argc; i += 2) loads.push_back({number(i), number(i + 1)});
    Commits(static_cast<int>(number(2)), loads);
  } else if (what == "reopen") {
    Reopen(number(2));
  } else if (what == "rebuild") {
    Rebuild(number(2), number(3));
  } else if (what == "rebuild-beside") {
    RebuildBesideCommits(number(2), {number(3), number(4)}, number(5));
  } else if (what == "az-away") {
    AzAway(static_cast<int>(number(2)));
  } else if (what == "updates") {
    Updates(number(2));
  } else {
    std::fprintf(stderr, "see the top of test/bench/storage_load.cc\n");
    return 64;
  }
  return 0;
}
