// The simulated object store. It outlives all processes.
//
// A call from a job of a BlockingWorker takes simulated time and is subject to faults:
// - The request is lost, or it takes effect and its reply is lost.
// - The request times out and takes effect afterwards. It also does if its process dies.
// - A new object is missing from listings for a while.
//
// A call from the simulator's own thread is immediate and exact. The checks use such calls.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "core/aws/cloud/object_store.h"
#include "test/sim/sim_world.h"

namespace sixfold::sim {

class SimObjectStore final : public cloud::ObjectStore {
 public:
  /// The longest time that a request needs to take effect, and that a listing lags behind. The
  /// grace period of the garbage collector must be longer than both together.
  static constexpr uint64_t kMaxDelayNs = 100 * kMs;

  struct Faults {
    bool unreachable = false;
    uint64_t failure_one_in = 0;    // One request in this many fails; 0 means none.
    uint64_t latency_ns = 2 * kMs;  // The maximum in each direction. At most kMaxDelayNs.
    bool lists_late = false;
  };

  explicit SimObjectStore(SimWorld& world) : world_(world) {}
  ~SimObjectStore() override { *alive_ = false; }

  Faults& faults() { return faults_; }
  bool Contains(const std::string& name) const { return objects_.contains(name); }
  /// Returns the total size of the objects.
  uint64_t Bytes() const;
  /// Changes one bit of an object, which must exist.
  void Corrupt(const std::string& name) { objects_.at(name).bytes.back() ^= 1; }
  /// Returns the number of objects that were deleted.
  uint64_t deletions() const { return deletions_; }

  std::string url() const override { return "sim://bucket"; }
  Status Put(const std::string& name, std::string_view bytes) override;
  Status PutIfAbsent(const std::string& name, std::string_view bytes) override;
  StatusOr<std::string> Get(const std::string& name) override;
  StatusOr<std::vector<cloud::ObjectInfo>> List(const std::string& prefix) override;
  Status Delete(const std::string& name) override;

  /// Runs `check` with immediate and exact calls, even if the caller is a job.
  void Inspect(const std::function<void()>& check);

 private:
  struct Object {
    std::string bytes;
    uint64_t listed_from_ns = 0;
  };
  /// Sends a request whose effect is `apply`, which must own everything that it uses.
  template <typename Result>
  Result Request(const std::string& name, std::function<Result()> apply);
  bool is_exact() const;
  void Store(const std::string& name, std::string bytes);

  SimWorld& world_;
  Faults faults_;
  std::map<std::string, Object> objects_;
  uint64_t deletions_ = 0;
  bool inspecting_ = false;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::sim
