#include "storage/node/promise_service.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kSiblingPromiseWaitMs = 250;

}  // namespace

void PromiseService::Request(NodeSession& session, const Promise& promise) {
  session.writes = true;
  std::vector<CopyHost*> hosts;
  for (const auto& slot : copies_.slots()) {
    if (slot->online() && slot->host->health().ok()) hosts.push_back(slot->host.get());
  }
  std::erase_if(pending_, [&](const auto& earlier) { return earlier->session == &session; });
  const auto pending = pending_.emplace_back(std::make_shared<Pending>(
      Pending{&session, clock_.MonotonicMillis(), hosts.size(), {.epoch = promise.epoch}}));
  if (hosts.empty()) Reply(*pending);
  for (CopyHost* const host : hosts) {
    host->OnPromise(promise.epoch, promise.writer,
                    [this, weak = std::weak_ptr(pending)](CopyReport report) {
                      const auto request = weak.lock();
                      if (request == nullptr) return;
                      request->reply.copies.push_back(std::move(report));
                      if (--request->awaited_copies == 0) Reply(*request);
                    });
  }
}

void PromiseService::Tick() {
  std::erase_if(pending_, [this](const auto& pending) {
    return pending->awaited_copies == 0 || !sessions_.Contains(pending->session);
  });
  for (const auto& pending : pending_) {
    const uint64_t waited_ms = clock_.MonotonicMillis() - pending->requested_ms;
    if (!pending->reply.copies.empty() && waited_ms >= kSiblingPromiseWaitMs) Reply(*pending);
  }
}

void PromiseService::Reply(Pending& pending) {
  // A new session may have the address of a closed one, but has not requested a promise yet.
  if (!sessions_.Contains(pending.session) || !pending.session->writes) return;
  NodeSession& session = *pending.session;
  for (const CopyReport& report : pending.reply.copies) {
    if (!report.accepted) continue;
    session.epoch = pending.reply.epoch;
    serving_.RecordWriterProgress(session.epoch, serving_.writer_vdl(), 0);
    probes_.OnPromise(session.epoch);
    sessions_.OfferWriter(session);
    for (const auto& slot : copies_.slots()) {
      if (slot->id() == report.copy) slot->answer = AckState::kFollowing;
    }
  }
  pending.reply.is_partial = pending.awaited_copies > 0;
  session.connection->Send(static_cast<uint16_t>(MessageType::kPromiseReply),
                           pending.reply.Encode());
  pending.reply.copies.clear();
}

}  // namespace sixfold::storage
