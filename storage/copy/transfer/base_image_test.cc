// Tests copying a base store as the pages of its files.
#include "storage/copy/transfer/base_image.h"

#include <filesystem>
#include <fstream>

#include "core/base/random.h"
#include "storage/copy/group/group_check.h"
#include "storage/lmdb/map_guard.h"
#include "test/lib/base_fixture.h"

namespace sixfold::storage {
namespace {

constexpr size_t kPieceBytes = 20'000;

class BaseImageTest : public BaseStoreTest {
 protected:
  /// Puts and deletes short and long rows, in many checkpoints that free pages.
  void ChangeMuch(BaseStore& store) {
    for (int checkpoint = 0; checkpoint < 10; ++checkpoint) {
      for (int i = 0; i < 100; ++i) {
        const std::string key =
            std::string(random_.Uniform(3) * 245, 'k') + std::to_string(random_.Uniform(300));
        const std::string value(random_.Uniform(random_.Uniform(10) == 0 ? 20'000 : 500), 'v');
        const bool remove = random_.Uniform(3) == 0;
        Log(Lsn(++lsn_), {{remove ? MutationKind::kDelete : MutationKind::kPut, key, value}});
      }
      const auto checkpointed = Checkpoint(store, Lsn(lsn_), {Lsn(lsn_ - 50)});
      ASSERT_TRUE(checkpointed.ok()) << checkpointed.status();
      log_.clear();
    }
  }
  bool Exists(const std::string& directory) const { return std::filesystem::exists(directory); }

  SeededRandom random_{5};
  uint64_t lsn_ = 0;
};

TEST_F(BaseImageTest, TheCopyHoldsTheSameRowsAndAcceptsCheckpoints) {
  ChangeMuch(*store_);
  const auto rebuilt = Rebuild("b", **BaseImage::Of(*store_), kPieceBytes);
  ASSERT_TRUE(rebuilt.ok()) << rebuilt.status();
  BaseStore& copy = **rebuilt;
  EXPECT_EQ(copy.applied_lsn(), Lsn(lsn_));
  EXPECT_EQ(copy.floor(), Lsn(lsn_));  // It has retained nothing for this AZ's snapshots.
  EXPECT_EQ(*copy.RangeHash(Lsn(lsn_)), *store_->RangeHash(Lsn(lsn_)));
  EXPECT_FALSE(Exists(BaseStore::ImportDirectory(copy.directory())));

  for (int i = 0; i < 500; ++i)
    Log(Lsn(++lsn_), {{MutationKind::kPut, std::to_string(random_.Uniform(300)), "later"}});
  MustCheckpoint(Lsn(lsn_));
  ASSERT_TRUE(Checkpoint(copy, Lsn(lsn_)).ok());
  EXPECT_TRUE(copy.Verify().ok());
  EXPECT_EQ(*copy.RangeHash(Lsn(lsn_)), *store_->RangeHash(Lsn(lsn_)));
}

/// Runs all jobs on the calling thread.
class CallingThread final : public BackgroundWorker {
 public:
  void Run(std::function<void()> job, std::function<void()> done) override {
    job();
    done();
  }
};

TEST_F(BaseImageTest, ALocalCopyHoldsTheSameRows) {
  store_ = *BaseStore::Open([&] {
    BaseOptions options = Options("cut");
    options.split_keys = {"1", "2", "k"};
    return options;
  }());
  ChangeMuch(*store_);
  const Lsn then(lsn_);
  const uint64_t hash = *store_->RangeHash(then);
  const auto image = *BaseImage::Of(*store_);
  const auto import = *BaseImport::Begin(Options("b"), image->lsn());
  CallingThread worker;
  for (int i = 0;; ++i) {
    const auto more = import->Copy(*image, kPieceBytes, worker);
    ASSERT_TRUE(more.ok()) << more.status();
    if (!*more) break;
    if (i < 3) ChangeMuch(*store_);
  }
  const auto copy = import->Finish();
  ASSERT_TRUE(copy.ok()) << copy.status();
  EXPECT_EQ((*copy)->applied_lsn(), then);
  EXPECT_EQ((*copy)->map().size(), 4u);
  EXPECT_TRUE((*copy)->Verify().ok());
  EXPECT_EQ(*(*copy)->RangeHash(then), hash);
}

TEST_F(BaseImageTest, ExcludesConcurrentCheckpoints) {
  ChangeMuch(*store_);
  const Lsn then(lsn_);
  const uint64_t hash = *store_->RangeHash(then);
  const auto image = *BaseImage::Of(*store_);
  const auto import = *BaseImport::Begin(Options("b"), image->lsn());
  for (int i = 0;; ++i) {
    const auto piece = image->NextPiece(kPieceBytes);
    ASSERT_TRUE(piece.ok()) << piece.status();
    if (piece->empty()) break;
    ASSERT_TRUE(import->Add(*piece).ok());
    if (i < 3) ChangeMuch(*store_);
  }
  const auto copy = import->Finish();
  ASSERT_TRUE(copy.ok()) << copy.status();
  EXPECT_EQ((*copy)->applied_lsn(), then);
  EXPECT_EQ(*(*copy)->RangeHash(then), hash);
}

TEST_F(BaseImageTest, ACorruptRowIsNotImported) {
  InstallMapGuard();
  ChangeMuch(*store_);
  Log(Lsn(++lsn_), {{MutationKind::kPut, "row", "what can be found in the file"}});
  MustCheckpoint(Lsn(lsn_));
  const std::string path = store_->directory() + "/pg-1/data.mdb";
  std::ifstream in(path, std::ios::binary);
  const std::string all((std::istreambuf_iterator<char>(in)), {});
  const size_t at = all.find("what can be found");
  ASSERT_NE(at, std::string::npos);
  std::fstream out(path, std::ios::in | std::ios::out | std::ios::binary);
  out.seekp(static_cast<std::streamoff>(at));
  out.put('!').flush();
  EXPECT_EQ((*(*store_->Export())->Check(0))->Step(SIZE_MAX).status().code(),
            StatusCode::kDataLoss);
  const auto rebuilt = Rebuild("b", **BaseImage::Of(*store_));
  EXPECT_EQ(rebuilt.status().code(), StatusCode::kDataLoss) << rebuilt.status();
  EXPECT_FALSE(Exists(Options("b").directory));
}

TEST_F(BaseImageTest, IncompleteOrCorruptImagesAreRefused) {
  ChangeMuch(*store_);
  const auto image = *BaseImage::Of(*store_);
  const auto import = *BaseImport::Begin(Options("b"), image->lsn());
  EXPECT_EQ(import->Finish().status().code(), StatusCode::kDataLoss);
  ASSERT_TRUE(import->Add(*image->NextPiece(kPieceBytes)).ok());
  EXPECT_EQ(import->Finish().status().code(), StatusCode::kDataLoss);
  std::string piece(*image->NextPiece(kPieceBytes));
  piece[piece.size() / 2] ^= 1;
  EXPECT_EQ(import->Add(piece).code(), StatusCode::kDataLoss);
  EXPECT_EQ(import->Add("").code(), StatusCode::kDataLoss);
}

TEST_F(BaseImageTest, ACrashDuringImportLeavesAnEmptyBaseStore) {
  ChangeMuch(*store_);
  const auto image = *BaseImage::Of(*store_);
  auto import = *BaseImport::Begin(Options("b"), image->lsn());
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(import->Add(*image->NextPiece(kPieceBytes)).ok());
  import.reset();
  const auto copy = Open("b");
  EXPECT_EQ(copy->applied_lsn(), Lsn());
  EXPECT_FALSE(Exists(BaseStore::ImportDirectory(copy->directory())));
}

}  // namespace
}  // namespace sixfold::storage
