#include "storage/node/request_handler.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/node/placement/placement_service.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kMaxFetchBytes = 16 << 20;
constexpr uint64_t kFaultUsMax = uint64_t{100} * 365 * 86'400 * 1'000'000;  // A hundred years.

uint16_t Code(MessageType type) { return static_cast<uint16_t>(type); }

bool IsSentWhileIdle(MessageType type) {
  return type == MessageType::kVdl || type == MessageType::kHello || type == MessageType::kFetch ||
         type == MessageType::kPinLog || type == MessageType::kPinSecondaries;
}

AckState AckStateFor(CopyState::AppendVerdict verdict) {
  using Verdict = CopyState::AppendVerdict;
  switch (verdict) {
    case Verdict::kAppend:
    case Verdict::kTruncateThenAppend:
    case Verdict::kDuplicate:
      return AckState::kFollowing;
    case Verdict::kFenced:
      return AckState::kFenced;
    case Verdict::kDiverged:
    case Verdict::kBackpressure:
      return AckState::kFailed;
    case Verdict::kGap:
    case Verdict::kUnpromised:
      break;
  }
  return AckState::kGap;
}

/// Returns a key that ranks logs as sources for a fetch. A log that has the batch at `from` is
/// best, then the log with the highest durable LSN, then the log that reaches further back.
std::tuple<bool, Lsn, uint64_t> RankAsSource(const CopySlot& slot, Lsn from) {
  const Lsn start = slot.host->log().start();
  const Lsn known = slot.host->state().applicable();
  return {start <= from && from < known, known, kMaxLsn - start};
}

}  // namespace

RequestHandler::RequestHandler(const NodeSeams& seams, const NodeOptions& options,
                               FaultDisk& fault_disk, CopySet& copies, ServingState& serving,
                               SessionSet& sessions, Callbacks callbacks)
    : seams_(seams),
      options_(options),
      fault_disk_(fault_disk),
      copies_(copies),
      serving_(serving),
      sessions_(sessions),
      callbacks_(std::move(callbacks)) {}

void RequestHandler::OnAccept(std::unique_ptr<Connection> connection, bool remote) {
  NodeSession* const session = &sessions_.Add(std::move(connection), remote);
  session->connection->Start(
      [this, session](uint16_t type, std::string_view body) { OnMessage(*session, type, body); },
      [this, session](const Status& why) { sessions_.Close(*session, why); });
}

/// Returns the send time of a message on this host's monotonic clock. For a message from another
/// host, the time of arrival is used instead.
uint64_t RequestHandler::SendTimeNs(const NodeSession& session, uint64_t sent_ns) const {
  return session.remote ? seams_.clock.MonotonicNanos() : sent_ns;
}

void RequestHandler::OnMessage(NodeSession& session, uint16_t type, std::string_view body) {
  const bool has_next = session.connection->has_next_message();
  const Status status = Dispatch(session, type, body);
  if (!status.ok()) sessions_.Close(session, status);
  if (!has_next || !status.ok()) return SubmitAndApply();
  if (log_changed_) SIM_MARK("a batch waits for the next message");
}

/// Batches that arrive together share one write to each log, and are applied together.
void RequestHandler::SubmitAndApply() {
  if (!std::exchange(log_changed_, false)) return;
  seams_.disk.Flush();
  placement_->relay().OnLogAdvanced();
  serving_.AdvanceRecent();
}

Status RequestHandler::Dispatch(NodeSession& session, uint16_t type, std::string_view body) {
  const auto kind = static_cast<MessageType>(type);
  if (session.sender.empty() && kind != MessageType::kHello)
    return InvalidArgument("the client sent a request before its hello message");
  if (options_.spread.additional &&
      (kind == MessageType::kPromise || kind == MessageType::kAppend || kind == MessageType::kVdl))
    return InvalidArgument("an additional storage node accepts no writer");
  if (!IsSentWhileIdle(kind)) callbacks_.activity();
  switch (kind) {
    case MessageType::kHello:
      return OnHello(session, body);
    case MessageType::kPromise:
      return OnPromise(session, body);
    case MessageType::kAppend:
      return OnAppend(session, body);
    case MessageType::kVdl:
      return OnVdl(session, body);
    case MessageType::kProbe:
      return OnProbe(session, body);
    case MessageType::kFetch:
      return OnFetch(session, body);
    case MessageType::kPinLog:
      return OnPinLog(session, body);
    case MessageType::kPinSecondaries:
      return OnPinSecondaries(session, body);
    case MessageType::kFetchBase:
      return OnFetchBase(session, body);
    case MessageType::kCompare:
      return OnCompare(session, body);
    case MessageType::kFault:
      return OnFault(session, body);
    default:
      return placement_->OnMessage(session, kind, body);
  }
}

