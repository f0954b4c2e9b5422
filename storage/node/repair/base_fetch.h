// Copies a peer's base to where a copy has none, or one that is of no use (docs/formats/base.md,
// "Image").
//
// Parts are asked for ahead of the one being written, so that the peer, the network and the disk
// are busy at once. Beside commits there is one small part at a time, and a rest after it. Home
// thread; parts are written on the drain thread.
#pragma once

#include <deque>

#include "storage/node/repair/base_rebuild.h"

namespace sixfold::storage {

class BaseFetch final : public BaseRebuild {
 public:
  BaseFetch(const Context& context, PeerLinks& links, CopySlot& slot, Peer& peer, Built built);

  const Peer* peer() const override { return &peer_; }
  bool OnAnswer(const Peer& peer, uint64_t tag, std::string_view body) override;
  void OnGone(const Peer& peer) override;
  bool writing() const override { return writing_; }
  bool Tick() override;

 private:
  void Ask();
  void KeepLog(uint64_t now_ns);
  void GoOn();
  void WriteNext();
  Status Write(const FetchBaseReply& part);
  void OnWritten(bool last);
  bool IsOfUse(const FetchBaseReply& part) const;

  PeerLinks& links_;
  Peer& peer_;
  const uint64_t tag_;
  uint64_t session_ = 0;
  uint64_t asked_ns_ = 0;  // the last time
  size_t unanswered_ = 0;
  std::deque<FetchBaseReply> parts_;  // to be written
  bool all_came_ = false;
  bool beside_commits_ = false;
  bool resting_ = false;
  bool writing_ = false;
  // While writing_, the drain thread's:
  std::unique_ptr<BaseImport> import_;
  Status written_;
};

}  // namespace sixfold::storage
