// How the daemon answers a peer that compares its bases with ours.
#include "storage/node/node_session.h"
#include "storage/node/state/compared_bases.h"
#include "storage/node/storage_node.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kComparedIdleMs = 5'000;

}  // namespace

Status StorageNode::OnCompare(Session& session, std::string_view body) {
  ASSIGN_OR_RETURN(const Compare question, Compare::Decode(body));
  if (question.session == 0 && drainer_ != nullptr) {
    session.compared = ComparedBases::Of(slots_);
    session.compared_id = seams_.random.Next64() | 1;
  }
  session.compared_ms = seams_.clock.MonotonicMillis();
  auto reply = std::make_shared<CompareReply>();
  reply->tag = question.tag;
  reply->session = session.compared_id;
  reply->result = FetchResult::kRefused;
  const bool known = question.session == 0 || question.session == session.compared_id;
  if (session.compared == nullptr || !known) {
    session.connection->Send(static_cast<uint16_t>(MessageType::kCompareReply), reply->Encode());
    return OkStatus();
  }
  drainer_->RunInBackground(
      [question, reply, bases = session.compared.get()] { bases->Answer(question, reply.get()); },
      [this, reply, raw = &session, bases = session.compared, alive = alive_] {
        if (!*alive) return;
        for (const auto& held : sessions_) {  // else it is gone
          if (held.get() != raw || held->compared_id != reply->session) continue;
          held->connection->Send(static_cast<uint16_t>(MessageType::kCompareReply),
                                 reply->Encode());
        }
      });
  return OkStatus();
}

void StorageNode::ForgetCompared(bool all) {
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  for (const auto& session : sessions_) {
    if (all || now_ms >= session->compared_ms + kComparedIdleMs) session->compared.reset();
  }
}

}  // namespace sixfold::storage
