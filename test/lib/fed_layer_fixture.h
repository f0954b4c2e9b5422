// Provides a test fixture with a copy's log in a temporary directory, and a recent layer that is
// fed from it.
#pragma once

#include <gtest/gtest.h>

#include <optional>

#include "core/base/disk/posix_disk.h"
#include "core/base/disk/temporary_directory.h"
#include "storage/node/apply/recent_feeder.h"
#include "test/lib/test_uuids.h"

namespace sixfold::storage {

class FedLayerTest : public testing::Test {
 protected:
  void SetUp() override {
    std::vector<CopyId> ids;
    for (uint64_t id = 1; id <= kCopies; ++id) ids.emplace_back(id);
    ASSERT_TRUE(CopyHost::Format(disk_, directory_ / "copy", {kVolume, "c", "az-a"}, CopyId(1),
                                 MembershipState::kMember, Membership::Initial(ids))
                    .ok());
    auto host = CopyHost::Open(disk_, directory_ / "copy", {.segment_bytes = 16 << 20}, Lsn(),
                               [this] { loop_.Stop(); });
    ASSERT_TRUE(host.ok()) << host.status();
    owned_host_ = std::move(*host);
    host_ = owned_host_.get();
    std::optional<CopyReport> reply;
    host_->OnPromise(Epoch(1), kWriter, [&](CopyReport report) { reply = report; });
    disk_.Flush();
    ASSERT_TRUE(Until([&] { return reply.has_value(); }));
    OpenFeeder(size_t{512} << 20);
  }

  void OpenFeeder(size_t full_bytes) {
    feeder_.reset();
    RecentOptions options;
    options.directory = directory_ / "recent";
    options.volume = kVolume;
    options.full_bytes = full_bytes;
    auto layer = RecentLayer::Open(options);
    ASSERT_TRUE(layer.ok()) << layer.status();
    feeder_ = std::make_unique<RecentFeeder>(std::move(*layer));
  }

  template <typename Condition>
  bool Until(Condition condition) {
    for (int i = 0; i < 5000 && !condition(); ++i) {
      const auto wake = loop_.After(1000, [this] { loop_.Stop(); });
      loop_.Run();
    }
    return condition();
  }

  /// Appends a batch with one record, and makes it durable. Returns the first LSN of the batch.
  Lsn Append(uint64_t txn, uint16_t flags = 0, uint32_t part = 0, size_t value_bytes = 1,
             MutationKind kind = MutationKind::kPut) {
    return AppendRecord(Record(txn, flags, part, value_bytes, kind));
  }
  static std::string Record(uint64_t txn, uint16_t flags = 0, uint32_t part = 0,
                            size_t value_bytes = 1, MutationKind kind = MutationKind::kPut) {
    const std::string key = fmt::format("key {:03} of {:03}", part, txn);
    const std::string value(value_bytes, 'v');
    std::string record;
    EncodeRecord({.flags = flags, .txn = TxnId(txn), .epoch = Epoch(1), .part = part},
                 std::vector<Mutation>{{kind, key, value}}, {}, &record);
    return record;
  }
  Lsn AppendRecord(std::string_view record) { return AppendBatch({record}); }
  Lsn AppendBatch(std::initializer_list<std::string_view> records) {
    const LogTail tail = host_->state().tail();
    const bool opens = tail.epoch != Epoch(1);
    BatchBuilder builder(tail.end + (opens ? 64 * kBlockBytes : 0));
    for (const std::string_view record : records) builder.Append(record);
    BatchHeader header;
    header.flags = opens ? kBatchOpensEpoch : 0;
    header.volume = kVolume;
    header.epoch = Epoch(1);
    tail.Chain(&header);
    auto padded = std::make_shared<AlignedBuffer>(builder.Finish(&header));
    EXPECT_EQ(host_->OnAppend(Epoch(1), {header, std::move(padded)}),
              CopyState::AppendVerdict::kAppend);
    disk_.Flush();
    EXPECT_TRUE(Until([&] { return host_->state().acknowledged() == header.end_lsn; }));
    host_->OnVdl(Epoch(1), header.end_lsn);
    return header.first_lsn;
  }
  /// Appends the parts `first` to `last` of a transaction that needs several rounds to apply.
  void AppendParts(uint64_t txn, uint32_t first, uint32_t last) {
    for (uint32_t part = first; part <= last; ++part) {
      const uint16_t end = part == last ? kLastPart : 0;
      Append(txn, static_cast<uint16_t>(kPart | end), part, 512 << 10);
    }
  }
  /// Applies one slice. Returns true if there is more to do.
  bool Advance() {
    const StatusOr<bool> more = feeder_->Advance(feeder_->in_round() ? nullptr : host_);
    EXPECT_TRUE(more.ok()) << more.status();
    return more.ok() && *more;
  }
  Lsn end() const { return host_->state().tail().end; }

  EventLoop loop_;
  PosixDisk disk_{loop_};
  const TemporaryDirectory directory_{"feeder"};
  std::unique_ptr<CopyHost> owned_host_;  // A test may move this into a slot.
  CopyHost* host_ = nullptr;
  std::unique_ptr<RecentFeeder> feeder_;
};

}  // namespace sixfold::storage