static Lsn TrimmedLsn(const CopySlot& slot) {
  if (slot.log_only()) return kMaxLsn;
  if (!slot.serves()) return Lsn();
  const Lsn applied = slot.base->applied_lsn();  // A checkpoint may end between the two reads.
  return std::min(applied + 1, slot.base->totals().untrimmed);
}

Status RequestHandler::OnHello(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const Hello hello, Hello::Decode(body));
  HelloReply reply;
  reply.volume = copies_.volume();
  reply.az = options_.az;
  reply.lineage = copies_.lineage();
  reply.clock_us = seams_.clock.WallMicros();
  if (hello.cluster_id != options_.cluster_id) {
    reply.error = fmt::format("this storage daemon belongs to cluster {}, not to cluster {}",
                              options_.cluster_id, hello.cluster_id);
  } else {
    session.sender = hello.sender.empty() ? "unnamed client" : hello.sender;
    reply.trimmed = kMaxLsn;
    for (const auto& slot : copies_.slots()) {
      if (!slot->online()) continue;
      reply.copies.push_back(slot->host->Report());
      reply.trimmed = std::min(reply.trimmed, TrimmedLsn(*slot));
    }
  }
  session.connection->Send(Code(MessageType::kHelloReply), reply.Encode());
  return OkStatus();
}

Status RequestHandler::OnPromise(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const Promise promise, Promise::Decode(body));
  promises_.Request(session, promise);
  return OkStatus();
}

Status RequestHandler::OnAppend(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const AppendView append, AppendView::Decode(body));
  ASSIGN_OR_RETURN(const BatchView view, BatchView::Parse(append.batch));
  RETURN_IF_ERROR(view.CheckRecords());
  if (copies_.volume().IsNil()) return OkStatus();  // Neither disk is mounted.
  if (view.header().volume != copies_.volume())
    return InvalidArgument("the batch belongs to another volume");
  const SharedBatch batch = SharedBatch::CopyOf(view);
  bool writing = false;
  Ack refusal{append.epoch, {}};
  for (const auto& slot : copies_.slots()) {
    if (!slot->online() || slot->rebuilding) continue;
    const auto verdict = slot->host->OnAppend(append.epoch, batch);
    const CopyState& state = slot->host->state();
    // The verdict on another writer's append must not be reported to the current writer.
    if (append.epoch == state.promised()) slot->answer = AckStateFor(verdict);
    if (verdict <= CopyState::AppendVerdict::kTruncateThenAppend) {
      writing = true;
    } else {
      copies_.MarkChanged();
    }
    if (verdict == CopyState::AppendVerdict::kFenced) {
      refusal.copies.push_back(
          {state.copy(), AckState::kFenced, std::max(state.promised(), state.tail().epoch), Lsn()});
    }
  }
  log_changed_ = true;
  if (!refusal.copies.empty()) {
    log::Info(
        "refused an append of epoch {} from {}: the writer is fenced, because copy {} has promised "
        "epoch {}",
        append.epoch, session.sender, refusal.copies[0].copy, refusal.copies[0].promised);
    session.connection->Send(Code(MessageType::kAck), refusal.Encode());
    if (refusal.copies.size() == copies_.slots().size()) return OkStatus();
  }
  if (writing && serving_.started()) serving_.feeder().CacheBatch(batch);
  if (writing) placement_->relay().OnBatch(batch);
  serving_.RecordWriterProgress(append.epoch, view.header().vdl,
                                SendTimeNs(session, view.header().sent_ns));
  probes_.OnVdl(view.header().vdl);
  if (!writing) sessions_.SendAcks();
  return OkStatus();
}

Status RequestHandler::OnVdl(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const VdlNotice notice, VdlNotice::Decode(body));
  bool current = false;
  for (const auto& slot : copies_.slots()) {
    if (slot->host == nullptr) continue;
    current |= slot->host->state().promised() == notice.epoch;
    slot->host->OnVdl(notice.epoch, notice.vdl);
  }
  if (!current) {
    // An idle writer sends no appends, so this is how it learns that it has been fenced.
    Ack refusal{notice.epoch, {}};
    for (const auto& slot : copies_.slots()) {
      if (slot->host == nullptr || slot->host->state().promised() < notice.epoch) continue;
      refusal.copies.push_back(
          {slot->host->state().copy(), AckState::kFenced, slot->host->state().promised(), Lsn()});
    }
    session.connection->Send(Code(MessageType::kAck), refusal.Encode());
    return OkStatus();
  }
  serving_.RecordWriterProgress(notice.epoch, notice.vdl, SendTimeNs(session, notice.sent_ns));
  log_changed_ = true;
  return OkStatus();
}

