#include "storage/node/loss_declarer.h"

#include <algorithm>
#include <optional>

#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "core/cluster/messages/storage_commands.h"
#include "storage/node/state/mounts.h"
#include "storage/stream/peer_links.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kSurveyTimeoutMs = 3'000;

StatusOr<LossDeclarer::Request> ParseLossRequest(const std::string& text) {
  const auto command = ParseStruct<messages::DeclareLostCommand>(text, "the request");
  if (!command.ok()) return InvalidArgument(R"(expected "copies": [ID, ...] and "confirm": BOOL)");
  LossDeclarer::Request request{.confirmed = command->confirm};
  for (const uint64_t copy : command->copies) request.lost.emplace(copy);
  return request;
}

std::string EncodeLossResult(const StatusOr<LossDeclarer::Result>& result) {
  if (!result.ok()) return EncodeRefusal(MessageOf(result.status()));
  const LossDeclaration& declaration = result->declaration;
  messages::DeclareLostResult message{.stored = result->stored,
                                      .membership_version = declaration.membership.version};
  for (const CopyId copy : declaration.survivors) message.survivors.push_back(copy.value());
  for (const CopyId copy : declaration.uncertain) message.uncertain.push_back(copy.value());
  for (const auto& [directory, status] : result->replacements) {
    message.replacements.push_back({directory});
    if (!status.ok()) message.replacements.back().error = MessageOf(status);
  }
  return EncodeSuccess(message);
}

}  // namespace

struct LossDeclarer::Operation {
  Request request;
  Done done;
  std::unique_ptr<PeerLinks> peers;  // Null after the survey.
  uint64_t survey_deadline_ms = 0;
  LossDeclaration declaration;
  bool stored = false;
  Status write_status;
};

LossDeclarer::LossDeclarer(const NodeSeams& seams, const NodeOptions& options,
                           const CopySet& copies, SessionSet& sessions, CopySwitch& copy_switch)
    : seams_(seams),
      options_(options),
      copies_(copies),
      sessions_(sessions),
      copy_switch_(copy_switch) {}

LossDeclarer::~LossDeclarer() = default;

void LossDeclarer::Answer(const std::string& request, std::function<void(std::string)> reply) {
  const Done done = [reply = std::move(reply)](const StatusOr<Result>& result) {
    reply(EncodeLossResult(result));
  };
  auto parsed = ParseLossRequest(request);
  if (!parsed.ok()) return done(parsed.status());
  Declare(std::move(*parsed), done);
}

void LossDeclarer::Declare(Request request, Done done) {
  if (operation_ != nullptr)
    return done(Unavailable("another declaration is running in {}; try again", options_.az));
  operation_ = std::make_shared<Operation>();
  operation_->request = std::move(request);
  operation_->done = std::move(done);
  operation_->survey_deadline_ms = seams_.clock.MonotonicMillis() + kSurveyTimeoutMs;
  // The daemon's own links keep the reports from the time when they connected.
  operation_->peers = std::make_unique<PeerLinks>(
      seams_.network, seams_.clock,
      Hello{options_.cluster_id, fmt::format("declare-lost on {}", options_.az)},
      [this] { return copies_.volume(); }, options_.peers);
  operation_->peers->KeepConnected();
}

void LossDeclarer::Tick() {
  if (operation_ == nullptr) return;
  if (operation_->peers != nullptr) {
    if (!IsSurveyComplete()) return;
    auto declaration = PlanLossDeclaration(CollectReports(), operation_->request.lost);
    operation_->peers.reset();
    if (!declaration.ok()) return Finish(declaration.status());
    operation_->declaration = std::move(*declaration);
  }
  if (operation_->request.confirmed && !StoreDeclaration()) return;
  Finish(operation_->write_status);
}

bool LossDeclarer::IsSurveyComplete() const {
  const auto answered_or_refused = [](const auto& peer) {
    return peer->greeted || (!peer->connecting && peer->connection == nullptr);
  };
  return std::ranges::all_of(operation_->peers->peers(), answered_or_refused) ||
         seams_.clock.MonotonicMillis() >= operation_->survey_deadline_ms;
}

std::vector<CopyReport> LossDeclarer::CollectReports() const {
  std::vector<CopyReport> reports;
  for (const auto& slot : copies_.slots()) {
    if (slot->online() && slot->host->health().ok()) reports.push_back(slot->host->Report());
  }
  for (const auto& peer : operation_->peers->peers()) {
    if (!peer->greeted) continue;
    reports.insert(reports.end(), peer->hello.copies.begin(), peer->hello.copies.end());
  }
  return reports;
}

bool LossDeclarer::StoreDeclaration() {
  const LossDeclaration& declaration = operation_->declaration;
  bool complete = true;
  for (const auto& slot : copies_.slots()) {
    if (!declaration.survivors.contains(slot->id())) continue;
    if (!slot->online() || !slot->host->health().ok()) {
      operation_->write_status.Update(Unavailable(
          "copy {} failed during the declaration; check its disk and try again", slot->id()));
      continue;
    }
    CopyHost& host = *slot->host;
    if (!host.writing_superblock() && declaration.membership.NewerThan(host.state().membership())) {
      SIM_MARK("a declaration of lost copies is stored");
      log::Warning("copy {} stores the declaration that copies are lost; {} copies survive",
                   slot->id(), declaration.survivors.size());
      operation_->stored = true;
      host.StoreMembership(declaration.membership, [operation = operation_](const Status& status) {
        operation->write_status.Update(status);
      });
    }
    complete = complete && !host.writing_superblock();
  }
  return complete;
}

/// A copy that an operator detached stays detached, because its disk may be unmounted on purpose.
std::vector<LossDeclarer::Replacement> LossDeclarer::ReplaceLostCopies() {
  std::vector<Replacement> replacements;
  for (const auto& slot : copies_.slots()) {
    const size_t place = 2 * options_.az_index + slot->number;
    if (!operation_->declaration.membership.IsVacant(place)) continue;
    if (!slot->detached() || slot->failure.ok()) continue;
    const auto found = FindCopy(seams_.disk, options_, slot->directory);
    if (found.ok() && found->has_value()) continue;  // The copy may still return.
    const bool replace = found.ok() && operation_->request.confirmed;
    replacements.push_back(
        {slot->directory, replace ? copy_switch_.ReplaceLostCopy(*slot) : found.status()});
  }
  return replacements;
}

void LossDeclarer::Finish(const Status& status) {
  if (operation_->stored) sessions_.CloseWriters(Unavailable("copies were declared lost"));
  StatusOr<Result> result = status.ok()
                                ? StatusOr<Result>(Result{operation_->declaration,
                                                          operation_->stored, ReplaceLostCopies()})
                                : StatusOr<Result>(status);
  const std::shared_ptr<Operation> finished = std::exchange(operation_, nullptr);
  finished->done(std::move(result));
}

}  // namespace sixfold::storage
