#include "core/cluster/topology/memory_file.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "core/base/disk/temporary_directory.h"
#include "core/base/disk/text_file.h"
#include "core/cluster/topology/topology.h"

namespace sixfold::topology {
namespace {

TEST(MemoryFile, ALinkIsValidOnlyInItsPlaceAndWhileItsFileExists) {
  const TemporaryDirectory original("memory"), copy("memory");
  const std::string path = original.path() + "/file";
  std::optional<MemoryFile> file = *MemoryFile::Create(path, "first");
  ASSERT_TRUE(file->Replace("second").ok());
  EXPECT_TRUE(MemoryFile::Open(path).ok());
  EXPECT_EQ(ReadTextFile(path).value_or(""), "second");
  std::filesystem::copy_symlink(path, copy.path() + "/file");
  EXPECT_TRUE(absl::IsNotFound(MemoryFile::Open(copy.path() + "/file").status()));

  const int fd = file->fd();
  file.reset();
  EXPECT_TRUE(absl::IsNotFound(MemoryFile::Open(path).status()));
  file = *MemoryFile::Create(original.path() + "/other", "third");
  ASSERT_EQ(file->fd(), fd);
  EXPECT_TRUE(absl::IsNotFound(MemoryFile::Open(path).status()));
}

TEST(MemoryFile, AWatcherFollowsTheLiveTopologyWithoutPolling) {
  const TemporaryDirectory directory("memory");
  const std::string path = directory.path() + "/topology";
  const auto record = [](uint64_t epoch, uint64_t revision) {
    return Topology{"c", Epoch(epoch), revision};
  };
  ASSERT_TRUE(WriteTopology(path, record(1, 1)).ok());
  LiveFile live(path);
  ASSERT_TRUE(live.Publish(EncodeTopology(record(1, 2))).ok());
  EventLoop loop;
  TopologyWatcher watcher(loop, path, [](const Topology&) {});
  ASSERT_TRUE(watcher.Start().ok());
  const auto publish = [&](const Topology& next) {
    EXPECT_TRUE(live.Publish(EncodeTopology(next)).ok());
    loop.RunPending();
    return watcher.current();
  };
  EXPECT_EQ(publish(record(2, 5)), record(2, 5));
  EXPECT_EQ(publish(record(1, 9)), record(2, 5));
  EXPECT_EQ(publish(record(2, 1)), record(2, 1));
}

}  // namespace
}  // namespace sixfold::topology