Status RequestHandler::OnProbe(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const Probe probe, Probe::Decode(body));
  session.connection->Send(Code(MessageType::kProbeReply), probes_.Answer(probe).Encode());
  return OkStatus();
}

/// Returns the copy whose log answers `fetch`, or null. A candidate reads exactly the copy that it
/// names, whatever the state of its base store, whose rebuild may be waiting for the new epoch.
/// Peers get the best log according to RankAsSource().
CopySlot* RequestHandler::ChooseFetchSource(const NodeSession& session, const Fetch& fetch) const {
  CopySlot* from = nullptr;
  for (const auto& slot : copies_.slots()) {
    if (fetch.copy != CopyId()) {
      const bool its = slot->id() == fetch.copy && session.epoch == fetch.epoch;
      if (its && slot->online() && slot->host->health().ok() &&
          slot->host->state().promised() == fetch.epoch)
        return slot.get();
      continue;
    }
    if (!slot->serves_log()) continue;
    if (from == nullptr || RankAsSource(*slot, fetch.from) > RankAsSource(*from, fetch.from))
      from = slot.get();
  }
  return from;
}

Status RequestHandler::OnFetch(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const Fetch fetch, Fetch::Decode(body));
  FetchReply reply;
  reply.tag = fetch.tag;
  reply.result = FetchResult::kRefused;
  if (CopySlot* const from = ChooseFetchSource(session, fetch); from != nullptr) {
    const bool whole = fetch.copy != CopyId();
    const CopyState& state = from->host->state();
    reply.vdl = state.peer_read_limit();
    reply.log_start = from->host->log().start();
    const Lsn limit = whole ? state.candidate_read_limit(fetch.epoch) : reply.vdl;
    const Status status = from->host->log().Read(
        fetch.from, limit, std::min(fetch.max_bytes, kMaxFetchBytes), &reply.batches);
    reply.result = status.ok()                                ? FetchResult::kOk
                   : status.code() == StatusCode::kOutOfRange ? FetchResult::kRecycled
                                                              : FetchResult::kFailed;
    if (reply.result == FetchResult::kFailed) HandleUnreadableLog(*from, fetch, status);
  }
  // This pin has no size limit, so a backup that falls behind must not get one.
  if (reply.result == FetchResult::kOk && !session.backs_up) sessions_.PinLog(session, fetch.from);
  session.connection->Send(Code(MessageType::kFetchReply), reply.Encode());
  return OkStatus();
}

Status RequestHandler::OnPinLog(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const PinLog pin, PinLog::Decode(body));
  session.backs_up = true;
  callbacks_.backup(pin.from);
  return OkStatus();
}

Status RequestHandler::OnPinSecondaries(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const PinSecondaries pins, PinSecondaries::Decode(body));
  session.backs_up = true;
  callbacks_.secondaries(pins);
  return OkStatus();
}

/// After a peer's fetch, the log scrub repairs the batch. After a candidate's fetch, the copy fails
/// instead: the candidate would choose the same log again, and no other copy may have the batch.
/// When the copy is reopened, it reports how much of its log is intact.
void RequestHandler::HandleUnreadableLog(CopySlot& slot, const Fetch& fetch, const Status& why) {
  log::Warning("copy {}: cannot read the log at LSN {} for a fetch request: {}", slot.id(),
               fetch.from, ToString(why));
  if (fetch.copy == CopyId()) {
    slot.log_suspect = fetch.from;
  } else {
    SIM_MARK("a candidate cannot read the log it keeps");
    slot.host->Fail(WithContext(why, "cannot read the log for a new writer's recovery"));
  }
}

/// Gives the session an image of the base store with the highest LSN. A tie is decided at random,
/// so that a peer which has received a corrupt row does not get the same copy each time.
void RequestHandler::BeginImage(NodeSession& session) {
  if (serving_.started()) serving_.checkpointer().CheckpointForRebuild();
  session.image.reset();
  session.image_id = seams_.random.Next64() | 1;
  const bool prefers_last = (session.image_id & 2) != 0 && !SIM_BROKEN(kSameImageSource);
  for (const auto& slot : copies_.slots()) {
    if (!slot->serves()) continue;
    auto image = BaseImage::Of(*slot->base);
    if (!image.ok()) continue;
    if (session.image == nullptr || session.image->lsn() < (*image)->lsn() ||
        (prefers_last && session.image->lsn() == (*image)->lsn()))
      session.image = std::move(*image);
  }
}

