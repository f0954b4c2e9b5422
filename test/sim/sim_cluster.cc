#include "test/sim/sim_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "test/sim/sim_worker.h"

namespace sixfold::sim {

namespace {

constexpr const char* kClusterId = "sim";

std::string AzName(size_t host) { return fmt::format("az-{}", static_cast<char>('a' + host)); }
std::string AddressOf(size_t host) { return "sim:storage-" + AzName(host); }

}  // namespace

// ---- SimNode ----

SimNode::SimNode(SimCluster& cluster, size_t host)
    : cluster_(cluster),
      host_(host),
      process_(cluster.world(), cluster.host(host).machine, "storage " + AzName(host)),
      disk_(*cluster.host(host).drives, process_),
      network_(cluster.wires(), process_) {
  process_.on_crash = [&cluster, host] { cluster.OnCrashed(host); };
}

SimNode::~SimNode() {
  process_.MarkCrashed();
  cluster_.host(host_).drives->ProcessEnded(process_);
}

Status SimNode::Open(bool create) {
  storage::NodeOptions options = cluster_.NodeOptionsOf(host_);
  options.create = create;
  const storage::StorageNode::Seams seams{process_.loop(),
                                          disk_,
                                          network_,
                                          process_.clock(),
                                          process_.random(),
                                          nullptr,
                                          [this] { return std::make_unique<SimWorker>(process_); },
                                          [this](const Status&) { process_.Crash(); }};
  auto node = storage::StorageNode::Open(seams, options);
  if (!node.ok()) return node.status();
  node_ = std::move(*node);
  return OkStatus();
}

// ---- SimCluster ----

SimCluster::SimCluster(SimWorld& world, const ClusterOptions& options, const std::string& root)
    : world_(world),
      options_(options),
      root_(root),
      volume_(Uuid::Generate(world.random())),
      wires_(world),
      oracle_(options.lanes) {
  RemoveLeftovers(root_);  // A killed process with the same pid may have used this root.
  for (size_t n = 0; n < kHosts; ++n) {
    hosts_[n] = std::make_unique<Host>();
    hosts_[n]->machine.name = AzName(n);
    hosts_[n]->machine.boot_ns = world.Between(kSecond, 1000 * kSecond);
    if (options.one_machine) hosts_[n]->machine.boot_ns = hosts_[0]->machine.boot_ns;
    hosts_[n]->drives = std::make_unique<SimDrives>(world);
    for (size_t copy = 0; copy < 2; ++copy) hosts_[n]->drives->AddMount(MountOf(n, copy));
    for (size_t i = 0; i < options.data_mounts; ++i) hosts_[n]->drives->AddMount(MountOf(n, 2 + i));
    if (options.watches_disks) hosts_[n]->drives->SupportReserves();
  }
  if (options.watches_disks)
    is_disk_full = [this](const std::string& path) { return IsDiskFull(path); };
}

SimCluster::~SimCluster() {
  is_disk_full = nullptr;
  for (size_t n = 0; n < kHosts; ++n) PowerOff(n);
  std::filesystem::remove_all(root_);
}

void SimCluster::RemoveLeftovers(const std::string& root) {
  if (!std::filesystem::is_directory(root)) return;
  for (const auto& entry : std::filesystem::directory_iterator(root)) {
    const std::string name = entry.path().filename();
    if (name.starts_with("az-"))
      CHECK(SharedMemoryDirectories(kClusterId, entry.path().string(), name).Remove().ok());
    else
      RemoveLeftovers(entry.path());
  }
  std::filesystem::remove_all(root);
}

std::string SimCluster::HostDirectory(size_t host) const { return root_ + "/" + AzName(host); }
std::string SimCluster::MountOf(size_t host, size_t copy) const {
  return fmt::format("{}/disk-{}", HostDirectory(host), copy);
}
std::string SimCluster::CopyDirectoryOf(size_t host, size_t copy) const {
  return fmt::format("{}/sixfold-{}/copy-{}", MountOf(host, copy), kClusterId, copy);
}
SharedMemoryDirectories SimCluster::SharedMemoryOf(size_t host) const {
  return {kClusterId, HostDirectory(host), AzName(host)};
}

std::string SimCluster::WithoutPaths(std::string_view text) const {
  std::string out(text);
  const auto replace = [&](const std::string& path, const std::string& by) {
    for (size_t at = out.find(path); at != std::string::npos; at = out.find(path, at))
      out.replace(at, path.size(), by);
  };
  replace(root_, "");
  for (size_t n = 0; n < kHosts; ++n) replace(SharedMemoryOf(n).name_prefix(), "recent-");
  return out;
}

storage::NodeOptions SimCluster::NodeOptionsOf(size_t host) const {
  storage::NodeOptions options;
  options.cluster_id = kClusterId;
  options.az = AzName(host);
  options.az_index = static_cast<uint32_t>(host);
  options.data_dir = HostDirectory(host);
  options.address = AddressOf(host);
  for (size_t copy = 0; copy < 2; ++copy) {
    options.mounts.push_back(MountOf(host, copy));
    options.copy_directories.push_back(CopyDirectoryOf(host, copy));
  }
  for (size_t other = 0; other < kHosts; ++other) {
    if (other != host) options.peers.push_back(AddressOf(other));
  }
  options.mount_of_clone = [this](const std::string& mount, const std::string&) {
    return clone_root_ + mount.substr(root_.size());
  };
  options.volume = volume_;
  options.records_log_extent = options_.watches_disks;
  options.log = options_.log;
  options.checkpoint = options_.checkpoint;
  options.runs = options_.runs;
  options.scrub = options_.scrub;
  options.spread = options_.spread;
  if (options_.archives) options.archive.directory = HostDirectory(host);
  options.retain_log_bytes = options_.retain_log_bytes;
  options.has_backup = options_.has_backup;
  options.creates_log_only = options_.log_only;
  options.shared_memory.recent_bytes = options_.recent_bytes;
  options.shared_memory.memory_share_bytes = options_.memory_share_bytes;
  options.group_bytes = options_.group_bytes;
  for (size_t i = 0; i < options_.data_mounts; ++i) options.mounts.push_back(MountOf(host, 2 + i));
  options.open_groups_max = options_.volume.open_groups_max;
  options.move_bytes_per_s = options_.move_bytes_per_s;
  options.compaction_min_bytes = options_.compaction_min_bytes;
  return options;
}

storage::VolumeOptions SimCluster::VolumeOptionsOf(size_t host) const {
  storage::VolumeOptions options = options_.volume;
  options.cluster_id = kClusterId;
  options.indexes_commit_times |= options_.window_ns > 0;
  options.cpus_are_busy = [host] { return host == 1; };
  options.az = AzName(host);
  options.runtime_dir = HostDirectory(host);
  for (size_t n = 0; n < kHosts; ++n) options.storage_sockets.push_back(AddressOf(n));
  return options;
}

void SimCluster::StartNode(size_t n) {
  Host& at = host(n);
  if (at.node != nullptr) return;
  std::filesystem::create_directories(SharedMemoryOf(n).disk_parent());
  RecordSharedMemoryFault();
  at.node = std::make_unique<SimNode>(*this, n);
  const Status status = at.node->Open(!at.formatted);
  if (at.node->process().crashed()) return;  // OnCrashed() will destroy it.
  world_.Trace(fmt::format(
      "{} {}", at.machine.name,
      status.ok() ? "storage daemon started"
                  : WithoutPaths("storage daemon failed to start: " + ToString(status))));
  if (!status.ok()) {
    at.node.reset();
    return;
  }
  at.formatted = true;
  ++at.nodes_started;
}

bool SimCluster::IsHealthy(size_t host) const {
  const SimNode* const node = hosts_[host]->node.get();
  if (node == nullptr) return false;
  const storage::NodeStatus status = node->CollectStatus();
  const auto is_healthy = [&](const auto* slot) { return status.StateOf(*slot) == "ok"; };
  return !status.slots.empty() && std::ranges::all_of(status.slots, is_healthy);
}

Lsn SimCluster::KnownDurable(size_t host) const { return hosts_[host]->node->CollectStatus().vdl; }

bool SimCluster::AttributeToCorruptVersion() {
  if (unnoticed_corrupt_versions_ == 0) return false;
  --unnoticed_corrupt_versions_;
  RecordSharedMemoryFault();
  return true;
}

void SimCluster::KillNode(size_t n) {
  if (host(n).node == nullptr) return;
  world_.Trace(host(n).machine.name + " storage daemon is killed");
  host(n).node.reset();
}

/// Cleans up after a daemon that crashed, either by itself or because of a power failure.
void SimCluster::OnCrashed(size_t n) {
  if (off_ == nullptr) return KillNode(n);
  std::exchange(off_, nullptr)();
}

void SimCluster::CutPowerDuringCommit(size_t n, std::function<void()> off) {
  if (cut_ != nullptr || host(n).node == nullptr) return;
  cut_host_ = n;
  // The host's directory may also hold its recent layer, which a power failure discards anyway.
  const std::string mounts = HostDirectory(n) + "/disk-";
  cut_ = std::make_unique<PowerCut>(world_, mounts, [this, n, off = std::move(off)] {
    world_.Trace("the power fails during a commit in " + host(n).machine.name);
    off_ = off;
    host(n).node->process().Crash();
  });
}

void SimCluster::CancelPowerCut() {
  if (off_ == nullptr) cut_.reset();
}

void SimCluster::CorruptLog(size_t n, size_t copy) {
  corruption_injected_ = true;
  if (host(n).drives->CorruptBlock(CopyDirectoryOf(n, copy) +
                                   (world_.Chance(4) ? "/superblock" : "/log/")))
    world_.Trace("a log or superblock is corrupted in " + host(n).machine.name);
}

void SimCluster::Misdirect(size_t n, size_t copy, bool write) {
  corruption_injected_ = true;
  SimDrives::Mount& mount = host(n).drives->mounts()[copy];
  (write ? mount.misdirects_write : mount.misdirects_read) = true;
  world_.Trace(
      fmt::format("a {} is misdirected in {}", write ? "write" : "read", host(n).machine.name));
}

void SimCluster::CorruptLastBatch(size_t n, size_t copy) {
  corruption_injected_ = true;
  CHECK(host(n).drives->CorruptLastBatch(CopyDirectoryOf(n, copy) + "/log"));
  world_.Trace("the last batch is corrupted in " + host(n).machine.name);
}

void SimCluster::CorruptRow(size_t n, size_t copy) {
  if (options_.log_only) copy = 0;
  corruption_injected_ = true;
  if (sim::CorruptRow(world_, CopyDirectoryOf(n, copy) + "/base"))
    world_.Trace("a row is corrupted in " + host(n).machine.name);
}

bool SimCluster::CorruptHistory(size_t n, size_t copy) {
  corruption_injected_ = true;
  return sim::CorruptHistory(world_, CopyDirectoryOf(n, copy) + "/base");
}

void SimCluster::CorruptLastRow(size_t n, size_t copy) {
  corruption_injected_ = true;
  CHECK(sim::CorruptLastRow(world_, CopyDirectoryOf(n, copy) + "/base"));
  world_.Trace("the last row is corrupted in " + host(n).machine.name);
}

void SimCluster::DestroyBaseStore(size_t n, size_t copy) {
  CHECK(host(n).node == nullptr);
  corruption_injected_ = true;
  world_.Trace("a base store is destroyed in " + host(n).machine.name);
  sim::DestroyBaseStore(world_, CopyDirectoryOf(n, copy) + "/base");
}

bool SimCluster::IsDiskFull(const std::string& path) const {
  return std::ranges::any_of(hosts_, [&](const auto& at) {
    return std::ranges::any_of(at->drives->mounts(), [&](const SimDrives::Mount& mount) {
      return mount.full && path.starts_with(mount.directory + "/");
    });
  });
}

std::vector<std::string> SimCluster::FilesOfCopy(size_t n, size_t copy) const {
  const std::string directory = CopyDirectoryOf(n, copy);
  std::vector<std::string> paths = hosts_[n]->drives->FilesWithPrefix(directory + "/");
  paths.push_back(directory + "/base");
  std::error_code absent;
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(directory + "/base", absent))
    paths.push_back(entry.path());
  std::ranges::sort(paths);
  return paths;
}

