// Rebuilds the missing or unusable base store of a copy from a peer's image, which consists of the
// raw pages of the peer's base store (docs/internals/formats/base.md, "Image").
//
// While there are no commits, several parts are requested ahead of the one being written, so that
// the peer, the network and the disk work in parallel. While there are commits, one small part is
// fetched at a time, with a pause after each. The class runs on the home thread (the thread of the
// event loop), and writes the parts on the checkpoint thread.
#pragma once

#include <deque>

#include "storage/node/repair/base_rebuild.h"

namespace sixfold::storage {

class BaseFetch final : public BaseRebuild {
 public:
  /// Starts fetching from `peer`, which must be connected.
  BaseFetch(const Context& context, PeerLinks& links, CopySlot& slot, Peer& peer, Built built);

  const Peer* peer() const override { return &peer_; }
  bool OnReply(const Peer& peer, uint64_t tag, std::string_view body) override;
  void OnDisconnect(const Peer& peer) override;
  bool writing() const override { return writing_; }
  bool Tick() override;

 private:
  void SendRequest();
  void RenewLogPin(uint64_t now_ns);
  void RequestMore();
  void WriteNext();
  Status Write(const FetchBaseReply& part);
  void OnWritten(bool last);
  bool IsUsable(const FetchBaseReply& part) const;

  PeerLinks& links_;
  Peer& peer_;
  const uint64_t tag_;
  uint64_t session_ = 0;
  uint64_t requested_ns_ = 0;  // The time of the last request.
  size_t unanswered_ = 0;
  std::deque<FetchBaseReply> parts_;  // The parts that wait to be written.
  bool all_received_ = false;
  bool commits_active_ = false;
  bool paused_ = false;
  bool writing_ = false;
  // While writing_ is true, the checkpoint thread owns these.
  std::unique_ptr<BaseImport> import_;
  /// The result of the last write.
  Status written_;
};

}  // namespace sixfold::storage