Status RequestHandler::OnFetchBase(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const FetchBase fetch, FetchBase::Decode(body));
  if (fetch.session == 0) BeginImage(session);
  FetchBaseReply reply;
  reply.tag = fetch.tag;
  reply.result = FetchResult::kRefused;
  std::string_view part;
  const bool known = fetch.session == 0 || fetch.session == session.image_id;
  if (known && session.image != nullptr) {
    const auto piece = session.image->NextPiece(std::min(fetch.max_bytes, kMaxFetchBytes));
    if (!piece.ok())
      log::Warning("cannot read the base store to send it to {}: {}", session.sender,
                   ToString(piece.status()));
    reply.result = piece.ok() ? FetchResult::kOk : FetchResult::kFailed;
    reply.session = session.image_id;
    reply.applied = session.image->lsn();
    sessions_.PinLog(session, reply.applied);
    if (piece.ok()) part = *piece;
    reply.last = piece.ok() && part.empty();
  }
  session.connection->Send(Code(MessageType::kFetchBaseReply), reply.EncodeHead(), part);
  if (known && part.empty()) session.image.reset();
  return OkStatus();
}

Status RequestHandler::OnCompare(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const Compare request, Compare::Decode(body));
  if (request.session == 0 && serving_.started()) {
    session.compared = ComparedBases::Of(copies_.slots());
    session.compared_id = seams_.random.Next64() | 1;
    session.compared_timer.Begin(seams_.clock.MonotonicMillis());
  }
  auto reply = std::make_shared<CompareReply>();
  reply->tag = request.tag;
  reply->session = session.compared_id;
  reply->result = FetchResult::kRefused;
  const bool known = request.session == 0 || request.session == session.compared_id;
  if (session.compared == nullptr || !known) {
    session.connection->Send(Code(MessageType::kCompareReply), reply->Encode());
    return OkStatus();
  }
  session.compared_timer.OnRequest();
  // A transfer is paced once for each range, when its hashes are requested.
  const bool paced = request.copy == CopyId() && !request.urgent;
  serving_.export_worker().Run(
      [request, reply, bases = session.compared.get()] { bases->Answer(request, reply.get()); },
      [this, reply, paced, began_us = seams_.clock.MonotonicNanos() / 1'000, raw = &session,
       bases = session.compared, alive = alive_] {
        if (!*alive || !sessions_.Contains(raw) || raw->compared_id != reply->session) return;
        SendCompareReply(*raw, *reply, began_us, paced);
      });
  return OkStatus();
}

/// A client sends its next request after the reply, so delaying the reply paces the client.
void RequestHandler::SendCompareReply(NodeSession& session, const CompareReply& reply,
                                      uint64_t began_us, bool paced) {
  DiskBudget& budget = serving_.checkpoint_thread().budget();
  const uint64_t now_us = seams_.clock.MonotonicNanos() / 1'000;
  budget.Charge(began_us, now_us);
  const uint64_t pause_us = paced ? budget.DeferAfterLastStep() : 0;
  session.compared_timer.OnReply((now_us + pause_us) / 1'000);
  auto send = [&session, body = reply.Encode()] {
    session.connection->Send(Code(MessageType::kCompareReply), body);
  };
  if (pause_us == 0) return send();
  session.paced_reply = seams_.loop.After(pause_us, std::move(send));
}

Status RequestHandler::OnFault(NodeSession& session, std::string_view body) {
  ASSIGN_OR_RETURN(const FaultRequest order, FaultRequest::Decode(body));
  if (order.epoch != session.epoch || order.epoch != serving_.writer_epoch()) return OkStatus();
  const uint64_t now_ns = seams_.clock.MonotonicNanos();
  const uint64_t until_us = now_ns / 1000 + std::min(order.for_us, kFaultUsMax);
  if (order.kind == FaultRequest::Kind::kReplicaFailure) {
    if (!serving_.started()) return OkStatus();
    ProgressPage& page = serving_.feeder().recent().progress().page();
    page.fault_reader.store(order.reader);
    page.fault_percent_millis.store(order.percent_millis);
    page.fault_until_ns.store(until_us * 1000);
    log::Warning("simulated fault: {}% of new changes are withheld from readers for {} ms",
                 static_cast<double>(order.percent_millis) / 1000, order.for_us / 1000);
    return OkStatus();
  }
  const bool blocks = order.kind == FaultRequest::Kind::kDiskFailure;
  for (const auto& slot : copies_.slots()) {
    const uint32_t place = 2 * options_.az_index + slot->number;
    if ((order.copies >> place & 1) == 0) continue;
    fault_disk_.Inject({slot->directory, blocks, order.min_us, order.max_us, until_us});
    log::Warning("simulated fault: the disk of copy {} at {} {} for {} ms", slot->id(),
                 slot->directory, blocks ? "fails" : "is congested", order.for_us / 1000);
  }
  return OkStatus();
}

}  // namespace sixfold::storage
