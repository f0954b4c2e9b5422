#include "core/control/revisions/revision_publisher.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/aws/encryption/aead.h"
#include "core/base/json_text.h"
#include "core/control/hosts/etcd_client.h"
#include "core/control/revisions/host_outcome.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kValidateRevisionTimeoutMs = 5'000;
constexpr uint64_t kFollowRevisionTimeoutMs = 20'000;
constexpr int kMaxRevisionConflicts = 10;

}  // namespace

void RevisionPublisher::Submit(const EditPlan& plan, EditPermissions permissions,
                               const ChangeCallback& done) {
  Enqueue({plan, permissions, done});
}

void RevisionPublisher::DryRun(const Config& file, EditPermissions permissions,
                               const ChangeCallback& done) {
  Enqueue({nullptr, permissions, done, file});
}

/// A file without edits proposes nothing, so it needs neither etcd nor the other hosts.
void RevisionPublisher::Reload(const ChangeCallback& done) {
  RevisionFollower& follower = parts_.follower;
  const auto config = LoadConfig(follower.file().path(), MissingPassword::kIgnore);
  const auto file = config.ok() ? ReadSection(config->text, parts_.config.id) : config.status();
  if (!file.ok()) return done(file.status());
  if (file->keys == follower.running().keys) return parts_.reconfigurer.ApplyHere(*config, done);
  if (follower.file().IsUnedited(*file)) return follower.CatchUp(config->text, done);
  Submit(nullptr, {}, done);
}

void RevisionPublisher::Enqueue(Request request) {
  requests_.push_back(std::move(request));
  if (requests_.size() == 1) Begin();
}

void RevisionPublisher::Finish(StatusOr<ChangeSummary> summary) {
  const ChangeCallback done = std::move(requests_.front().done);
  requests_.pop_front();
  if (!requests_.empty()) Begin();
  done(std::move(summary));
}

void RevisionPublisher::Begin() {
  parts_.store.Refresh([this](const Status& read) {
    if (!read.ok()) return Finish(Unavailable("{}; nothing was changed", MessageOf(read)));
    // If this host cannot apply the latest revision, the request may be the remedy.
    parts_.follower.CatchUp("", [this](const auto&) {
      if (const Status proposed = Propose(); !proposed.ok()) return Finish(proposed);
      parts_.reconfigurer.DryRunHere(proposal_.config, requests_.front().permissions,
                                     [this](StatusOr<ChangeSummary> summary) {
                                       if (!summary.ok()) return Finish(summary.status());
                                       ValidateOnOtherHosts(*std::move(summary));
                                     });
    });
  });
}

Status RevisionPublisher::Propose() {
  const Request& request = requests_.front();
  const bool overwrite = request.permissions.overwrite;
  const Status readable = parts_.store.CheckReadable();
  if (!readable.ok() && !overwrite)
    return Unavailable("{}. Start another host, or use `sixfoldctl apply --overwrite`",
                       MessageOf(readable));
  const RevisionRecord& latest = parts_.follower.latest();
  proposal_ = {.base_revision = std::max(latest.revision, parts_.store.sealed().revision)};
  RETURN_IF_ERROR(ChooseContents(request));
  RETURN_IF_ERROR(ChooseHosts());
  const auto current = ReadSection(latest.section, parts_.config.id);
  proposal_.is_new = overwrite || !current.ok() || current->keys != proposal_.section.keys ||
                     latest.revision != parts_.store.sealed().revision;
  if (!overwrite)
    proposal_.origin = latest.revision == 0 ? parts_.follower.running().text : latest.origin;
  const bool keeps_key = readable.ok() && !parts_.store.key().empty() && proposal_.leaving.empty();
  proposal_.key = keeps_key ? parts_.store.key() : encryption::RandomBytes(encryption::kKeyBytes);
  return OkStatus();
}

Status RevisionPublisher::ChooseContents(const Request& request) {
  const std::string& id = parts_.config.id;
  const RevisionRecord& latest = parts_.follower.latest();
  HostFile& host_file = parts_.follower.file();
  ASSIGN_OR_RETURN(Config config, request.dry_run
                                      ? *request.dry_run
                                      : LoadConfig(host_file.path(), MissingPassword::kIgnore));
  ASSIGN_OR_RETURN(proposal_.file, ReadSection(config.text, id));
  Status fresh = host_file.CheckNotStale(*proposal_.file, latest);
  if (!fresh.ok() && !request.permissions.overwrite) {
    if (!request.plan) return fresh;
    // An edit through an API does not depend on the file.
    proposal_.file.reset();
    ASSIGN_OR_RETURN(const std::string text, WithSection(config.text, id, latest.section));
    ASSIGN_OR_RETURN(config, ParseChangedConfig(text, config.path));
  }
  if (request.plan) {
    ASSIGN_OR_RETURN(const ClusterConfig cluster, config.Cluster(id));
    ASSIGN_OR_RETURN(const ConfigEdits edits, request.plan(cluster));
    ASSIGN_OR_RETURN(config, EditedConfig(config, id, edits));
  }
  ASSIGN_OR_RETURN(proposal_.section, ReadSection(config.text, id));
  proposal_.config = std::move(config);
  return OkStatus();
}

