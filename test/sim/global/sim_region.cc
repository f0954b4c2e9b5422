#include "test/sim/global/sim_region.h"

namespace sixfold::sim {

std::string RegionName(size_t number) { return fmt::format("region-{}", number); }

/// One run of sixfold-replicator. It reads the shared memory of the cluster's first host.
struct SimRegion::ReplicatorRun {
  ReplicatorRun(SimCluster& cluster, SimWires& links, SimHost& host)
      : process(cluster.world(), host, "replicator of " + host.name),
        storage_network(cluster.wires(), process),
        peer_network(links, process) {}
  ~ReplicatorRun() { process.MarkCrashed(); }

  SimProcess process;
  SimNetwork storage_network;
  SimNetwork peer_network;
  std::unique_ptr<storage::MappedVolumeReader> reader;
  std::unique_ptr<storage::global::Replicator> replicator;
};

SimRegion::SimRegion(Harness& harness, SimWires& links, GlobalModel& model, size_t number)
    : harness_(harness), links_(links), model_(model), name_(RegionName(number)) {
  // Links are cut by the names of machines, which are otherwise the same in all clusters.
  gateway() = {name_, harness.cluster().host(0).machine.boot_ns};
  harness.DisableAutoPromotion();
  for (SimInstance* instance : harness.cluster().instances())
    harness.cluster().KillInstance(*instance);
}

SimRegion::~SimRegion() = default;

void SimRegion::Supervise() {
  SimWorld& world = harness_.world();
  if (replicator_ == nullptr && world.Chance(5)) StartReplicator();
  if (reader_ == nullptr || reader_->ended()) {
    reader_ = std::make_unique<GlobalInstance>(harness_.cluster(), model_, "reader of " + name_,
                                               world.Between(0, kHosts - 1));
  }
  if (writer_ != nullptr && writer_->ended()) writer_.reset();
  if (writer_ == nullptr && elects_writer && world.Chance(3)) StartWriter();
}

void SimRegion::StartWriter() {
  writer_.reset();
  writer_ = std::make_unique<GlobalInstance>(harness_.cluster(), model_, "writer of " + name_,
                                             harness_.world().Between(0, kHosts - 1));
  writer_->Promote(client);
}

void SimRegion::StartReplicator() {
  SimCluster& cluster = harness_.cluster();
  if (cluster.host(0).nodes_started == 0 || cluster.host(0).node == nullptr) return;
  auto run = std::make_unique<ReplicatorRun>(cluster, links_, gateway());
  auto reader =
      storage::MappedVolumeReader::OpenAzs({cluster.SharedMemoryOf(0)}, run->process.clock());
  if (!reader.ok()) return;
  run->reader = *std::move(reader);
  // Small messages give the faults many chances to interrupt the seeding.
  storage::global::ReplicatorOptions options{
      .settings = {.global_id = "sim", .name = name_, .listen = "sim:" + name_},
      .volume = cluster.VolumeOptionsOf(0),
      .volume_id = cluster.volume(),
      .message_bytes = 2 << 10,
      .window_bytes = 64 << 10};
  for (size_t number = 0; number < kRegions; ++number) {
    const std::string peer = RegionName(number);
    if (peer != name_) options.settings.peers.push_back({peer, {"sim:" + peer}});
  }
  SimProcess& process = run->process;
  run->replicator =
      storage::global::Replicator::Start({process.loop(), process.clock(), process.random(),
                                          run->storage_network, run->peer_network, *run->reader},
                                         std::move(options))
          .value();
  replicator_ = std::move(run);
}

void SimRegion::KillReplicator() { replicator_.reset(); }

void SimRegion::PowerOff(size_t host) {
  if (host == 0) replicator_.reset();
  if (reader_ != nullptr && reader_->host() == host) reader_.reset();
  if (writer_ != nullptr && writer_->host() == host) writer_.reset();
  harness_.PowerOff(host);
}

void SimRegion::CutOffFrom(SimRegion& other) {
  links_.Cut(gateway(), other.gateway());
  links_.Cut(other.gateway(), gateway());
}

void SimRegion::WithholdLog(uint64_t for_ns) {
  SimCluster& cluster = harness_.cluster();
  for (size_t host = 0; host < kHosts; ++host)
    cluster.wires().Cut(cluster.host(host).machine, gateway());
  harness_.RunAfter(for_ns, [&wires = cluster.wires()] { wires.HealAll(); });
}

std::vector<std::unique_ptr<GlobalInstance>> SimRegion::HoldSnapshots() {
  std::vector<std::unique_ptr<GlobalInstance>> holders;
  for (size_t host = 0; host < kHosts; ++host) {
    holders.push_back(
        std::make_unique<GlobalInstance>(harness_.cluster(), model_, "holder of " + name_, host));
    holders.back()->HoldSnapshot();
  }
  return holders;
}

storage::global::Replicator* SimRegion::replicator() {
  return replicator_ == nullptr ? nullptr : replicator_->replicator.get();
}

topology::ReplicatorStatus SimRegion::status() {
  return replicator_ == nullptr ? topology::ReplicatorStatus() : replicator()->status();
}

}  // namespace sixfold::sim
