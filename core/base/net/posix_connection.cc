#include "core/base/net/posix_connection.h"

#include <sys/socket.h>
#include <sys/uio.h>

#include <array>
#include <cerrno>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/net/posix_network.h"

namespace sixfold {

namespace {

constexpr size_t kFrameHeaderBytes = 8;
constexpr size_t kReadChunkBytes = 64 << 10;
constexpr size_t kReadBudgetBytes = 4 << 20;  // After this much, other sockets get their turn.
constexpr size_t kMaxSingleRecordBytes = 16 << 10;
constexpr size_t kMaxHeldBackBytes = 128 << 10;  // More is not worth copying.

using FrameHeader = std::array<char, kFrameHeaderBytes>;

FrameHeader EncodeFrameHeader(uint16_t type, uint64_t length) {
  CHECK_LE(length, uint64_t{PosixNetwork::kMaxBodyBytes});
  FrameHeader header = {};
  StoreFixed(header.data(), static_cast<uint32_t>(length));
  StoreFixed(header.data() + 4, type);
  return header;
}

class PosixConnection final : public Connection {
 public:
  PosixConnection(EventLoop& loop, UniqueFd fd, std::unique_ptr<TlsStream> tls)
      : loop_(loop), fd_(std::move(fd)), tls_(std::move(tls)) {
    if (tls_ != nullptr) ciphertext_.resize(kReadChunkBytes);
  }
  ~PosixConnection() override {
    if (alive_ != nullptr) *alive_ = false;
  }

  void Start(OnMessage on_message, OnClose on_close) override {
    on_message_ = std::move(on_message);
    on_close_ = std::move(on_close);
    Watch();
    // Data that arrived with the end of the handshake has already been received, so the socket will
    // not become readable for it.
    if (tls_ != nullptr) first_read_ = loop_.After(0, [this] { OnReady(EventLoop::kRead); });
  }

  void Send(uint16_t type, std::string_view head, std::string_view rest) override {
    Flush();
    const FrameHeader frame = EncodeFrameHeader(type, head.size() + rest.size());
    std::string_view parts[3] = {{frame.data(), frame.size()}, head, rest};
    Transmit(parts);
  }

  void Enqueue(uint16_t type, std::string_view head, std::string_view rest) override {
    const size_t length = head.size() + rest.size();
    if (held_back_.size() + length > kMaxHeldBackBytes) return Send(type, head, rest);
    const FrameHeader frame = EncodeFrameHeader(type, length);
    held_back_.append(frame.data(), frame.size()).append(head).append(rest);
  }

  void Flush() override {
    if (held_back_.empty()) return;
    std::string_view parts[3] = {{}, {}, held_back_};
    Transmit(parts);
    held_back_.clear();
  }

  bool has_next_message() const override { return has_next_message_; }
  size_t queued_bytes() const override { return unsent() + held_back_.size(); }

 private:
  /// Sends the concatenation of `parts`, and queues the bytes that the kernel does not accept.
  void Transmit(std::string_view (&parts)[3]) {
    if (broken_) return;
    const bool was_empty = unsent() == 0;
    if (tls_ != nullptr) {
      Encrypt(parts);
      if (was_empty) WriteOut();
    } else {
      if (was_empty) WriteParts(parts);
      for (const std::string_view part : parts) out_.append(part);
    }
    if (unsent() > 0 && was_empty && on_message_) Watch();
  }

  size_t unsent() const { return out_.size() - out_sent_; }

  void Watch() {
    if (broken_) return;
    const unsigned interest = EventLoop::kRead | (unsent() > 0 ? EventLoop::kWrite : 0u);
    watch_ = loop_.WatchFd(fd_.get(), interest, [this](unsigned ready) { OnReady(ready); });
  }

  /// Sends as much as the kernel accepts and removes it from the front of `parts`.
  void WriteParts(std::string_view (&parts)[3]) {
    iovec vectors[3];
    for (int i = 0; i < 3; ++i) vectors[i] = {const_cast<char*>(parts[i].data()), parts[i].size()};
    msghdr message{};
    message.msg_iov = vectors;
    message.msg_iovlen = 3;
    ssize_t sent = sendmsg(fd_.get(), &message, MSG_NOSIGNAL | MSG_DONTWAIT);
    if (sent < 0) {
      if (errno != EAGAIN && errno != EINTR) Break(ErrnoStatus(errno, "send"));
      return;
    }
    for (std::string_view& part : parts) {
      const size_t taken = std::min(part.size(), static_cast<size_t>(sent));
      part.remove_prefix(taken);
      sent -= static_cast<ssize_t>(taken);
    }
  }

  /// Encrypts a message into `out_`. A small message becomes a single TLS record.
  void Encrypt(const std::string_view (&parts)[3]) {
    const std::string front = std::string(parts[0]).append(parts[1]);
    const bool together = front.size() + parts[2].size() <= kMaxSingleRecordBytes;
    Status sealed;
    if (together || !front.empty())
      sealed = tls_->Write(together ? front + std::string(parts[2]) : front);
    if (sealed.ok() && !together) sealed = tls_->Write(parts[2]);
    tls_->TakeCiphertext(&out_);
    if (!sealed.ok()) Break(std::move(sealed));
  }

  /// Sends as much of `out_` as the kernel accepts. Sent bytes are discarded once they fill half of
  /// the buffer, even if more are waiting.
  void WriteOut() {
    while (unsent() > 0 && !broken_) {
      const ssize_t n =
          send(fd_.get(), out_.data() + out_sent_, unsent(), MSG_NOSIGNAL | MSG_DONTWAIT);
      if (n < 0 && errno != EAGAIN && errno != EINTR) Break(ErrnoStatus(errno, "send"));
      if (n < 0) break;
      out_sent_ += static_cast<size_t>(n);
    }
    if (out_sent_ <= out_.size() / 2) return;
    out_.erase(0, std::exchange(out_sent_, 0));
    if (out_.empty() && out_.capacity() > (1 << 20)) out_.shrink_to_fit();
  }