Status RevisionPublisher::ChooseHosts() {
  ASSIGN_OR_RETURN(const ClusterConfig wanted, proposal_.config.Cluster(parts_.config.id));
  if (wanted.FindHost(parts_.config.this_host) == nullptr)
    return FailedPrecondition("host {} cannot remove itself; make this change on another host",
                              parts_.config.this_host);
  proposal_.hosts = wanted.HostNames();
  for (const HostConfig& host : parts_.config.hosts)
    if (wanted.FindHost(host.name) == nullptr) proposal_.leaving.push_back(host.name);
  if (proposal_.leaving.empty() && wanted.hosts.size() == parts_.config.hosts.size())
    return OkStatus();
  if (proposal_.config.clusters.size() > 1)
    return FailedPrecondition(
        "hosts cannot join or leave while the configuration file defines several clusters");
  return check_hosts_ ? check_hosts_() : OkStatus();
}

std::vector<std::string> RevisionPublisher::OtherHosts() const {
  std::vector<std::string> hosts = proposal_.hosts;
  std::erase(hosts, parts_.config.this_host);
  return hosts;
}

void RevisionPublisher::ValidateOnOtherHosts(ChangeSummary summary) {
  const bool dry_run = requests_.front().dry_run.has_value();
  proposal_.expected = summary;
  if (!proposal_.is_new) return dry_run ? Finish(std::move(summary)) : ApplyEverywhere();
  const nlohmann::json request{
      {"cmd", "validate_configuration"},
      {"section", EncodeBase64(proposal_.section.text)},
      {"origin", EncodeBase64(proposal_.base_revision == 0 ? proposal_.origin : "")},
      {"key", EncodeBase64(dry_run ? "" : proposal_.key)}};
  poll_.Start(OtherHosts(), FormatJson(request), kValidateRevisionTimeoutMs,
              [=, this](const HostReplies& replies) mutable {
                const Status accepted = CheckValidations(replies, &summary.warnings);
                if (!accepted.ok()) return Finish(accepted);
                dry_run ? Finish(std::move(summary)) : Store();
              });
}

Status RevisionPublisher::EditRecord(RevisionRecord& record) const {
  if (parts_.store.sealed().revision > proposal_.base_revision)
    return Aborted("other hosts keep changing the configuration; try again");
  if (record.revision < proposal_.base_revision) record = parts_.follower.latest();
  record.revision = proposal_.base_revision + 1;
  record.section = proposal_.section.text;
  record.author = parts_.config.this_host;
  record.origin = proposal_.origin;
  for (const std::string& host : proposal_.hosts) record.departed.erase(host);
  for (const std::string& host : proposal_.leaving) {
    record.removed_s[host] = parts_.clock.WallMicros() / 1'000'000;
    record.departed.insert(host);
    record.invitations.erase(host);
  }
  return OkStatus();
}

void RevisionPublisher::Store() {
  const auto stored = [this](const Status& status) {
    if (status.ok()) return ApplyEverywhere();
    if (absl::IsAborted(status) && ++requests_.front().conflicts < kMaxRevisionConflicts)
      return Begin();
    if (!absl::IsUnavailable(status)) return Finish(status);
    Finish(Unavailable(
        "{}. It is unknown whether revision {} was stored; if it was, all hosts will apply it, and "
        "`sixfoldctl host list` will show it",
        MessageOf(status), proposal_.base_revision + 1));
  };
  parts_.store.Update(std::bind_front(&RevisionPublisher::EditRecord, this), proposal_.key, stored);
}

void RevisionPublisher::ApplyEverywhere() {
  if (proposal_.file) parts_.follower.file().Adopt(*proposal_.file);
  const uint64_t revision = proposal_.base_revision + (proposal_.is_new ? 1 : 0);
  parts_.follower.CatchUp(proposal_.config.text, [=, this](StatusOr<ChangeSummary> summary) {
    if (!summary.ok())
      return Finish(Unavailable(
          "revision {} is stored and the other hosts apply it, but this host cannot yet: {}",
          revision, MessageOf(summary.status())));
    // This host may have found the revision in etcd and applied it a moment earlier.
    if (summary->applied.empty() && summary->pending.empty()) {
      summary->applied = proposal_.expected.applied;
      summary->pending = proposal_.expected.pending;
    }
    poll_.Start(OtherHosts(), R"({"cmd":"follow_configuration"})", kFollowRevisionTimeoutMs,
                [=, this](HostReplies replies) mutable {
                  replies[parts_.config.this_host] = EncodeRevisionReport(parts_.follower.report());
                  summary->revision = revision;
                  for (const std::string& host : proposal_.hosts)
                    summary->hosts.push_back(OutcomeOf(host, revision, replies[host]));
                  Finish(std::move(summary));
                });
  });
}

}  // namespace sixfold::control
