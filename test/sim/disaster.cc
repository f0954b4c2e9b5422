#include "test/sim/disaster.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "storage/node/loss_declarer.h"

namespace sixfold::sim {

namespace {

/// Returns the ids in the command that a refusal recommends, if it recommends one.
std::set<CopyId> RecommendedCopies(const Status& refusal) {
  constexpr std::string_view kCommand = "run: sixfoldctl copy declare-lost ";
  const std::string text(MessageOf(refusal));
  const size_t at = text.find(kCommand);
  std::set<CopyId> copies;
  if (at == std::string::npos) return copies;
  std::istringstream ids(text.substr(at + kCommand.size()));
  for (uint64_t id = 0; ids >> id;) copies.emplace(id);
  return copies;
}

}  // namespace

Disaster::Disaster(Harness& harness, const Extent& extent, uint64_t seed)
    : harness_(harness), extent_(extent), random_(seed) {}

SimDrives::Mount& Disaster::other_mount() {
  return harness_.cluster().host(extent_.other_host).drives->mounts()[extent_.other_copy];
}

void Disaster::Destroy(uint64_t host_down_ns) {
  harness_.world().Trace("an AZ and one more copy are destroyed");
  harness_.KeepNodeDown(extent_.az_host, host_down_ns);
  harness_.PowerOff(extent_.az_host);
  for (size_t copy = 0; copy < 2; ++copy) harness_.cluster().WipeDisk(extent_.az_host, copy);
  harness_.cluster().WipeDisk(extent_.other_host, extent_.other_copy);
}

void Disaster::Isolate() {
  harness_.world().Trace("an AZ and one more copy are isolated");
  SimCluster& cluster = harness_.cluster();
  const SimHost& isolated = cluster.host(extent_.az_host).machine;
  for (size_t n = 0; n < kHosts; ++n) {
    if (n == extent_.az_host) continue;
    cluster.wires().Cut(isolated, cluster.host(n).machine);
    cluster.wires().Cut(cluster.host(n).machine, isolated);
  }
  other_mount().fails_writes = other_mount().fails_reads = true;
  cluster.KillNode(extent_.other_host);  // The daemon restarts without the copy.
}

void Disaster::Reconnect() {
  harness_.world().Trace("the isolated copies return");
  harness_.cluster().wires().HealAll();
  other_mount().fails_writes = other_mount().fails_reads = false;
}

void Disaster::ScheduleRandomly() {
  harness_.RunAfter((500 + random_.Uniform(1500)) * kMs, [this] {
    if (harness_.cluster().faults_stopped()) return;
    const uint64_t duration_ns = kSecond + random_.Uniform(2 * kResponseNs);
    if (random_.Uniform(2) == 0) {
      Destroy(duration_ns);
    } else {
      Isolate();
      harness_.RunAfter(duration_ns, [this] { Reconnect(); });
    }
    KeepDeclaring();
  });
}

void Disaster::KeepDeclaring() {
  const SimInstance* const writer = harness_.cluster().Writer();
  if (writer == nullptr || !writer->writer().writable()) DeclareAt(random_.Uniform(kHosts));
  harness_.RunAfter((50 + random_.Uniform(400)) * kMs, [this] { KeepDeclaring(); });
}

void Disaster::DeclareAt(size_t host) { Send(host, {}); }

void Disaster::Send(size_t host, const std::set<CopyId>& lost) {
  SimNode* const node = harness_.cluster().host(host).node.get();
  if (node == nullptr) return;
  const auto on_reply = [this, host](const StatusOr<storage::LossDeclarer::Result>& result) {
    declared_ |= result.ok();
    const std::set<CopyId> missing = RecommendedCopies(result.status());
    const auto survives = [this](CopyId copy) { return IsSurvivor(copy); };
    if (missing.empty() || std::ranges::any_of(missing, survives)) return;
    harness_.RunAfter(kMs, [this, host, missing] { Send(host, missing); });
  };
  harness_.world().Schedule(&node->process(), 0, [node, lost, on_reply] {
    if (storage::StorageNode* const daemon = node->daemon(); daemon != nullptr)
      daemon->loss_declarer().Declare({.lost = lost, .confirmed = true}, on_reply);
  });
}

/// Unaffected copies are never replaced, so they keep their founding ids.
bool Disaster::IsSurvivor(CopyId copy) const {
  const uint64_t place = copy.value() - 1;
  return place < 2 * kHosts && place / 2 != extent_.az_host &&
         place != 2 * extent_.other_host + extent_.other_copy;
}

}  // namespace sixfold::sim
