#include "storage/client/writer/daemon_link.h"

#include "core/base/log.h"
#include "storage/placement/placement_messages.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kRetryUs = 20'000;
constexpr uint64_t kGreetingTimeoutUs = 2'000'000;

}  // namespace

DaemonLink::DaemonLink(TaskLoop& loop, Network& network, std::string address,
                       std::string cluster_id, std::string sender, Owner& owner)
    : loop_(loop),
      network_(network),
      address_(std::move(address)),
      cluster_id_(std::move(cluster_id)),
      sender_(std::move(sender)),
      owner_(owner) {}

void DaemonLink::Connect() {
  if (connecting_ || connection_ != nullptr) return;
  connecting_ = true;
  network_.Connect(address_, [this, alive = alive_](StatusOr<std::unique_ptr<Connection>> made) {
    if (!*alive) return;
    connecting_ = false;
    if (!made.ok()) return Disconnect(made.status());
    OnConnected(std::move(*made));
  });
}

void DaemonLink::OnConnected(std::unique_ptr<Connection> connection) {
  connection_ = std::move(connection);
  state_ = State::kGreeting;
  connection_->Start([this](uint16_t type, std::string_view body) { OnMessage(type, body); },
                     [this](const Status& why) { Disconnect(why); });
  const Hello hello{cluster_id_, sender_};
  connection_->Send(static_cast<uint16_t>(MessageType::kHello), hello.Encode());
  greeting_timer_ = loop_.After(kGreetingTimeoutUs, [this] {
    if (state_ == State::kGreeting || state_ == State::kPromising)
      Disconnect(DeadlineExceeded("the storage daemon did not reply within {} ms",
                                  kGreetingTimeoutUs / 1000));
  });
}

void DaemonLink::LimitWaitForPromise() {
  greeting_timer_ = loop_.After(kGreetingTimeoutUs, [this] {
    if (!awaits_promise()) return;
    awaits_promise_ = false;
    owner_.OnLinkChanged(*this);
  });
}

void DaemonLink::SendProbe(const Probe& probe, uint64_t now_ms) {
  if (state_ < State::kGreeted || probe_sent_ms_.has_value()) return;
  probe_sent_ms_ = now_ms;
  Send(MessageType::kProbe, probe.Encode());
}

void DaemonLink::Disconnect(const Status& why) {
  if (state_ > State::kGreeting) {
    log::Info("lost the connection to the storage daemon of {}: {}; reconnecting", hello_.az,
              ToString(why));
  }
  state_ = State::kDown;
  tried_ = true;
  down_reason_ = WithContext(why, address_);
  connection_.reset();
  copies_.clear();
  probe_sent_ms_.reset();
  cursor = kMaxLsn;
  retry_ = loop_.After(kRetryUs, [this] { Connect(); });
  owner_.OnLinkChanged(*this);
}

void DaemonLink::RequestPromise(const Promise& promise) {
  promise_ = promise;
  if (state_ < State::kGreeted) return;
  state_ = State::kPromising;
  copies_.clear();
  Send(MessageType::kPromise, promise.Encode());
}

void DaemonLink::Send(MessageType type, std::string_view head, std::string_view rest) {
  if (connection_ != nullptr) connection_->Send(static_cast<uint16_t>(type), head, rest);
}

void DaemonLink::Enqueue(MessageType type, std::string_view head, std::string_view rest) {
  if (connection_ != nullptr) connection_->Enqueue(static_cast<uint16_t>(type), head, rest);
}

void DaemonLink::Flush() {
  if (connection_ != nullptr) connection_->Flush();
}

void DaemonLink::OnMessage(uint16_t type, std::string_view body) {
  const Status status = Handle(static_cast<MessageType>(type), body);
  if (!status.ok()) Disconnect(status);
}

Status DaemonLink::Handle(MessageType type, std::string_view body) {
  switch (type) {
    case MessageType::kHelloReply: {
      ASSIGN_OR_RETURN(HelloReply reply, HelloReply::Decode(body));
      if (!reply.error.empty()) return FailedPrecondition("{}", reply.error);
      hello_ = std::move(reply);
      state_ = State::kGreeted;
      tried_ = true;
      if (promise_.epoch != Epoch()) RequestPromise(promise_);
      owner_.OnLinkChanged(*this);
      return OkStatus();
    }
    case MessageType::kPromiseReply: {
      ASSIGN_OR_RETURN(const PromiseReply reply, PromiseReply::Decode(body));
      if (reply.epoch != promise_.epoch) return OkStatus();  // It answers an earlier request.
      for (const CopyReport& report : reply.copies) copies_[report.copy] = Copy{report};
      state_ = State::kReady;
      awaits_promise_ = reply.is_partial;
      if (awaits_promise_) LimitWaitForPromise();
      owner_.OnLinkChanged(*this);
      return OkStatus();
    }
    case MessageType::kAck: {
      ASSIGN_OR_RETURN(const Ack ack, Ack::Decode(body));
      if (ack.epoch == promise_.epoch) owner_.OnAck(*this, ack);
      return OkStatus();
    }
    case MessageType::kProbeReply: {
      ASSIGN_OR_RETURN(const ProbeReply reply, ProbeReply::Decode(body));
      if (const auto sent_ms = std::exchange(probe_sent_ms_, std::nullopt))
        owner_.OnProbeReply(*this, *sent_ms, reply);
      return OkStatus();
    }
    case MessageType::kFetchReply: {
      ASSIGN_OR_RETURN(const FetchReply reply, FetchReply::Decode(body));
      owner_.OnFetchReply(*this, reply);
      return OkStatus();
    }
    case MessageType::kGroupChangeRequest: {
      ASSIGN_OR_RETURN(const GroupChangeRequest request, GroupChangeRequest::Decode(body));
      owner_.OnGroupChangeRequest(request);
      return OkStatus();
    }
    case MessageType::kChangePlacement: {
      ASSIGN_OR_RETURN(const ChangePlacement request, ChangePlacement::Decode(body));
      owner_.OnChangePlacement(request);
      return OkStatus();
    }
    case MessageType::kSpace: {
      ASSIGN_OR_RETURN(const SpaceReport report, SpaceReport::Decode(body));
      owner_.OnSpaceReport(report);
      return OkStatus();
    }
    default:
      return InvalidArgument("the storage daemon sent a message of unexpected type {}",
                             static_cast<int>(type));
  }
}

}  // namespace sixfold::storage
