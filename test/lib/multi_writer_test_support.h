// Provides the fixture for the tests of core/engine/txn/multi_writer: three TransactionManagers
// that share an in-memory volume and are connected by socket pairs.
#pragma once

#include <sys/socket.h>

#include <chrono>
#include <deque>
#include <future>
#include <thread>

#include "core/engine/txn/multi_writer/multi_writer.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "test/lib/txn_test_support.h"

namespace sixfold::txn {

/// Writes to a MemoryVolume during one epoch, and can hold commits back.
class EpochWriter final : public storage::VolumeWriter {
 public:
  EpochWriter(MemoryVolume& volume, Epoch epoch) : volume_(volume), epoch_(epoch) {}

  void Commit(const storage::CommitRequest& request, storage::CommitCallback done) override {
    std::unique_lock lock(mutex_);
    if (!holds_) {
      lock.unlock();
      return volume_.Commit(request, std::move(done));
    }
    held_.emplace_back(request, std::move(done));
    for (storage::Mutation& mutation : held_.back().first.mutations) {
      mutation.key = bytes_.Copy(mutation.key);
      mutation.value = bytes_.Copy(mutation.value);
    }
  }
  Lsn durable() const override { return volume_.durable(); }
  Epoch epoch() const override { return epoch_; }
  bool fenced() const override { return fenced_; }
  bool writable() const override { return true; }

  void Fence() { fenced_ = true; }
  void HoldCommits() {
    const std::lock_guard lock(mutex_);
    holds_ = true;
  }
  size_t held() {
    const std::lock_guard lock(mutex_);
    return held_.size();
  }
  /// Stops holding commits. Stores the held ones if `stores` is true, and reports `outcome`.
  void Decide(bool stores, storage::CommitOutcome outcome) {
    std::unique_lock lock(mutex_);
    holds_ = false;
    const auto held = std::exchange(held_, {});
    lock.unlock();
    for (const auto& [request, done] : held) {
      if (stores) volume_.Commit(request, [](storage::CommitOutcome, Lsn) {});
      done(outcome, durable());
    }
  }

 private:
  MemoryVolume& volume_;
  const Epoch epoch_;
  std::atomic<bool> fenced_{false};
  std::mutex mutex_;
  bool holds_ = false;
  Arena bytes_;
  std::deque<std::pair<storage::CommitRequest, storage::CommitCallback>> held_;
};

/// Reads a MemoryVolume. While it lags, it shows only the commits that someone has waited for.
class LaggingReader final : public storage::VolumeReader {
 public:
  explicit LaggingReader(MemoryVolume& volume) : volume_(volume) {}

  storage::VolumeProgress Progress() const override {
    if (!lags) return volume_.Progress();
    return {.durable = Lsn(applied_), .applied = Lsn(applied_)};
  }
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) override {
    applied_ = std::max(applied_.load(), lsn.value());
    return volume_.WaitApplied(lsn, timeout_us);
  }
  StatusOr<std::unique_ptr<storage::ReadView>> OpenView(Lsn lsn) override {
    if (lsn > Progress().applied) return FailedPrecondition("LSN {} is not applied", lsn);
    return volume_.OpenView(lsn);
  }
  StatusOr<std::unique_ptr<storage::SnapshotHold>> Hold(Lsn lsn, ConnectionId owner) override {
    return volume_.Hold(lsn, owner);
  }

  std::atomic<bool> lags{false};

 private:
  MemoryVolume& volume_;
  std::atomic<uint64_t> applied_{volume_.durable().value()};
};

/// Starts with the coordinator `a_`, its peers `b_` and `c_`, whose storage lags, and a table with
/// the rows (1, 10), (2, 20) and (3, 30) and a unique index on the second column.
class MultiWriterTest : public TxnTest {
 protected:
  struct Writer {
    Writer(MultiWriterTest& test, std::string name)
        : reader(test.volume_),
          manager(reader, test.clock_),
          roles(MultiWriter::Install(
              manager,
              {std::move(name), [&test, this] { return test.Connect(*this); }, kTimeouts})) {}

    /// Ends the connection as the death of the process would, and prevents a new one.
    void Isolate() {
      const std::lock_guard lock(mutex);
      is_isolated = true;
      ::shutdown(socket.get(), SHUT_RDWR);
    }

    std::mutex mutex;
    UniqueFd socket;  // A duplicate of the peer's socket.
    std::atomic<bool> is_isolated{false};
    LaggingReader reader;
    TransactionManager manager;
    MultiWriter& roles;
  };