void SimCluster::LoseFile(size_t n, const std::string& path) {
  CHECK(host(n).node == nullptr && host(n).instances.empty());
  world_.Trace(WithoutPaths(path) + " is lost");
  host(n).drives->Delete(path);
}

void SimCluster::WipeDisk(size_t n, size_t copy) {
  KillNode(n);
  world_.Trace("a disk is replaced by an empty one in " + host(n).machine.name);
  host(n).drives->Wipe(host(n).drives->mounts()[copy]);
  std::filesystem::create_directory(std::filesystem::path(CopyDirectoryOf(n, copy)).parent_path());
}

SimInstance& SimCluster::StartInstance(size_t n) {
  host(n).instances.push_back(
      std::make_unique<SimInstance>(*this, n, fmt::format("db-{}", next_instance_++)));
  return *host(n).instances.back();
}

void SimCluster::KillInstance(SimInstance& instance) {
  world_.Trace(instance.process().name() + " is killed");
  std::erase_if(host(instance.host()).instances,
                [&](const auto& held) { return held.get() == &instance; });
}

void SimCluster::PowerOff(size_t n) {
  Host& at = host(n);
  world_.Trace(at.machine.name + " loses power");
  wires_.PowerLost(at.machine);
  at.drives->PowerLost();
  at.instances.clear();
  at.node.reset();
  at.nodes_started = 0;
  CHECK(SharedMemoryOf(n).Remove().ok());
  if (cut_ == nullptr || cut_host_ != n) return;
  cut_->ApplyToDisk();
  cut_.reset();
}

std::vector<SimInstance*> SimCluster::instances() {
  std::vector<SimInstance*> all;
  for (const auto& at : hosts_) {
    for (const auto& instance : at->instances) all.push_back(instance.get());
  }
  return all;
}

SimInstance* SimCluster::Writer() {
  SimInstance* newest = nullptr;
  for (SimInstance* instance : instances()) {
    if (!instance->is_writer()) continue;
    if (newest == nullptr || newest->writer().epoch() < instance->writer().epoch())
      newest = instance;
  }
  return newest;
}

}  // namespace sixfold::sim
