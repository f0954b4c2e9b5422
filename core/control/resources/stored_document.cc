#include "core/control/resources/stored_document.h"

#include "core/base/log.h"
#include "core/control/resources/etcd_document.h"
#include "core/control/state/control_state.h"

namespace sixfold::control {
namespace {

class LocalDocument final : public StoredDocument {
 public:
  LocalDocument(EventLoop& loop, ControlState& state, Options options)
      : loop_(loop), state_(state), options_(std::move(options)), loaded_(Load()) {
    if (!loaded_.ok()) log::Error("cannot read {}: {}", options_.description, MessageOf(loaded_));
  }

 private:
  Status Load() const {
    ASSIGN_OR_RETURN(const auto text, state_.Get(options_.name));
    return options_.load(text.value_or("{}"));
  }

  void Wake() override {
    wake_ = loop_.After(0, [this] {
      for (size_t left = queue_.size(); left > 0; --left)
        CompleteFirst(Apply(queue_.front().change));
    });
  }

  Status Apply(const Change& change) {
    RETURN_IF_ERROR(loaded_);
    ASSIGN_OR_RETURN(const std::optional<Write> write, change());
    if (!write) return OkStatus();
    const Status stored = state_.Put(options_.name, write->text);
    if (!stored.ok()) return Unavailable("{}", MessageOf(stored));
    write->on_stored();
    return OkStatus();
  }

  EventLoop& loop_;
  ControlState& state_;
  const Options options_;
  const Status loaded_;
  EventLoop::Watch wake_;
};

}  // namespace

std::unique_ptr<StoredDocument> StoredDocument::Open(EventLoop& loop, const ClusterConfig& owner,
                                                     ControlState& state, Options options) {
  if (owner.is_multi_host()) return std::make_unique<EtcdDocument>(loop, owner, std::move(options));
  return std::make_unique<LocalDocument>(loop, state, std::move(options));
}

void StoredDocument::Update(Change change, StatusCallback done) {
  queue_.push_back({std::move(change), std::move(done)});
  Wake();
}

void StoredDocument::CompleteFirst(const Status& status) {
  const StatusCallback done = std::move(queue_.front().done);
  queue_.pop_front();
  done(status);
}

}  // namespace sixfold::control
