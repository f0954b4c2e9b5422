// The simulated network. Like the real transport, it carries streams of whole messages between
// processes.
//
// Each message has its own latency, but the messages in one direction of a connection stay in
// order. There is no order between connections. A cut between two hosts, in one or both directions,
// delays messages until it heals or the connection breaks. A break loses the messages in flight in
// both directions, and the two ends learn of it at different times.
//
// With SetMangleRate(), single messages are also lost, duplicated or reordered. A real stream never
// does that, and liveness depends on it, so the affected connection breaks within a second. Safety
// must not depend on it: acknowledgements and reads have to remain correct.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/net/network.h"
#include "test/sim/sim_world.h"

namespace sixfold::sim {

struct SimPipe;

/// The links between all hosts. They outlive the processes.
class SimWires {
 public:
  explicit SimWires(SimWorld& world) : world_(world) {}

  /// Blocks all messages from one host to the other until HealAll().
  void Cut(const SimHost& from, const SimHost& to);
  /// Removes all cuts. Each affected connection either delivers its delayed messages or breaks.
  void HealAll();
  bool IsCut(const SimHost& from, const SimHost& to) const;
  /// Breaks a random connection. Returns false if there is none.
  bool BreakOne();
  /// Breaks all connections of the host. Its peers receive nothing more from it, and learn of the
  /// break up to three seconds later.
  void PowerLost(const SimHost& host);
  /// Makes one message in `one_in` slow, with a latency of up to `slow_ns`.
  void SetSlowMessageRate(uint64_t one_in, uint64_t slow_ns);
  /// Makes one message in `one_in` be lost, duplicated or reordered. 0 turns this off.
  void SetMangleRate(uint64_t one_in) { mangled_one_in_ = one_in; }
  SimWorld& world() { return world_; }

 private:
  friend struct SimPipe;
  friend class SimNetwork;
  struct Accepting {
    SimProcess* process;
    Network::OnAccept on_accept;
  };
  uint64_t Latency();
  std::vector<std::shared_ptr<SimPipe>> LivePipes();

  SimWorld& world_;
  std::map<std::string, Accepting*> listeners_;
  std::vector<std::weak_ptr<SimPipe>> pipes_;
  std::set<std::pair<std::string, std::string>> cuts_;
  uint64_t mangled_one_in_ = 0;
  uint64_t slow_one_in_ = 100;
  uint64_t slow_ns_ = 5 * kMs;
};

/// The Network through which one process uses the SimWires.
class SimNetwork final : public Network {
 public:
  SimNetwork(SimWires& wires, SimProcess& process) : wires_(wires), process_(process) {}
  StatusOr<std::unique_ptr<Listener>> Listen(const std::string& address,
                                             OnAccept on_accept) override;
  void Connect(const std::string& address, OnConnect on_connect) override;

 private:
  void FinishConnect(const std::string& address, const OnConnect& on_connect);

  SimWires& wires_;
  SimProcess& process_;
};

}  // namespace sixfold::sim
