// InstanceList owns the instances of a cluster, both local and remote, in the order in which they
// were added. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/cluster/messages/instance_commands.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/local_instance.h"

namespace sixfold::control {

inline Status NoWriterError() {
  return Unavailable("the cluster currently has no writer; see `sixfoldctl status`");
}

/// Returns a successful reply, Unavailable if there is none, or the error that the instance has
/// reported, whose message then starts with `prefix`.
StatusOr<std::string> CheckInstanceReply(const std::string& instance_id,
                                         StatusOr<std::string> reply, std::string_view prefix = "");

class InstanceList {
 public:
  /// The arguments must outlive the object.
  InstanceList(EventLoop& loop, OpenCalls& calls) : loop_(loop), calls_(calls) {}

  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }
  size_t size() const { return all_.size(); }
  std::vector<Instance*> Pointers() const;
  const std::vector<LocalInstance*>& local() const { return local_; }
  /// Returns the instance with the given id, or null if there is none.
  Instance* Find(const std::string& id) const;

  void Add(std::unique_ptr<Instance> instance) { all_.push_back(std::move(instance)); }
  LocalInstance* AddLocal(std::unique_ptr<LocalInstance> instance);
  /// Removes an instance, which must exist, and then calls `on_removed`. After that, stops the
  /// instance's process if it runs on this host.
  void Remove(const std::string& id, const std::function<void(const Instance&)>& on_removed);
  /// Returns the ids of the removed instances whose processes are still stopping.
  std::set<std::string> RemovingIds() const;

  /// Sends a request to an instance's control socket. `answer` receives NotFound if there is no
  /// such
  /// instance.
  void SendRequest(const std::string& id, const std::string& request, const Call::Done& answer,
                   uint64_t timeout_ms = 5'000) const;
  /// Sends an administrator's command (core/server/admin/admin_commands.h). `answer` receives the
  /// reply with the key "instance" added, or the refusal. An empty `id` means a missing writer.
  void SendCommand(const std::string& id, const std::string& command, uint64_t timeout_ms,
                   const Call::Done& answer) const;
  /// Tells an instance to stop draining connections and to accept new clients again.
  void StopDraining(const std::string& id) const {
    SendRequest(id, EncodeCommand(messages::UndrainCommand{}), [](const auto&) {});
  }

 private:
  EventLoop& loop_;
  OpenCalls& calls_;
  std::vector<std::unique_ptr<Instance>> all_;
  std::vector<LocalInstance*> local_;
  std::vector<std::unique_ptr<Instance>> removing_;
};

}  // namespace sixfold::control
