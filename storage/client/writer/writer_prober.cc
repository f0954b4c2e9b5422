#include "storage/client/writer/writer_prober.h"

#include <utility>

namespace sixfold::storage {
namespace {

constexpr uint64_t kCandidateProbeUs = 10'000;
constexpr uint64_t kPaddedProbeIntervalMs = 1'000;

}  // namespace

void WriterProber::StartVote(const FailoverCondition& condition, Done done) {
  vote_.emplace(condition, clock_.MonotonicMillis());
  done_ = std::move(done);
  poll_ = loop_.Every(kCandidateProbeUs, [this] {
    for (const auto& link : links_) link->SendProbe({.padded = true}, clock_.MonotonicMillis());
    DecideVote();
  });
}

void WriterProber::OnVote(const DaemonLink& link, const ProbeReply& reply) {
  if (!vote_) return;
  const uint64_t now_ms = clock_.MonotonicMillis();
  vote_->OnReply(link.hello(), reply, now_ms);
  if (IsHome(link)) vote_->OnReadStall(reply.read_stall_ms, now_ms);
  if (remote_read_stall_ms_) vote_->OnReadStall(remote_read_stall_ms_(), now_ms);
  DecideVote();
}

void WriterProber::DecideVote() {
  if (const auto verdict = vote_->Decide(clock_.MonotonicMillis())) Finish(*verdict);
}

void WriterProber::Finish(Status status) {
  vote_.reset();
  poll_.Cancel();
  std::exchange(done_, nullptr)(std::move(status));
}

void WriterProber::AcquireLease(Epoch epoch, Done done) {
  const uint64_t started_ms = clock_.MonotonicMillis();
  epoch_ = epoch;
  progress_.AssumeReadable(started_ms);
  if (lease_.exclusive()) return done(OkStatus());
  done_ = std::move(done);
  SendProbes();
  poll_ = loop_.Every(kCandidateProbeUs, [this, started_ms] {
    if (clock_.MonotonicMillis() - started_ms < options_.quorum_loss_timeout_ms)
      return SendProbes();
    Finish(Unavailable("too few copies have granted the lease of epoch {}", epoch_));
  });
}

void WriterProber::Tick(bool is_writable) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (!lease_.enabled()) {
    if (is_writable) progress_.OnDurable(now_ms);
    return progress_.OnReadStall(0, now_ms);
  }
  if (remote_read_stall_ms_) progress_.OnReadStall(remote_read_stall_ms_(), now_ms);
  SendProbes();
}

void WriterProber::SendProbes() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  const Probe probe{.epoch = epoch_,
                    .lease_ms = static_cast<uint32_t>(options_.lease_ms),
                    .stalled_ms = now_ms - confirmed_ms(),
                    .padded = now_ms - padded_ms_ >= kPaddedProbeIntervalMs};
  if (probe.padded) padded_ms_ = now_ms;
  for (const auto& link : links_) link->SendProbe(probe, now_ms);
}

void WriterProber::OnReply(const DaemonLink& link, uint64_t sent_ms, const ProbeReply& reply,
                           const Membership& membership, bool is_idle) {
  lease_.OnGranted(membership, sent_ms, reply.granting);
  if (is_idle) progress_.OnWritable(membership, sent_ms, reply.writable);
  if (IsHome(link)) progress_.OnReadStall(reply.read_stall_ms, clock_.MonotonicMillis());
  if (done_ == nullptr) return;
  if (reply.epoch > epoch_)
    return Finish(Aborted("another instance has begun epoch {}", reply.epoch));
  if (lease_.exclusive()) Finish(OkStatus());
}

void WriterProber::OnAck(const DaemonLink& link) {
  if (lease_.enabled() && IsHome(link)) progress_.OnHomeAck(clock_.MonotonicMillis());
}

void WriterProber::ReleaseLease() {
  if (!lease_.enabled()) return;
  const Probe release{.epoch = epoch_, .lease_ms = 0, .stalled_ms = UINT64_MAX};
  for (const auto& link : links_) link->Send(MessageType::kProbe, release.Encode());
}

}  // namespace sixfold::storage
