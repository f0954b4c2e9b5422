#include "core/control/host/supervisor/instance_list.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::control {

std::vector<Instance*> InstanceList::Pointers() const {
  std::vector<Instance*> pointers;
  for (const auto& instance : all_) pointers.push_back(instance.get());
  return pointers;
}

Instance* InstanceList::Find(const std::string& id) const {
  const auto found = std::find_if(all_.begin(), all_.end(),
                                  [&](const auto& instance) { return instance->id() == id; });
  return found == all_.end() ? nullptr : found->get();
}

LocalInstance* InstanceList::AddLocal(std::unique_ptr<LocalInstance> instance) {
  local_.push_back(instance.get());
  all_.push_back(std::move(instance));
  return local_.back();
}

void InstanceList::Remove(const std::string& id,
                          const std::function<void(const Instance&)>& on_removed) {
  const auto found = std::find_if(all_.begin(), all_.end(),
                                  [&](const auto& instance) { return instance->id() == id; });
  CHECK(found != all_.end(), "{}", id);
  std::unique_ptr<Instance> instance = std::move(*found);
  all_.erase(found);
  on_removed(*instance);
  const auto local = std::find(local_.begin(), local_.end(), instance.get());
  if (local == local_.end()) return;  // The instance's own host stops it.
  Supervised& process = (*local)->process();
  local_.erase(local);
  removing_.push_back(std::move(instance));
  process.Stop([this, id] {
    // Erasing is deferred, because the instance to be erased owns this callback.
    loop_.Post([this, id] {
      std::erase_if(removing_, [&](const auto& leaving) { return leaving->id() == id; });
    });
  });
}

std::set<std::string> InstanceList::RemovingIds() const {
  std::set<std::string> ids;
  for (const auto& instance : removing_) ids.insert(instance->id());
  return ids;
}

void InstanceList::SendRequest(const std::string& id, const std::string& request,
                               const Call::Done& answer, uint64_t timeout_ms) const {
  Instance* const instance = Find(id);
  if (instance == nullptr) return answer(NotFound("there is no instance {}", id));
  calls_.Keep(instance->SendRequest(request, timeout_ms, answer));
}

void InstanceList::SendCommand(const std::string& id, const std::string& command,
                               uint64_t timeout_ms, const Call::Done& answer) const {
  if (id.empty()) return answer(NoWriterError());
  if (Find(id) == nullptr) return answer(NotFound("there is no instance {}", id));
  const auto answered = [id, answer](const StatusOr<std::string>& reply) {
    const auto checked = CheckInstanceReply(id, reply, fmt::format("instance {}: ", id));
    if (!checked.ok()) return answer(checked);
    auto json = ParseJsonText<nlohmann::ordered_json>(*checked);
    json["instance"] = id;
    answer(FormatJson(json));
  };
  SendRequest(id, command, answered, timeout_ms);
}

StatusOr<std::string> CheckInstanceReply(const std::string& instance_id,
                                         StatusOr<std::string> reply, std::string_view prefix) {
  if (!reply.ok())
    return Unavailable("instance {} is unreachable: {}", instance_id, MessageOf(reply.status()));
  const Status status = StatusOfReply(reply, StatusCode::kInternal);
  if (status.ok()) return reply;
  return MakeStatus(status.code(), "{}{}", prefix, MessageOf(status));
}

}  // namespace sixfold::control
