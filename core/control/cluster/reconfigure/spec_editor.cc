#include "core/control/cluster/reconfigure/spec_editor.h"

#include <algorithm>

#include "core/cluster/messages/peer_commands.h"

namespace sixfold::control {

/// Converts a spec for EncodeCommand(), which uses ordered JSON.
void to_json(nlohmann::ordered_json& json, const StoredSpec& spec) { json = SpecValue(spec); }

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RevisionReport, applied, problem)

namespace {

constexpr uint64_t kValidateSpecTimeoutMs = 5'000;
constexpr uint64_t kFollowSpecTimeoutMs = 20'000;
constexpr int kSpecRetries = 20;
constexpr int kMaxSpecConflicts = 20;

StatusOr<RevisionReport> ReportInReply(const StatusOr<std::string>& reply) {
  RETURN_IF_ERROR(reply.status());
  return ParseStruct<RevisionReport>(*reply, "its reply");
}

/// Only its own host can tell whether the mounts of an AZ may change.
bool ChangesMountsOf(const SpecProposal& proposal, const std::string& host) {
  return std::ranges::any_of(proposal.before->config.azs, [&](const AzConfig& az) {
    const AzConfig* const wanted = proposal.after.config.FindAz(az.name);
    return az.host == host && (wanted == nullptr || wanted->mounts != az.mounts);
  });
}

HostOutcome OutcomeOf(const std::string& host, uint64_t revision,
                      const StatusOr<RevisionReport>& report) {
  using State = HostOutcome::State;
  if (!report.ok())
    return {host, State::kPending, "it does not answer, and applies the revision when it returns"};
  if (report->applied >= revision) return {host, State::kApplied};
  if (!report->problem.empty()) return {host, State::kFailed, report->problem};
  return {host, State::kPending, "it cannot reach etcd, and applies the revision when it can"};
}

}  // namespace

void SpecEditor::Submit(SpecChange change, ChangeCallback done) {
  if (stopped_) return done(Unavailable("the cluster is being stopped"));
  requests_.push_back({std::move(change), std::move(done)});
  if (requests_.size() == 1) Begin();
}

void SpecEditor::Stop() {
  stopped_ = true;
  for (Request& request : requests_)
    std::exchange(request.done, [](const auto&) {})(
        Unavailable("the cluster is being stopped; `sixfoldctl config export` shows whether the "
                    "change was stored"));
}

StatusCallback SpecEditor::Then(void (SpecEditor::*step)()) {
  return lifetime_.Guard(
      [this, step](const Status& status) { status.ok() ? (this->*step)() : Finish(status); });
}

void SpecEditor::Begin() {
  if (!change().needs_store()) return CatchUp();
  parts_.specs.store().Refresh([next = Then(&SpecEditor::CatchUp)](const Status& read) {
    next(read.ok() ? read : Unavailable("{}; nothing was changed", MessageOf(read)));
  });
}

/// If this host cannot apply the latest spec, the request may be the remedy.
void SpecEditor::CatchUp() {
  parts_.follower.CatchUp([this](const auto&) { Propose(); });
}

void SpecEditor::Propose() {
  auto proposal = ProposeChange(parts_.specs, parts_.config.id, change());
  if (!proposal.ok()) return Finish(proposal.status());
  proposal_ = *std::move(proposal);
  parts_.reconfigurer.Check(
      proposal_.after.config, change().permissions, [this](StatusOr<ChangeSummary> expected) {
        if (!expected.ok()) return Finish(expected.status());
        summary_ = *std::move(expected);
        for (std::string& warning : std::exchange(summary_.upgrade_warnings, {}))
          proposal_.warnings.push_back(std::move(warning));
        ValidateOnOtherHosts();
      });
}

