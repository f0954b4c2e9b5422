#include "test/sim/harness.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/base_store.h"
#include "storage/copy/format/small_file.h"
#include "storage/log/archive_file.h"

namespace sixfold::sim {

namespace {

constexpr uint64_t kSuperviseNs = 50 * kMs;
constexpr uint64_t kConvergenceTimeoutNs = 120 * kSecond;
constexpr uint64_t kCanaryTimeoutNs =
    60 * kSecond;  // With a canary, the copies may never converge.
constexpr uint64_t kFinalCommits = 5;
/// All copies share the simulator's address space, which has room to map fewer than 2,048 groups.
constexpr size_t kOpenGroupsMax = 128;

/// The world and the cluster whose trace receives the log lines.
SimWorld* logging_world = nullptr;
SimCluster* logging_cluster = nullptr;

void TraceLogLine(log::Level, std::string_view text) {
  if (logging_world == nullptr) return;
  const SimProcess* const process = logging_world->running();
  if (process != nullptr && process->crashed()) return;
  const std::string line =
      logging_cluster == nullptr ? std::string(text) : logging_cluster->WithoutPaths(text);
  // A scrub logs this on a mismatch.
  const bool differ = text.contains("rows from ");
  if (differ && logging_cluster != nullptr && !logging_cluster->corruption_injected())
    logging_cluster->oracle().Fail("copies differ at one LSN: " + line);
  logging_world->Trace(fmt::format("  [{}] {}", process == nullptr ? "-" : process->name(), line));
}

ClusterOptions RandomClusterOptions(Random& random) {
  ClusterOptions options;
  options.log.segment_bytes = (64 << 10) << random.Uniform(3);
  options.log.bulk_batch_bytes = options.log.segment_bytes / 12;
  options.log.spare_segments = 1 + random.Uniform(2);
  options.log.max_spare_segments = 1 + random.Uniform(4);
  options.checkpoint.interval_ms = 100 + random.Uniform(900);
  options.checkpoint.bytes = (64 << 10) << random.Uniform(4);
  options.checkpoint.age_min_ms = 50 + random.Uniform(300);
  options.checkpoint.keep_log_bytes = (64 << 10) << random.Uniform(6);
  options.scrub.interval_ms = random.Uniform(3) == 0 ? 0 : 100 + random.Uniform(1500);
  options.scrub.bytes_per_s = (1 << 20) << random.Uniform(5);
  options.scrub.range_bytes = (16 << 10) << random.Uniform(6);
  options.scrub.session_ms = 50 + random.Uniform(500);
  options.recent_bytes = (512 << 10) << random.Uniform(4);
  options.group_bytes = (32 << 10) << random.Uniform(6);
  options.volume.quorum_loss_timeout_ms = 500 + random.Uniform(3000);
  options.volume.commit_timeout_ms = 1000 + random.Uniform(5000);
  options.volume.part_bytes = (2 << 10) << random.Uniform(4);
  options.volume.batch_bytes = (8 << 10) << random.Uniform(4);
  options.volume.open_groups_max = kOpenGroupsMax;
  options.workload.think_ns = (2 + random.Uniform(30)) * kMs;
  options.workload.large_one_in = 10 + random.Uniform(40);
  options.lanes = 2 + random.Uniform(4);
  return options;
}

/// Returns thresholds at which the small groups of a history have sorted runs in several tiers.
storage::RunOptions TinyRunOptions(uint64_t seed) {
  SeededRandom random(seed ^ 0x72756e73);
  return {.allowed = [allowed = random.Uniform(8) != 0] { return allowed; },
          .group_bytes_min = 0,
          .dense_leaf_bytes = size_t{1'024} << random.Uniform(7),
          .block_bytes = size_t{64} << random.Uniform(7),
          .filter_keys = size_t{2} << random.Uniform(6),
          .fan_in = 2 + random.Uniform(3),
          .share_max = 0.2 * static_cast<double>(1 + random.Uniform(5)),
          .slice_bytes_max = size_t{2'048} << random.Uniform(5),
          .optional_bytes_per_s = size_t{256} << random.Uniform(9)};
}

}  // namespace

Harness::Harness(uint64_t seed, bool print, const std::function<void(ClusterOptions&)>& adjust)
    : own_world_(std::make_unique<SimWorld>(seed)), world_(*own_world_) {
  world_.set_print(print);
  logging_world = &world_;
  log::Redirect(TraceLogLine);
  ClusterOptions options = RandomClusterOptions(world_.random());
  // These options derive from the seed without a random draw, so other seeds keep their histories.
  options.workload.tables = seed % 3 == 0;
  options.one_machine = seed % 5 == 0;
  if (seed % 4 == 2) options.window_ns = (2 + seed % 7) * 400 * kMs;
  options.archives = seed % 7 == 3;
  if (seed % 11 >= 6) options.retain_log_bytes = uint64_t{4 << 10} << seed % 11;
  // The recent layer starts in shared memory, and moves to disk and back as it grows and shrinks.
  if (seed % 6 == 1) options.memory_share_bytes = (5 << 20) + (256 << 10);
  options.volume.allows_compression = [seed] { return seed % 13 >= 8; };
  options.runs = TinyRunOptions(seed);
  if (adjust) adjust(options);
  cluster_ = std::make_unique<SimCluster>(world_, options, RootOf(::getpid()));
  logging_cluster = cluster_.get();
}

Harness::Harness(SimWorld& world, const ClusterOptions& options, const std::string& root)
    : world_(world), cluster_(std::make_unique<SimCluster>(world, options, root)) {}

std::string Harness::RootOf(pid_t pid) { return fmt::format("/dev/shm/sixfold-simulated-{}", pid); }

Harness& Harness::AddCluster() {
  const std::string root = fmt::format("{}/cluster-{}", cluster_->root(), added_.size() + 1);
  return *added_.emplace_back(new Harness(world_, cluster_->options(), root));
}

void Harness::Start() {
  for (size_t n = 0; n < kHosts; ++n) cluster_->StartNode(n);
  Supervise();
}

void Harness::Finish() {
  EndFaults();
  AwaitConvergence();
}

void Harness::Delete() {
  *alive_ = false;
  for (size_t n = 0; n < kHosts; ++n) cluster_->PowerOff(n);
  std::filesystem::remove_all(cluster_->root());
}

Harness::~Harness() {
  *alive_ = false;
  added_.clear();
  if (own_world_ == nullptr) return;
  logging_cluster = nullptr;
  cluster_.reset();
  logging_world = nullptr;
}

void Harness::RunAfter(uint64_t delay_ns, std::function<void()> callback) {
  world_.Schedule(nullptr, delay_ns, [callback = std::move(callback), alive = alive_] {
    if (*alive) callback();
  });
}

void Harness::PowerOff(size_t host) {
  for (size_t n = 0; n < kHosts; ++n) {
    if (!plans_[n].powered || (n != host && !cluster_->options().one_machine)) continue;
    cluster_->PowerOff(n);
    plans_[n].powered = false;
    RunAfter(world_.Between(50, 2000) * kMs, [this, n] { plans_[n].powered = true; });
  }
}

void Harness::KeepNodeDown(size_t host, uint64_t for_ns) {
  plans_[host].node_from_ns = world_.now_ns() + for_ns;
}

SimInstance& Harness::Promote(size_t host) {
  SimInstance& candidate = cluster_->StartInstance(host);
  candidate.Promote();
  return candidate;
}

// ---- Supervision ----

void Harness::Supervise() {
  for (size_t n = 0; n < kHosts; ++n) {
    if (!plans_[n].powered) continue;
    if (cluster_->host(n).node == nullptr && world_.now_ns() >= plans_[n].node_from_ns)
      cluster_->StartNode(n);
    SuperviseInstances(n);
  }
  if (cluster_->faults_stopped() || world_.Chance(20)) RestartFailedCopies();
  const auto all = cluster_->instances();
  const bool needs_writer = std::none_of(all.begin(), all.end(), [](SimInstance* instance) {
    return instance->promoted() && !instance->finished();
  });
  if (auto_promote_ && needs_writer && !all.empty() && world_.now_ns() >= promote_from_ns_) {
    promote_from_ns_ = world_.now_ns() + world_.Between(100, 1500) * kMs;
    SimInstance* const chosen = all[world_.random().Uniform(all.size())];
    if (!chosen->promoted() && !chosen->process().paused()) chosen->Promote();
  }
  RunAfter(kSuperviseNs, [this] { Supervise(); });
}

/// Eventually replaces instances that were fenced or could not open the volume.
void Harness::SuperviseInstances(size_t host) {
  auto& instances = cluster_->host(host).instances;
  for (size_t i = 0; auto_promote_ && i < instances.size(); ++i) {
    SimInstance& instance = *instances[i];
    if (!instance.finished() || instance.process().paused() || !world_.Chance(4)) continue;
    cluster_->KillInstance(instance);
    break;
  }
  if (instances.empty()) cluster_->StartInstance(host);
}

/// Acts as an operator who restarts a daemon after its disk has been fixed. Once the faults have
/// stopped, a failed copy must recover by itself, and repeated restarts would prevent that.
void Harness::RestartFailedCopies() {
  for (size_t n = 0; n < kHosts; ++n) {
    SimNode* const node = cluster_->host(n).node.get();
    if (node == nullptr || node->process().paused()) continue;
    const storage::NodeStatus status = node->CollectStatus();
    const auto has_failed = [&](const auto* slot) { return status.StateOf(*slot) == "failed"; };
    if (std::ranges::none_of(status.slots, has_failed)) continue;
    const auto& mounts = cluster_->host(n).drives->mounts();
    if (std::any_of(mounts.begin(), mounts.end(),
                    [](const auto& mount) { return mount.fails_writes || mount.fails_reads; }))
      continue;
    if (!ReplaceLostCopies(n, *node) && !cluster_->faults_stopped()) cluster_->KillNode(n);
  }
}

/// Replaces the disk of a copy whose superblock is missing or unreadable, as the copy's error
/// message advises. A new copy is then built there. Returns true if a disk was replaced.
bool Harness::ReplaceLostCopies(size_t host, const SimNode& node) {
  const auto status = nlohmann::json::parse(node.StatusJson());
  for (size_t copy = 0; copy < status["copies"].size(); ++copy) {
    const std::string reason = status["copies"][copy]["reason"];
    if (!reason.contains("no valid slot") && !reason.contains("superblock is missing")) continue;
    cluster_->WipeDisk(host, copy);
    return true;
  }
  return false;
}

// ---- Running a history ----

Outcome Harness::RunHistory(const std::function<void()>& script) {
  Start();
  script();
  if (!cluster_->oracle().failed()) Finish();
  Outcome outcome;
  outcome.failure = cluster_->oracle().failure();
  outcome.hash = world_.hash();
  outcome.commits = cluster_->oracle().durable();
  outcome.views = cluster_->oracle().views();
  outcome.steps = world_.steps();
  outcome.simulated_ms = world_.now_ns() / kMs;
  return outcome;
}

void Harness::EndFaults() {
  cluster_->StopFaults();
  world_.Trace("fault injection ends");
  cluster_->wires().HealAll();
  cluster_->wires().SetSlowMessageRate(100, 5 * kMs);
  cluster_->wires().SetMangleRate(0);
  cluster_->CancelPowerCut();
  auto_promote_ = true;
  for (size_t n = 0; n < kHosts; ++n) {
    plans_[n].powered = true;
    plans_[n].node_from_ns = 0;
    for (SimDrives::Mount& mount : cluster_->host(n).drives->mounts()) {
      mount.full = mount.fails_writes = mount.fails_reads = false;
      mount.misdirects_write = mount.misdirects_read = false;
      mount.slow_factor = 1;
    }
    SimNode* const node = cluster_->host(n).node.get();
    if (node == nullptr) continue;
    node->disk().CrashAtRequest(UINT64_MAX);
    if (node->process().paused()) node->process().Resume();
  }
  for (SimInstance* instance : cluster_->instances()) {
    if (instance->process().paused()) instance->process().Resume();
  }
}

bool Harness::WaitUntil(uint64_t limit_ns, const std::string& description,
                        const std::function<bool()>& condition) {
  Oracle& oracle = cluster_->oracle();
  const auto finished = [&] { return oracle.failed() || condition(); };
  if (!world_.RunUntil(world_.now_ns() + limit_ns, finished)) {
    std::string states;
    for (size_t n = 0; n < kHosts; ++n) {
      const SimNode* const node = cluster_->host(n).node.get();
      states += "\n  " + (node == nullptr ? "down" : cluster_->WithoutPaths(node->StatusJson()));
    }
    for (SimInstance* instance : cluster_->instances()) {
      Workload* const workload = instance->workload();
      states += fmt::format("\n  {}{}{}{}", instance->process().name(),
                            instance->promoted() ? " promoted" : "",
                            instance->is_writer() ? " writer" : "",
                            workload == nullptr ? ""
                            : workload->idle()  ? " idle"
                                                : " committing");
    }
    oracle.Fail(fmt::format("{} within {} s:{}", description, limit_ns / kSecond, states));
  }
  return !oracle.failed();
}

/// Returns the lowest value of a status field among the host's copies, or 0 if its daemon is not
/// running.
uint64_t Harness::MinStatusField(size_t host, const char* field) const {
  const SimNode* const node = cluster_->host(host).node.get();
  if (node == nullptr) return 0;
  const auto status = nlohmann::json::parse(node->StatusJson());
  uint64_t lowest = UINT64_MAX;
  for (const auto& copy : status["copies"])
    lowest = std::min(lowest, copy.value(field, uint64_t{0}));
  return lowest;
}

Lsn Harness::MinDurableLsn(std::initializer_list<size_t> hosts) const {
  uint64_t lowest = UINT64_MAX;
  for (const size_t host : hosts) lowest = std::min(lowest, MinStatusField(host, "durable_lsn"));
  return Lsn(lowest);
}
Epoch Harness::MinPromisedEpoch(size_t host) const { return Epoch(MinStatusField(host, "epoch")); }
uint64_t Harness::MinMembershipVersion(size_t host) const {
  return MinStatusField(host, "members");
}

bool Harness::AllCopiesAt(Lsn lsn) {
  for (size_t n = 0; n < kHosts; ++n) {
    const SimNode* const node = cluster_->host(n).node.get();
    if (node == nullptr) return false;
    const storage::NodeStatus status = node->CollectStatus();
    if (status.slots.empty() || status.recent_applied != lsn) return false;
    for (const storage::CopySlot* slot : status.slots) {
      if (status.StateOf(*slot) != "ok") return false;
      const storage::CopyHost& copy = *slot->host;
      if ((slot->log_only() ? copy.state().acknowledged() : copy.base_applied()) != lsn)
        return false;
    }
  }
  return true;
}

/// Stops the last writer's clients once they have committed a few transactions. Returns true when
/// all copies hold every commit and the scrubs have completed.
bool Harness::HasConverged() {
  SimInstance* const writer = cluster_->Writer();
  if (writer == nullptr || writer->workload() == nullptr) return false;
  Workload& workload = *writer->workload();
  if (workload.durable() < kFinalCommits) return false;
  workload.Stop();
  return workload.idle() && AllCopiesAt(writer->writer().durable()) && ScrubsCompleted();
}

/// Returns true once every daemon has completed a full scrub of its logs and rows, which finds all
/// injected corruption.
bool Harness::ScrubsCompleted() {
  if (!cluster_->corruption_injected()) return true;
  bool all = true;
  for (size_t n = 0; n < kHosts; ++n) {
    SimNode& node = *cluster_->host(n).node;
    const storage::NodeStatus status = node.CollectStatus();
    const ScrubCounts now{node.process().id(), status.log_checks, status.row_checks};
    ScrubCounts& before = scrub_baselines_[n];
    if (before.process != now.process) before = now;
    // The pass that was in progress at the baseline does not count.
    all = all && now.logs >= before.logs + 2 && now.rows >= before.rows + 2;
  }
  return all;
}

void Harness::AwaitConvergence() {
  uint64_t last_check_ns = 0;
  const auto rate_limited = [&](const std::function<bool()>& check) {
    return [this, check, &last_check_ns] {
      if (world_.now_ns() < last_check_ns + 20 * kMs) return false;
      last_check_ns = world_.now_ns();
      return check();
    };
  };
  const uint64_t limit_ns = canary == Canary::kNone ? kConvergenceTimeoutNs : kCanaryTimeoutNs;
  if (!WaitUntil(limit_ns, "the copies did not converge",
                 rate_limited([this] { return HasConverged(); })))
    return;
  const Lsn durable = cluster_->Writer()->writer().durable();
  if (cluster_->oracle().highest_acked() > durable)
    cluster_->oracle().Fail("the last writer's durable LSN is below an acknowledged commit");
  // Let the instances check the final state.
  const uint64_t views = cluster_->oracle().views();
  if (!WaitUntil(10 * kSecond, "no instance read the volume",
                 rate_limited([&] { return cluster_->oracle().views() >= views + kFinalCommits; })))
    return;
  CompareBaseStores(durable);
  if (cluster_->options().archives) CompareArchives();
}

/// Stops all processes and checks that all base stores have the same rows at `lsn`, with the range
/// hash that the daemons use.
void Harness::CompareBaseStores(Lsn lsn) {
  for (size_t n = 0; n < kHosts; ++n) {
    cluster_->host(n).instances.clear();
    cluster_->KillNode(n);
  }
  uint64_t first = 0;
  for (size_t i = 0; i < 2 * kHosts; ++i) {
    if (cluster_->options().log_only && i % 2 == 1) continue;
    const std::string directory = cluster_->CopyDirectoryOf(i / 2, i % 2) + "/base";
    const storage::NodeOptions node = cluster_->NodeOptionsOf(i / 2);
    const storage::DataMounts mounts({node.cluster_id, node.az, node.mounts});
    auto base = storage::BaseStore::Open(
        {.directory = directory,
         .volume = cluster_->volume(),
         .mounts = mounts.MountsOfCopy(i % 2, node.copy_directories[i % 2])});
    if (!base.ok()) return cluster_->oracle().Fail(ToString(base.status()));
    const auto hash = (*base)->RangeHash(lsn);
    if (!hash.ok()) return cluster_->oracle().Fail(ToString(hash.status()));
    world_.Trace(fmt::format("copy {}: {:016x}", i, *hash));
    if (i == 0) first = *hash;
    if (*hash != first) cluster_->oracle().Fail(fmt::format("copies 0 and {} differ", i));
    CheckWindowOfCopy(*cluster_, directory);
  }
}

/// Checks that all archives describe the same log. An annulled batch would show up as a second
/// batch after the same predecessor.
void Harness::CompareArchives() {
  Oracle& oracle = cluster_->oracle();
  std::map<Lsn, uint64_t> follows;  // Maps the end of a batch to the next one's checksum.
  for (size_t n = 0; n < kHosts; ++n) {
    const storage::NodeOptions node = cluster_->NodeOptionsOf(n);
    const auto files = storage::ListArchive(
        fmt::format("{}/{}-{}", node.archive.directory, node.volume.ToString(), node.az));
    Lsn end;
    for (const storage::ArchiveFile& file : files.value()) {
      if (file.from < std::exchange(end, file.to)) oracle.Fail("archived twice: " + file.path);
      const std::string bytes = storage::ReadSmallFile(file.path).value();
      for (std::string_view rest = bytes; !rest.empty();) {
        const auto batch = storage::BatchView::Parse(rest);
        if (!batch.ok()) return oracle.Fail(ToString(batch.status()));
        rest.remove_prefix(batch->bytes().size());
        const storage::BatchHeader& header = batch->header();
        if (follows.emplace(header.prev_end, header.checksum).first->second != header.checksum)
          oracle.Fail(fmt::format("archives differ after LSN {}", header.prev_end));
      }
    }
  }
}

}  // namespace sixfold::sim
