// The instances of a cluster, this host's and the others', in the order in which they came.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/control/supervisor/local_instance.h"
#include "core/control/supervisor/open_calls.h"

namespace sixfold::control {

class InstanceList {
 public:
  /// Both live longer.
  InstanceList(EventLoop& loop, OpenCalls& calls) : loop_(loop), calls_(calls) {}

  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }
  size_t size() const { return all_.size(); }
  std::vector<Instance*> Pointers() const;
  const std::vector<LocalInstance*>& local() const { return local_; }
  /// Null: there is none of that name.
  Instance* Find(const std::string& id) const;

  void Add(std::unique_ptr<Instance> instance) { all_.push_back(std::move(instance)); }
  LocalInstance* AddLocal(std::unique_ptr<LocalInstance> instance);
  /// `gone` hears of it once it is none of them any more; then its process ends, if it is this
  /// host's.
  void Remove(const std::string& id, const std::function<void(const Instance&)>& gone);
  /// Removed, their processes still end.
  std::set<std::string> Leaving() const;
  /// Of this host, the leaving ones included.
  std::vector<Supervised*> Processes() const;

  /// One request to the control socket of one of them.
  void Ask(const std::string& id, const std::string& request, const Call::Done& answer) const;
  /// Nobody waits any more for its clients to leave.
  void ServeOn(const std::string& id) const {
    Ask(id, R"({"cmd":"undrain"})", [](const auto&) {});
  }

 private:
  EventLoop& loop_;
  OpenCalls& calls_;
  std::vector<std::unique_ptr<Instance>> all_;
  std::vector<LocalInstance*> local_;
  std::vector<std::unique_ptr<Instance>> leaving_;
};

}  // namespace sixfold::control
