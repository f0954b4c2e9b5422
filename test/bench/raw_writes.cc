#include "test/bench/raw_writes.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstring>

#include "core/base/check.h"
#include "core/base/disk/posix_disk.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/disk/write_ring.h"
#include "core/base/net/posix_connection.h"
#include "core/base/random.h"
#include "core/base/runtime/background_thread.h"

namespace sixfold::storage {
namespace {

constexpr size_t kRelays = 3, kFilesPerRelay = 2, kFiles = kRelays * kFilesPerRelay, kQuorum = 4;
constexpr size_t kRecordHeadBytes = 80;

size_t RoundBytes(const Load& load) { return load.clients * (load.bytes + kRecordHeadBytes); }

/// Runs rounds for `seconds`. `begin` starts the writes of a round, and `written` counts the rounds
/// that each file has completed.
void RunRounds(const Load& load, double seconds, EventLoop& loop,
               const std::vector<uint64_t>& written, const std::function<void()>& begin,
               Measurement* measurement) {
  const auto begun = SteadyClock::now();
  uint64_t round = written[0];
  const auto wait_for = [&](size_t files) {
    const auto has_same_name = [&round](uint64_t rounds) { return rounds == round; };
    while (static_cast<size_t>(std::ranges::count_if(written, has_same_name)) < files)
      loop.RunOnce();
  };
  while (MillisSince(begun) < seconds * 1000.0) {
    const auto start = SteadyClock::now();
    ++round;
    begin();
    wait_for(kQuorum);
    measurement->latencies_ms.push_back(MillisSince(start));
    measurement->rows += static_cast<double>(load.clients);
  }
  measurement->seconds += MillisSince(begun) / 1000;
  wait_for(kFiles);
}

}  // namespace

double SequentialWriteMs(uint64_t bytes) {
  const TemporaryDirectory directory("sequential");
  AlignedBuffer noise;
  for (SeededRandom random(1); noise.size() < (1 << 20);) {
    const uint64_t word = random.Next64();
    noise.Append({reinterpret_cast<const char*>(&word), sizeof(word)});
  }
  ::sync();
  const auto start = SteadyClock::now();
  const UniqueFd file(::open((directory / "file").c_str(), O_CREAT | O_WRONLY | O_DIRECT, 0600));
  CHECK_EQ(::posix_fallocate(file.get(), 0, static_cast<off_t>(bytes)), 0);
  for (uint64_t at = 0; at < bytes; at += noise.size())
    CHECK(WriteFully(file.get(), at, noise.view()).ok());
  CHECK_EQ(::fsync(file.get()), 0);
  return MillisSince(start);
}

/// A set of zero-filled files that are overwritten cyclically, like log segments.
class BareFiles {
 public:
  BareFiles(EventLoop& loop, size_t files, const Load& load)
      : disk_(loop), block_(RoundUpToBlock(RoundBytes(load))), written_(files) {
    block_.Resize(block_.capacity());
    std::fill_n(block_.data(), block_.size(), 'r');
    for (size_t i = 0; i < files; ++i)
      files_.push_back(*disk_.CreateZeroed(directory_ / std::to_string(i), kFileBytes));
  }

  void WriteRound() {
    for (size_t i = 0; i < files_.size(); ++i) {
      files_[i]->SubmitWrite(offset_, block_.view(), [this, i](const Status& status) {
        CHECK(status.ok(), "{}", ToString(status));
        ++written_[i];
      });
    }
    disk_.Flush();
    offset_ = offset_ + 2 * block_.size() <= kFileBytes ? offset_ + block_.size() : 0;
  }
  const std::vector<uint64_t>& written() const { return written_; }
  Disk& disk() { return disk_; }

 private:
  static constexpr uint64_t kFileBytes = 128 << 20;

  const TemporaryDirectory directory_{"raw"};
  PosixDisk disk_;
  AlignedBuffer block_;
  std::vector<std::unique_ptr<File>> files_;
  std::vector<uint64_t> written_;  // The number of completed rounds, by file.
  uint64_t offset_ = 0;
};

RawWrites::RawWrites(const Load& load)
    : load_(load), files_(std::make_unique<BareFiles>(loop_, kFiles, load)) {}

RawWrites::~RawWrites() = default;

void RawWrites::Run(double seconds, Measurement* measurement) {
  RunRounds(
      load_, seconds, loop_, files_->written(), [this] { files_->WriteRound(); }, measurement);
}

class RelayedWrites::Relay {
 public:
  Relay(UniqueFd socket, const Load& load)
      : files_(loop_, kFilesPerRelay, load),
        connection_(MakePosixConnection(loop_, std::move(socket), nullptr)) {
    connection_->Start([this](uint16_t, std::string_view) { files_.WriteRound(); },
                       [](const Status&) {});
    files_.disk().SetAfterCompletions([this] {
      const auto* counts = reinterpret_cast<const char*>(files_.written().data());
      connection_->Send(0, {counts, kFilesPerRelay * sizeof(uint64_t)});
    });
    thread_ = BackgroundThread([this] { loop_.Run(); });
  }
  ~Relay() {
    loop_.Stop();
    thread_.Join();
  }

 private:
  EventLoop loop_;
  BareFiles files_;
  std::unique_ptr<Connection> connection_;
  BackgroundThread thread_;
};

RelayedWrites::RelayedWrites(const Load& load) : load_(load), written_(kFiles) {
  for (size_t i = 0; i < kRelays; ++i) {
    std::array<int, 2> ends;
    CHECK_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()), 0);
    const int buffer_bytes = 1 << 20;  // The volume's sockets use this size too.
    ::setsockopt(ends[1], SOL_SOCKET, SO_SNDBUF, &buffer_bytes, sizeof(buffer_bytes));
    relays_.push_back(std::make_unique<Relay>(UniqueFd(ends[0]), load));
    connections_.push_back(MakePosixConnection(loop_, UniqueFd(ends[1]), nullptr));
    connections_.back()->Start(
        [this, i](uint16_t, std::string_view counts) {
          std::memcpy(&written_[i * kFilesPerRelay], counts.data(), counts.size());
        },
        [](const Status&) {});
  }
}

RelayedWrites::~RelayedWrites() = default;

void RelayedWrites::Run(double seconds, Measurement* measurement) {
  const std::string rows(RoundBytes(load_), 'r');
  const auto send = [&] {
    for (const auto& connection : connections_) connection->Send(0, rows);
  };
  RunRounds(load_, seconds, loop_, written_, send, measurement);
}

}  // namespace sixfold::storage
