// A test fixture with a base store in a temporary directory, and a log to checkpoint into it.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/disk/temporary_directory.h"
#include "storage/copy/base_reader.h"
#include "storage/copy/base_store.h"
#include "storage/copy/transfer/base_image.h"
#include "storage/log/record.h"

namespace sixfold::storage {

/// A snapshot registry whose contents the test sets directly.
class HeldSnapshots final : public SnapshotRegistry {
 public:
  bool Holds(Lsn lsn) const override { return held.contains(lsn); }
  std::set<Lsn> held;
};

constexpr auto kPut = MutationKind::kPut;
constexpr auto kDelete = MutationKind::kDelete;

class BaseStoreTest : public testing::Test {
 protected:
  void SetUp() override { store_ = Open("a"); }

  BaseOptions Options(const std::string& name) {
    BaseOptions options;
    options.directory = root_ / name;
    options.map_bytes = size_t{4} << 30;
    options.runs = run_options_;
    return options;
  }
  std::unique_ptr<BaseStore> Open(const std::string& name) {
    auto store = BaseStore::Open(Options(name));
    EXPECT_TRUE(store.ok()) << store.status();
    return std::move(*store);
  }

  // Adds a record to the log, for the next checkpoint.
  void Log(Lsn lsn, std::vector<Mutation> mutations) {
    std::sort(mutations.begin(), mutations.end(),
              [](const Mutation& a, const Mutation& b) { return a.key < b.key; });
    auto bytes = std::make_unique<std::string>();
    EncodeRecord({}, mutations, {}, bytes.get());
    log_.emplace_back(lsn, std::move(bytes));
  }
  /// Checkpoints the log up to `to` into `store`, and preserves the given snapshots.
  StatusOr<CheckpointResult> Checkpoint(BaseStore& store, Lsn to, std::vector<Lsn> snapshots = {}) {
    LogCheckpointBatch batch;
    for (const auto& [lsn, bytes] : log_) {
      if (lsn > to) break;
      std::string_view input = *bytes;
      auto record = RecordView::Parse(&input, Lsn(0));
      RETURN_IF_ERROR(record.status());
      RETURN_IF_ERROR(batch.Add(lsn, *record));
    }
    CheckpointFloors floors;
    floors.snapshots = std::move(snapshots);
    return store.Checkpoint(batch, to, floors);
  }
  /// Checkpoints into `store_`, asserts success and stores the result in `last_`.
  void MustCheckpoint(Lsn to, std::vector<Lsn> snapshots = {}) {
    auto result = Checkpoint(*store_, to, std::move(snapshots));
    ASSERT_TRUE(result.ok()) << result.status();
    last_ = *result;
  }

  /// Builds the base store `name` from an image, in pieces of about `bytes`.
  StatusOr<std::unique_ptr<BaseStore>> Rebuild(const std::string& name, BaseImage& image,
                                               size_t bytes = 10'000) {
    ASSIGN_OR_RETURN(const auto import, BaseImport::Begin(Options(name), image.lsn()));
    while (true) {
      ASSIGN_OR_RETURN(const std::string_view piece, image.NextPiece(bytes));
      if (piece.empty()) return import->Finish();
      RETURN_IF_ERROR(import->Add(piece));
    }
  }

  /// Returns the value of `key` at `lsn`, "none" if there is no such row, or the first 16
  /// characters of the error message.
  std::string Get(Lsn lsn, std::string_view key) {
    auto reader = BaseReader::Open(store_->directory());
    EXPECT_TRUE(reader.ok()) << reader.status();
    BaseView view(*reader, registry_);
    view.Renew(lsn, Lsn(0));
    StoredVersion version;
    auto found = view.Get(key, &version);
    if (!found.ok()) return std::string(MessageOf(found.status()).substr(0, 16));
    return *found ? std::string(version.value) : "none";
  }

  const TemporaryDirectory root_{"base"};
  RunOptions run_options_;
  std::unique_ptr<BaseStore> store_;
  std::vector<std::pair<Lsn, std::unique_ptr<std::string>>> log_;
  HeldSnapshots registry_;
  CheckpointResult last_;
};

}  // namespace sixfold::storage
