// SimEtcd answers the requests of etcd's JSON gateway that the control plane sends: ranges,
// transactions and leases.
#pragma once

#include <nlohmann/json.hpp>

#include "core/base/status.h"
#include "test/sim/sim_world.h"

namespace sixfold::control {

class SimEtcd {
 public:
  struct Entry {
    std::string value;  // In base64.
    uint64_t revision = 0;
    std::string lease;
  };
  struct Lease {
    uint64_t ttl_s = 0;
    uint64_t renewed_ns = 0;
  };
  struct Contents {
    uint64_t revision = 1;
    std::map<std::string, Entry> entries;
    std::map<std::string, Lease> leases;
  };

  explicit SimEtcd(const sim::SimWorld& world) : world_(world) {}

  StatusOr<std::string> Handle(const std::string& path, const std::string& body);
  const Contents& contents() const { return contents_; }
  /// Replaces the contents and restarts their leases, as `etcdctl snapshot restore` does.
  void Restore(Contents contents);

  bool full = false;  // If true, requests that need space are refused.

 private:
  void ExpireLeases();
  std::vector<std::string> KeysIn(const nlohmann::json& range) const;
  nlohmann::json Read(const nlohmann::json& range) const;
  bool Holds(const nlohmann::json& condition) const;
  StatusOr<std::string> Transact(nlohmann::json& request);

  const sim::SimWorld& world_;
  Contents contents_;
  uint64_t granted_leases_ = 0;
};

}  // namespace sixfold::control
