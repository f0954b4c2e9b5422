#include "core/instance/promoter.h"

#include <unistd.h>

#include "core/base/log.h"
#include "core/base/runtime/event_loop.h"
#include "storage/backtrack/backtrack_guard.h"
#include "storage/client/writer/pre_vote.h"

namespace sixfold::instance {

messages::InstanceStatusResult DescribeRole(const VolumeRole& role) {
  const storage::VolumeProgress progress = role.Progress();
  return {.id = role.id(),
          .az = role.az(),
          .role = role.is_writer() ? "writer" : "reader",
          .state = role.fenced() ? "fenced" : "ready",
          .backtracking = role.backtracking(),
          .seeding = role.backtrack_guard().observation().seeding,
          .pid = static_cast<uint64_t>(::getpid()),
          .epoch = progress.epoch.value(),
          .durable_lsn = progress.durable.value(),
          .applied_lsn = progress.applied.value(),
          .replica_lag_us = role.is_writer() ? 0 : role.LagMicros()};
}

void Promoter::Promote(const messages::PromoteCommand& command, topology::ControlReply reply) {
  if (state_.promoting()) return reply(EncodeRefusal(topology::kPromotionInProgress));
  // A request may have waited in a stalled host while another instance became the writer.
  if (!role_.is_writer() && role_.Progress().epoch.value() > command.after_epoch) {
    log::Info("ignoring an outdated promotion, which was meant to follow epoch {}",
              command.after_epoch);
    return reply(EncodeRefusal(topology::kPromotionOutdated));
  }
  thread_.Join();
  state_.set_promoting(true);
  thread_ = BackgroundThread([this, command, reply = std::move(reply)] {
    loop_.Post([this, reply, answer = Run(command)] {
      state_.set_promoting(false);
      // The caller reads the status page next, so the page must show the new role before the reply.
      state_.Publish(role_);
      reply(answer);
    });
  });
}

std::string Promoter::Run(const messages::PromoteCommand& command) const {
  const storage::FailoverCondition condition{command.stall_ms, Epoch(command.suspect_epoch),
                                             command.silence_ms, command.is_writer_gone};
  const Status status = take_role_(command.stall_ms != 0 ? &condition : nullptr);
  if (status.ok()) return EncodeSuccess(messages::PromoteResult{role_.WriterEpoch().value()});
  if (absl::IsAborted(status)) return EncodeRefusal(MessageOf(status));
  if (absl::IsCancelled(status)) {
    log::Info("the promotion was cancelled, because the instance is stopping");
  } else {
    log::Error("promotion failed: {}", ToString(status));
  }
  return EncodeRefusal(ToString(status));
}

}  // namespace sixfold::instance
