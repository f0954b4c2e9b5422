#include "storage/node/repair/base_fetch.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kPartBytes = 2 << 20;
constexpr uint64_t kThrottledPartBytes = 1 << 20;
constexpr size_t kPartsAhead = 3;
constexpr uint64_t kPartTimeoutNs = 10'000'000'000;
constexpr uint64_t kKeepLogNs = 1'000'000'000;

}  // namespace

BaseFetch::BaseFetch(const Context& context, PeerLinks& links, CopySlot& slot, Peer& peer,
                     Built built)
    : BaseRebuild(context, slot, peer.address, std::move(built)),
      links_(links),
      peer_(peer),
      tag_(links.NewTag()) {
  SendRequest();
}

void BaseFetch::SendRequest() {
  requested_ns_ = seams_.clock.MonotonicNanos();
  BeginStep();
  ++unanswered_;
  FetchBase fetch;
  fetch.tag = tag_;
  fetch.session = session_;
  fetch.max_bytes = commits_active_ ? kThrottledPartBytes : kPartBytes;
  PeerLinks::SendRequest(peer_, MessageType::kFetchBase, fetch);
}

void BaseFetch::OnDisconnect(const Peer& peer) { ended_ |= &peer == &peer_ && !all_received_; }

bool BaseFetch::Tick() {
  const uint64_t now_ns = seams_.clock.MonotonicNanos();
  if (unanswered_ > 0 && !all_received_ && now_ns - requested_ns_ > kPartTimeoutNs) ended_ = true;
  if (writing_ && now_ns - requested_ns_ > kKeepLogNs) RenewLogPin(now_ns);
  return BaseRebuild::Tick();
}

/// Sends an empty fetch, whose reply is ignored. Verifying a whole group takes a long time, and the
/// peer retains the log after the image only while it receives requests.
void BaseFetch::RenewLogPin(uint64_t now_ns) {
  if (!peer_.greeted) return;
  requested_ns_ = now_ns;
  Fetch fetch;
  fetch.tag = links_.NewTag();
  fetch.from = image_;
  fetch.max_bytes = 0;
  PeerLinks::SendRequest(peer_, MessageType::kFetch, fetch);
}

bool BaseFetch::OnReply(const Peer& peer, uint64_t tag, std::string_view body) {
  if (&peer != &peer_ || tag != tag_) return false;
  if (ended_ || all_received_) return true;
  --unanswered_;
  auto part = FetchBaseReply::Decode(body);
  if (!part.ok() || !IsUsable(*part)) {
    ended_ = true;
    return true;
  }
  session_ = part->session;
  image_ = part->applied;
  all_received_ = part->last;
  parts_.push_back(std::move(*part));
  commits_active_ = SawNewCommits();
  WriteNext();
  RequestMore();
  return true;
}

bool BaseFetch::IsUsable(const FetchBaseReply& part) const {
  if (part.result != FetchResult::kOk) return false;
  return session_ != 0 ? part.session == session_ : BaseRebuild::IsUsable(part.applied);
}

void BaseFetch::RequestMore() {
  if (ended_ || all_received_ || paused_) return;
  if (!commits_active_) {
    while (unanswered_ + parts_.size() < kPartsAhead) SendRequest();
  } else if (unanswered_ == 0 && parts_.empty() && !writing_) {
    paused_ = true;
    Pause([this] {
      paused_ = false;
      if (!ended_) SendRequest();
    });
  }
}

void BaseFetch::WriteNext() {
  if (ended_ || writing_ || parts_.empty()) return;
  writing_ = true;
  slot_.base.reset();
  auto part = std::make_shared<const FetchBaseReply>(std::move(parts_.front()));
  parts_.pop_front();
  serving_.checkpoint_thread().Run([this, part] { written_ = Write(*part); },
                                   [this, last = part->last, alive = alive_] {
                                     if (*alive) OnWritten(last);
                                   });
}

Status BaseFetch::Write(const FetchBaseReply& part) {
  if (import_ == nullptr) {
    ASSIGN_OR_RETURN(import_, BaseImport::Begin(options_, part.applied));
  }
  if (!part.last) return import_->Add(part.part);
  ASSIGN_OR_RETURN(slot_.base, import_->Finish());
  return OkStatus();
}

void BaseFetch::OnWritten(bool last) {
  writing_ = false;
  ended_ |= slot_.offline;
  if (!written_.ok() || last || ended_) import_.reset();
  if (!written_.ok() || last) return End(written_);
  WriteNext();
  RequestMore();
}

}  // namespace sixfold::storage
