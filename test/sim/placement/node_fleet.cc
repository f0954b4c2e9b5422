#include "test/sim/placement/node_fleet.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/check.h"
#include "storage/node/placement/placement_service.h"
#include "test/sim/sim_worker.h"

namespace sixfold::sim {

/// One run of the daemon of an additional node.
struct NodeFleet::Run {
  Run(SimCluster& cluster, SimHost& machine, SimDrives& its_drives)
      : drives(its_drives),
        process(cluster.world(), machine, "storage " + machine.name),
        disk(drives, process),
        network(cluster.wires(), process) {}
  ~Run() {
    process.MarkCrashed();
    drives.ProcessEnded(process);
  }

  SimDrives& drives;
  SimProcess process;
  SimDisk disk;
  SimNetwork network;
  std::unique_ptr<storage::StorageNode> daemon;
};

struct NodeFleet::Node {
  uint32_t az;
  std::string directory;
  SimHost& machine;
  SimDrives drives;
  std::unique_ptr<Run> run;
  uint64_t start_at_ns = 0;
  bool draining = false;
};

NodeFleet::NodeFleet(Harness& harness) : harness_(harness), cluster_(harness.cluster()) {
  Supervise();
}

NodeFleet::~NodeFleet() {
  *alive_ = false;
  readings_.clear();
  for (const std::string& name : names()) Remove(name);
}

std::vector<std::string> NodeFleet::names() const {
  std::vector<std::string> names;
  for (const auto& [name, node] : nodes_) names.push_back(name);
  return names;
}

std::optional<size_t> NodeFleet::HostOf(const std::string& name) const {
  for (size_t host = 0; host < kHosts; ++host) {
    if (cluster_.host(host).machine.name == name) return host;
  }
  return std::nullopt;
}

std::string NodeFleet::Add(uint32_t az, uint64_t size_factor) {
  const std::string name = fmt::format("{}-{}", cluster_.host(az).machine.name, ++added_);
  for (SimDrives::Mount& mount : Create(name, az).drives.mounts()) mount.bytes *= size_factor;
  return name;
}

NodeFleet::Node& NodeFleet::Create(const std::string& name, uint32_t az) {
  auto& node = nodes_[name];
  node.reset(new Node{az, cluster_.root() + "/" + name, cluster_.AddMachine(name),
                      SimDrives(cluster_.world())});
  for (const std::string& mount : OptionsOf(*node).mounts) node->drives.AddMount(mount);
  cluster_.world().Trace(name + " is added");
  return *node;
}

void NodeFleet::PrepareClone(const SimCluster& clone) {
  for (const auto& [name, node] : nodes_) {
    for (const std::string& own : OptionsOf(*node).mounts) {
      const std::string mount = clone.root() + own.substr(cluster_.root().size());
      node->drives.AddMount(mount);
      std::filesystem::create_directories(mount + "/sixfold-sim");
    }
  }
}

void NodeFleet::Inherit(NodeFleet& parent) {
  added_ = parent.added_;
  for (const auto& [name, original] : parent.nodes_) {
    Node& node = Create(name, original->az);
    for (const std::string& mount : OptionsOf(node).mounts)
      original->drives.HandOver(mount, node.drives);
  }
}

void NodeFleet::Drain(const std::string& name) { nodes_.at(name)->draining = true; }

void NodeFleet::Remove(const std::string& name) {
  PowerOff(name, 0);
  nodes_.erase(name);
}

storage::NodeOptions NodeFleet::OptionsOf(const Node& node) const {
  storage::NodeOptions options = cluster_.NodeOptionsOf(node.az);
  options.peers.insert(options.peers.begin() + node.az, options.address);
  options.az = node.machine.name;
  options.address = "sim:storage-" + options.az;
  options.data_dir = node.directory;
  options.mounts = {node.directory + "/disk-0", node.directory + "/disk-1"};
  for (size_t copy = 0; copy < 2; ++copy)
    options.copy_directories[copy] =
        fmt::format("{}/sixfold-sim/copy-{}", options.mounts[copy], copy);
  options.create = true;
  options.volume = {};
  options.MakeAdditional();
  return options;
}

SharedMemoryDirectories NodeFleet::SharedMemoryOf(const std::string& name) const {
  if (const auto host = HostOf(name)) return cluster_.SharedMemoryOf(*host);
  return {"sim", nodes_.at(name)->directory, name};
}

void NodeFleet::Start(Node& node) {
  std::filesystem::create_directories(SharedMemoryOf(node.machine.name).disk_parent());
  node.run = std::make_unique<Run>(cluster_, node.machine, node.drives);
  Run& run = *node.run;
  run.process.on_crash = [&node] { node.run.reset(); };
  auto daemon = storage::StorageNode::Open(
      {run.process.loop(), run.disk, run.network, run.process.clock(), run.process.random(),
       nullptr, [&run] { return std::make_unique<SimWorker>(run.process); },
       [&run](const Status&) { run.process.Crash(); }},
      OptionsOf(node));
  if (!daemon.ok())
    return cluster_.oracle().Fail(node.machine.name +
                                  " did not start: " + ToString(daemon.status()));
  run.daemon = std::move(*daemon);
}

void NodeFleet::Supervise() {
  std::array<nlohmann::json, kHosts> rosters;
  rosters.fill(nlohmann::json::array());
  for (const auto& [name, node] : nodes_) {
    if (node->run == nullptr && cluster_.world().now_ns() >= node->start_at_ns) Start(*node);
    rosters[node->az].push_back(
        {{"name", name}, {"state", node->draining ? "draining" : "active"}});
  }
  for (size_t az = 0; az < kHosts; ++az) {
    if (storage::StorageNode* const first = Daemon(cluster_.host(az).machine.name))
      CHECK(first->placement().SetRoster(nlohmann::json{{"nodes", rosters[az]}}.dump()).ok());
  }
  harness_.RunAfter(100 * kMs, [this, alive = alive_] {
    if (*alive) Supervise();
  });
}

void NodeFleet::Kill(const std::string& name, uint64_t down_ns) {
  if (const auto host = HostOf(name)) {
    cluster_.KillNode(*host);
    return harness_.KeepNodeDown(*host, down_ns);
  }
  cluster_.world().Trace(name + " is killed");
  nodes_.at(name)->run.reset();
  nodes_.at(name)->start_at_ns = cluster_.world().now_ns() + down_ns;
}

void NodeFleet::PowerOff(const std::string& name, uint64_t down_ns) {
  readings_.erase(name);
  if (const auto host = HostOf(name)) {
    harness_.PowerOff(*host);
    return harness_.KeepNodeDown(*host, down_ns);
  }
  cluster_.wires().PowerLost(nodes_.at(name)->machine);
  nodes_.at(name)->drives.PowerLost();
  Kill(name, down_ns);
  CHECK(SharedMemoryOf(name).Remove().ok());
}

void NodeFleet::WipeDisk(const std::string& name, size_t copy) {
  PowerOff(name, 0);
  if (const auto host = HostOf(name)) return cluster_.WipeDisk(*host, copy);
  SimDrives& drives = nodes_.at(name)->drives;
  drives.Wipe(drives.mounts()[copy]);
}

void NodeFleet::CorruptRow(const std::string& name) {
  cluster_.RecordCorruption();
  if (sim::CorruptRow(cluster_.world(), OptionsOf(*nodes_.at(name)).copy_directories[0] + "/base"))
    cluster_.world().Trace("a row is corrupted in " + name);
}

storage::StorageNode* NodeFleet::Daemon(const std::string& name) {
  if (const auto host = HostOf(name)) {
    SimNode* const node = cluster_.host(*host).node.get();
    return node == nullptr ? nullptr : node->daemon();
  }
  const auto node = nodes_.find(name);
  return node == nodes_.end() || node->second->run == nullptr ? nullptr
                                                              : node->second->run->daemon.get();
}

SimProcess& NodeFleet::Process(const std::string& name) { return nodes_.at(name)->run->process; }

SimHost& NodeFleet::Machine(const std::string& name) {
  const auto host = HostOf(name);
  return host.has_value() ? cluster_.host(*host).machine : nodes_.at(name)->machine;
}

storage::MappedVolumeReader* NodeFleet::Reader(const std::string& name) {
  if (const auto open = readings_.find(name); open != readings_.end())
    return open->second.reader.get();
  if (Daemon(name) == nullptr) return nullptr;
  auto process = std::make_unique<SimProcess>(cluster_.world(), Machine(name), "reader of " + name);
  auto reader = storage::MappedVolumeReader::OpenAzs({SharedMemoryOf(name)}, process->clock());
  if (!reader.ok()) return nullptr;
  return readings_.emplace(name, Reading{std::move(process), *std::move(reader)})
      .first->second.reader.get();
}

bool NodeFleet::Hold(Lsn lsn) {
  bool everywhere = true;
  for (auto& [name, reading] : readings_) {
    auto hold = reading.reader->Hold(lsn, ConnectionId(1));
    everywhere &= hold.ok();
    if (hold.ok()) reading.holds[lsn] = *std::move(hold);
  }
  return everywhere;
}

void NodeFleet::Release(Lsn lsn) {
  for (auto& [name, reading] : readings_) reading.holds.erase(lsn);
}

storage::Placement NodeFleet::placement() {
  storage::Placement newest;
  for (size_t az = 0; az < kHosts; ++az) {
    storage::StorageNode* const first = Daemon(cluster_.host(az).machine.name);
    if (first != nullptr && first->placement().placement().version > newest.version)
      newest = first->placement().placement();
  }
  return newest;
}

bool NodeFleet::IsSettled() {
  const storage::Placement newest = placement();
  for (const auto& [name, node] : nodes_) {
    const storage::PlacedNode* const placed = newest.Find(name);
    if (placed == nullptr || placed->draining != node->draining) return false;
  }
  for (size_t az = 0; az < kHosts; ++az) {
    storage::StorageNode* const first = Daemon(cluster_.host(az).machine.name);
    if (first == nullptr || !cluster_.IsHealthy(az)) return false;
    const auto status = nlohmann::json::parse(first->placement().StatusJson());
    if (status.is_null() || status["version"] != newest.version || status["settled"] != true)
      return false;
  }
  return true;
}

}  // namespace sixfold::sim