void SpecEditor::ValidateOnOtherHosts() {
  std::vector<std::string> hosts = parts_.peers.Names();
  std::erase_if(hosts, [this](const std::string& host) {
    return proposal_.after.config.FindHost(host) == nullptr;
  });
  if (proposal_.after.stored.spec == proposal_.before->stored.spec) hosts.clear();
  const ValidateSpecCommand command{proposal_.after.stored, proposal_.before->generation};
  parts_.peers.CallHosts(
      hosts, EncodeCommand(command), kValidateSpecTimeoutMs, kSpecRetries,
      [this](const HostReplies& replies) {
        constexpr const char* kUnchanged = "; nothing was changed";
        for (const auto& [host, reply] : replies) {
          const auto report = ReportInReply(reply);
          if (report.ok() && !report->problem.empty())
            return Finish(
                FailedPrecondition("host {} refuses the change: {}{}", host, report->problem,
                                   report->problem.ends_with(kUnchanged) ? "" : kUnchanged));
          if (!report.ok() && ChangesMountsOf(proposal_, host))
            return Finish(
                FailedPrecondition("host {} must check the change of its mounts, but does not "
                                   "answer; nothing was changed",
                                   host));
          if (!report.ok() && change().dry_run)
            summary_.warnings.push_back(fmt::format("host {} has not validated the change: {}",
                                                    host, MessageOf(report.status())));
        }
        if (!proposal_.needs_force.ok()) return Finish(proposal_.needs_force);
        if (change().dry_run) return Finish(summary_);
        if (!change().needs_store()) return ApplyHere();
        parts_.reconfigurer.PrepareMasterKey(proposal_.after.config, Then(&SpecEditor::Commit));
      });
}

void SpecEditor::Commit() {
  const auto stored = [this](const Status& status) {
    if (status.ok()) return ApplyHere();
    if (absl::IsAborted(status) && ++requests_.front().conflicts < kMaxSpecConflicts)
      return Begin();
    if (!absl::IsUnavailable(status)) return Finish(status);
    Finish(
        Unavailable("{}. It is unknown whether the change was stored; if it was, it will take "
                    "effect, and `sixfoldctl config export` will show it",
                    MessageOf(status)));
  };
  parts_.specs.store().Update(
      std::bind_front(StoreProposal, std::cref(parts_.specs), proposal_, std::cref(parts_.clock)),
      lifetime_.Guard(stored));
}

void SpecEditor::ApplyHere() {
  if (change().own_file) parts_.specs.SetAppliedFile(*change().own_file);
  parts_.follower.CatchUp([this](StatusOr<ChangeSummary> summary) {
    if (!summary.ok())
      return Finish(Unavailable(
          "the change is stored, but this host cannot apply it yet and keeps trying: {}",
          MessageOf(summary.status())));
    // This host may have found the spec in the store and applied it a moment earlier.
    if (!summary->applied.empty() || !summary->pending.empty() || !summary->warnings.empty())
      summary_ = *std::move(summary);
    parts_.config.is_multi_host() && change().needs_store() ? ApplyOnOtherHosts()
                                                            : Finish(summary_);
  });
}

void SpecEditor::ApplyOnOtherHosts() {
  summary_.revision = parts_.follower.report().applied;
  const std::string request = EncodeCommand(messages::FollowSpecCommand{});
  parts_.peers.CallHosts(parts_.peers.Names(), request, kFollowSpecTimeoutMs, kSpecRetries,
                         [this](HostReplies replies) {
                           replies[parts_.config.this_host] =
                               EncodeStruct(parts_.follower.report());
                           for (const HostConfig& host : parts_.config.hosts)
                             summary_.hosts.push_back(OutcomeOf(host.name, summary_.revision,
                                                                ReportInReply(replies[host.name])));
                           Finish(summary_);
                         });
}

void SpecEditor::Finish(StatusOr<ChangeSummary> summary) {
  if (summary.ok())
    summary->warnings.insert(summary->warnings.end(), proposal_.warnings.begin(),
                             proposal_.warnings.end());
  const ChangeCallback done = std::move(requests_.front().done);
  requests_.pop_front();
  if (!requests_.empty()) Begin();
  done(std::move(summary));
}

void SpecEditor::AnswerValidate(const ValidateSpecCommand& command,
                                const Call::Done& answer) const {
  const uint64_t applied = parts_.follower.report().applied;
  const auto report = [applied, answer](const Status& valid) {
    answer(EncodeStruct(RevisionReport{applied, std::string(MessageOf(valid))}));
  };
  // An outdated proposal is not refused, because its author starts again after step 3.
  if (applied > command.revision) return report(OkStatus());
  const auto wanted = parts_.specs.file().Define(parts_.config.id, command.spec);
  wanted.ok() ? parts_.reconfigurer.Validate(wanted->config, report) : report(wanted.status());
}

void SpecEditor::AnswerFollow(const Call::Done& answer) {
  parts_.specs.store().Refresh(lifetime_.Guard([this, answer](const Status&) {
    parts_.follower.CatchUp(
        [this, answer](const auto&) { answer(EncodeStruct(parts_.follower.report())); });
  }));
}

}  // namespace sixfold::control