  /// No timeout may expire, however slow the machine is.
  static constexpr MultiWriterTimeouts kTimeouts{600'000, 600'000, 600'000, 600'000};

  MultiWriterTest() {
    InsertRows(table_, {1, 2, 3});
    manager_.SetWriter(nullptr);
    a_.manager.SetWriter(&first_epoch_);
    for (Writer* peer : {&b_, &c_}) {
      peer->reader.lags = true;
      peer->roles.Attach();
    }
    WaitUntil([this] { return b_.roles.connected() && c_.roles.connected(); });
  }
  ~MultiWriterTest() override {
    for (Writer* writer : {&c_, &b_, &a_}) writer->roles.Stop();
  }

  StatusOr<WriterSocket> Connect(Writer& peer) {
    const std::lock_guard lock(peer.mutex);
    int ends[2];
    if (peer.is_isolated || ::socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0)
      return Unavailable("isolated");
    peer.socket = UniqueFd(::dup(ends[0]));
    coordinator_.load()->roles.Serve({UniqueFd(ends[1])});
    return WriterSocket{UniqueFd(ends[0])};
  }

  /// Fences `a_` and makes `writer` the coordinator.
  void Promote(Writer& writer) {
    first_epoch_.Fence();
    a_.roles.Stop();
    writer.reader.lags = false;
    writer.manager.SetWriter(&second_epoch_);
    coordinator_ = &writer;
  }

  /// Begins a transaction and its first statement. By default, a lock conflict is a timeout.
  static std::unique_ptr<Transaction> BeginOn(Writer& writer, TransactionOptions options = {
                                                                  .lock_wait_timeout_ms = 0,
                                                                  .metadata_wait_timeout_ms = 0}) {
    auto transaction = writer.manager.Begin(options);
    transaction->BeginStatement();
    return transaction;
  }
  static std::unique_ptr<Transaction> BeginWaitingOn(Writer& writer) {
    return BeginOn(writer, {.lock_wait_timeout_ms = 600'000, .metadata_wait_timeout_ms = 600'000});
  }

  /// Returns the second column of a row, or -1 if there is no such row. Unlike Get(), it may run on
  /// any thread.
  int64_t ValueOf(Transaction& t, int64_t id, LockMode lock = LockMode::kNone,
                  LockWait wait = LockWait::kWait) const {
    const uint32_t column = 1;
    const Value key = Value::Int(id);
    Value value;
    Arena arena;
    const bool found =
        t.NewReader(table_)->Get(0, {&key, 1}, {&column, 1}, lock, wait, &value, &arena);
    return found ? value.int_value() : -1;
  }
  /// Returns a transaction that has set the second column of a row.
  std::unique_ptr<Transaction> SetOn(Writer& writer, int64_t id, int64_t value) {
    auto t = BeginOn(writer);
    Update(*t, table_, id, Row(id, value, "row"));
    return t;
  }
  /// Starts to wait for an exclusive lock on a row, and returns once the coordinator has queued it.
  std::future<int64_t> LockLater(Transaction& t, int64_t id) {
    LockTable& locks = coordinator_.load()->manager.locks();
    const uint64_t waits = locks.waits();
    auto value = std::async(std::launch::async,
                            [this, &t, id] { return ValueOf(t, id, LockMode::kExclusive); });
    WaitUntil([&] { return locks.waits() > waits; });
    return value;
  }
  static std::future<CommitResult> CommitLater(Transaction& t) {
    const auto result = std::make_shared<std::promise<CommitResult>>();
    t.Commit([result](CommitResult outcome) { result->set_value(outcome); });
    return result->get_future();
  }

  static std::optional<ErrorCode> ErrorOf(const std::function<void()>& action) {
    try {
      action();
    } catch (const SqlError& error) {
      return error.code();
    }
    return std::nullopt;
  }
  static void WaitUntil(const std::function<bool()>& condition) {
    for (int waited_ms = 0; !condition(); ++waited_ms) {
      ASSERT_LT(waited_ms, 120'000) << "the condition did not become true";
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  }

  const catalog::TablePtr table_ = CreateTable("t", /*unique_k=*/true);
  EpochWriter first_epoch_{volume_, Epoch(2)}, second_epoch_{volume_, Epoch(3)};
  Writer a_{*this, "a"}, b_{*this, "b"}, c_{*this, "c"};
  std::atomic<Writer*> coordinator_{&a_};
};

}  // namespace sixfold::txn
