#include "storage/node/repair/base_fetch.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kPartBytes = 2 << 20;
constexpr uint64_t kPartBesideCommitsBytes = 1 << 20;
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
  Ask();
}

void BaseFetch::Ask() {
  asked_ns_ = seams_.clock.MonotonicNanos();
  BeginPiece();
  ++unanswered_;
  FetchBase fetch;
  fetch.tag = tag_;
  fetch.session = session_;
  fetch.max_bytes = beside_commits_ ? kPartBesideCommitsBytes : kPartBytes;
  PeerLinks::Ask(peer_, MessageType::kFetchBase, fetch);
}

void BaseFetch::OnGone(const Peer& peer) { ended_ |= &peer == &peer_ && !all_came_; }

bool BaseFetch::Tick() {
  const uint64_t now_ns = seams_.clock.MonotonicNanos();
  if (unanswered_ > 0 && !all_came_ && now_ns - asked_ns_ > kPartTimeoutNs) ended_ = true;
  if (writing_ && now_ns - asked_ns_ > kKeepLogNs) KeepLog(now_ns);
  return BaseRebuild::Tick();
}

/// Sends an empty fetch, whose reply is ignored. Verifying a whole group takes a long time, and the
/// peer retains the log after the image only while it receives requests.
void BaseFetch::KeepLog(uint64_t now_ns) {
  if (!peer_.greeted) return;
  asked_ns_ = now_ns;
  Fetch fetch;
  fetch.tag = links_.NewTag();
  fetch.from = image_;
  fetch.max_bytes = 0;
  PeerLinks::Ask(peer_, MessageType::kFetch, fetch);
}

bool BaseFetch::OnAnswer(const Peer& peer, uint64_t tag, std::string_view body) {
  if (&peer != &peer_ || tag != tag_) return false;
  if (ended_ || all_came_) return true;
  --unanswered_;
  auto part = FetchBaseReply::Decode(body);
  if (!part.ok() || !IsOfUse(*part)) {
    ended_ = true;
    return true;
  }
  session_ = part->session;
  image_ = part->applied;
  all_came_ = part->last;
  parts_.push_back(std::move(*part));
  beside_commits_ = HeardCommits();
  WriteNext();
  GoOn();
  return true;
}

bool BaseFetch::IsOfUse(const FetchBaseReply& part) const {
  if (part.result != FetchResult::kOk) return false;
  return session_ != 0 ? part.session == session_ : BaseRebuild::IsOfUse(part.applied);
}

void BaseFetch::GoOn() {
  if (ended_ || all_came_ || resting_) return;
  if (!beside_commits_) {
    while (unanswered_ + parts_.size() < kPartsAhead) Ask();
  } else if (unanswered_ == 0 && parts_.empty() && !writing_) {
    resting_ = true;
    Rest([this] {
      resting_ = false;
      if (!ended_) Ask();
    });
  }
}

void BaseFetch::WriteNext() {
  if (ended_ || writing_ || parts_.empty()) return;
  writing_ = true;
  slot_.base.reset();
  auto part = std::make_shared<const FetchBaseReply>(std::move(parts_.front()));
  parts_.pop_front();
  serving_.drainer().RunInBackground([this, part] { written_ = Write(*part); },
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
  ended_ |= slot_.out;
  if (!written_.ok() || last || ended_) import_.reset();
  if (!written_.ok() || last) return End(written_);
  WriteNext();
  GoOn();
}

}  // namespace sixfold::storage