  void FlushOut() {
    WriteOut();
    if (unsent() == 0) Watch();
  }

  void OnReady(unsigned ready) {
    auto alive = std::make_shared<bool>(true);
    alive_ = alive;
    if (ready & EventLoop::kWrite) FlushOut();
    if (*alive && (ready & EventLoop::kRead)) ReadSome(*alive);
    if (*alive) alive_ = nullptr;
  }

  void ReadSome(const bool& alive) {
    size_t budget = kReadBudgetBytes;
    while (alive && !broken_ && budget > 0) {
      MakeRoom();
      char* const to = tls_ != nullptr ? ciphertext_.data() : in_.data() + in_filled_;
      const size_t room = tls_ != nullptr ? ciphertext_.size() : in_.size() - in_filled_;
      const ssize_t n = recv(fd_.get(), to, room, MSG_DONTWAIT);
      const bool nothing = n < 0 && (errno == EAGAIN || errno == EINTR);
      if (nothing && (tls_ == nullptr || has_decrypted_)) return;
      if (!nothing && n <= 0)
        return Break(n == 0 ? Unavailable("connection closed by the peer")
                            : ErrnoStatus(errno, "receive"));
      const size_t count = nothing ? 0 : static_cast<size_t>(n);
      if (tls_ == nullptr) {
        in_filled_ += count;
      } else if (Status opened = Decrypt({to, count}); !opened.ok()) {
        return Break(std::move(opened));
      }
      budget -= std::min(budget, count);
      Deliver(alive);
      if (count < room) return;  // The socket has no more data.
    }
  }

  void MakeRoom() {
    if (in_.size() - in_filled_ < kReadChunkBytes)
      in_.resize(std::max(2 * in_.size(), in_filled_ + kReadChunkBytes));
  }

  /// Decrypts received ciphertext and appends the plaintext to `in_`.
  Status Decrypt(std::string_view sealed) {
    has_decrypted_ = true;
    tls_->Received(sealed);
    for (size_t count = 1; count > 0;) {
      MakeRoom();
      ASSIGN_OR_RETURN(count, tls_->Read(in_.data() + in_filled_, in_.size() - in_filled_));
      in_filled_ += count;
    }
    const bool was_empty = unsent() == 0;
    tls_->TakeCiphertext(&out_);  // A key update from the peer requires a reply.
    if (unsent() > 0 && was_empty) Watch();
    return OkStatus();
  }

  bool HasWholeFrameAt(size_t at) const {
    if (in_filled_ - at < kFrameHeaderBytes) return false;
    const auto length = LoadFixed<uint32_t>(in_.data() + at);
    return length <= PosixNetwork::kMaxBodyBytes && length <= in_filled_ - at - kFrameHeaderBytes;
  }

  void Deliver(const bool& alive) {
    size_t at = 0;
    while (in_filled_ - at >= kFrameHeaderBytes) {
      const auto length = LoadFixed<uint32_t>(in_.data() + at);
      const auto type = LoadFixed<uint16_t>(in_.data() + at + 4);
      if (length > PosixNetwork::kMaxBodyBytes)
        return Break(Corrupt("received a message of {} bytes, which exceeds the limit", length));
      if (in_filled_ - at - kFrameHeaderBytes < length) break;
      const std::string_view body(in_.data() + at + kFrameHeaderBytes, length);
      at += kFrameHeaderBytes + length;
      has_next_message_ = HasWholeFrameAt(at);
      on_message_(type, body);
      if (!alive) return;
    }
    in_filled_ -= at;
    if (at > 0 && in_filled_ > 0) std::memmove(in_.data(), in_.data() + at, in_filled_);
    if (in_filled_ == 0 && in_.size() > (8 << 20)) std::vector<char>().swap(in_);
  }

  /// Marks the connection as broken. `on_close_` is called later from the loop, never from within
  /// Send().
  void Break(Status reason) {
    if (broken_) return;
    broken_ = true;
    first_read_.Cancel();
    watch_ = loop_.After(0, [this, reason = std::move(reason)] {
      watch_.Cancel();
      fd_.Reset();
      const OnClose on_close = std::move(on_close_);  // The callback may destroy this connection.
      if (on_close) on_close(reason);
    });
  }

  EventLoop& loop_;
  UniqueFd fd_;
  const std::unique_ptr<TlsStream> tls_;  // Null if the connection is not encrypted.
  std::vector<char> ciphertext_;          // The receive buffer for ciphertext.
  bool has_decrypted_ = false;  // True once data left over from the handshake has been decrypted.
  OnMessage on_message_;
  OnClose on_close_;
  bool broken_ = false;
  std::vector<char> in_;
  size_t in_filled_ = 0;
  bool has_next_message_ = false;
  std::string held_back_;  // The frames from Enqueue(), not encrypted yet.
  std::string out_;
  size_t out_sent_ = 0;
  std::shared_ptr<bool> alive_;
  EventLoop::Watch watch_;
  EventLoop::Watch first_read_;
};

}  // namespace

std::unique_ptr<Connection> MakePosixConnection(EventLoop& loop, UniqueFd fd,
                                                std::unique_ptr<TlsStream> tls) {
  return std::make_unique<PosixConnection>(loop, std::move(fd), std::move(tls));
}

}  // namespace sixfold
