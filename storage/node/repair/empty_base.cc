#include "storage/node/repair/empty_base.h"

#include "storage/placement/placement.h"
#include "storage/placement/placement_messages.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kEmptyBaseReplyMs = 5'000;

}  // namespace

EmptyBase::EmptyBase(const Context& context, PeerLinks& links, CopySlot& slot, Peer& peer,
                     Built built)
    : BaseRebuild(context, slot, peer.address, std::move(built)),
      peer_(peer),
      links_(links),
      tag_(links.NewTag()),
      deadline_ms_(seams_.clock.MonotonicMillis() + kEmptyBaseReplyMs) {
  PeerLinks::SendRequest(
      peer_, MessageType::kCompare,
      Compare{.tag = tag_, .max_bytes = 1, .end = std::string(kSystemKeysEnd), .urgent = true});
}

bool EmptyBase::Tick() {
  ended_ |= !writing_ && (!peer_.greeted || seams_.clock.MonotonicMillis() >= deadline_ms_);
  return BaseRebuild::Tick();
}

bool EmptyBase::OnReply(const Peer& peer, uint64_t tag, std::string_view body) {
  if (&peer != &peer_ || tag != tag_) return false;
  if (ended_ || writing_) return true;
  const auto reply = CompareReply::Decode(body);
  if (!reply.ok() || reply->result != FetchResult::kOk) {
    // A volume that has never been checkpointed has no such LSN yet.
    PeerLinks::SendRequest(peer_, MessageType::kRequestCheckpoint, RequestCheckpoint{kFirstLogLsn});
    ended_ = true;
    return true;
  }
  image_ = reply->at;
  // The peer retains its log from the position of a fetch on. The reply is ignored.
  PeerLinks::SendRequest(peer_, MessageType::kFetch,
                         Fetch{.tag = links_.NewTag(), .from = image_, .max_bytes = 0});
  writing_ = true;
  slot_.base.reset();
  serving_.checkpoint_thread().Run([this] { created_ = Create(); },
                                   [this, alive = alive_] {
                                     if (!*alive) return;
                                     writing_ = false;
                                     End(created_);
                                   });
  return true;
}

/// After a crash before the checkpoint, the base store is at LSN 0 and is rebuilt again.
Status EmptyBase::Create() {
  RETURN_IF_ERROR(BaseStore::Wipe(options_.directory));
  ASSIGN_OR_RETURN(auto base, BaseStore::Open(options_));
  RETURN_IF_ERROR(base->StoreHeldRanges(HeldRanges(KeySet())));
  RETURN_IF_ERROR(base->InstallMap());
  LogCheckpointBatch no_changes;
  RETURN_IF_ERROR(base->Checkpoint(no_changes, image_, {}).status());
  slot_.base = std::move(base);
  return OkStatus();
}

}  // namespace sixfold::storage
