#include "storage/lmdb/lmdb_env.h"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <atomic>
#include <thread>

#include "core/base/disk/temporary_directory.h"
#include "core/base/unique_fd.h"

namespace sixfold::storage {
namespace {

/// Returns true if another process would find the lock file locked.
bool IsInUse(int lock_file) {
  flock wanted{.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = 0, .l_len = 1};
  return ::fcntl(lock_file, F_OFD_GETLK, &wanted) == 0 && wanted.l_type != F_UNLCK;
}

TEST(LmdbEnvTest, KeepsItsLocksWhenItIsOpenedWhileAnotherThreadClosesIt) {
  const TemporaryDirectory directory("env");
  const LmdbOptions options{.writable = true, .map_bytes = 1 << 20, .max_readers = 8};
  ASSERT_TRUE(LmdbEnv::Open(directory.path(), options).ok());
  const UniqueFd lock_file(::open((directory / "lock.mdb").c_str(), O_RDWR | O_CLOEXEC));
  ASSERT_FALSE(IsInUse(lock_file.get()));
  std::atomic<int> unprotected = 0;
  const auto open_and_close = [&] {
    for (int i = 0; i < 2'000; ++i) {
      const auto env = LmdbEnv::Open(directory.path(), options);
      if (i % 2 == 0) std::this_thread::yield();
      unprotected += !env.ok() || !IsInUse(lock_file.get());
    }
  };
  std::thread second(open_and_close), third(open_and_close);
  open_and_close();
  second.join();
  third.join();
  EXPECT_EQ(unprotected, 0);
}

}  // namespace
}  // namespace sixfold::storage
