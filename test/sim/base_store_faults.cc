#include "test/sim/base_store_faults.h"

#include <fcntl.h>
#include <lmdb.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <vector>

#include "core/base/check.h"
#include "core/base/unique_fd.h"
#include "storage/copy/base_reader.h"

namespace sixfold::sim {

namespace {

constexpr size_t kDiskPage = 4096;

std::string ReadWhole(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  return std::string((std::istreambuf_iterator<char>(file)), {});
}

/// Sets `value` to that of entry `number` of the table. Returns false if the entry does not exist
/// or its value is empty.
bool EntryAt(MDB_txn* txn, unsigned table, uint64_t number, MDB_val* value) {
  MDB_cursor* cursor = nullptr;
  CHECK_EQ(mdb_cursor_open(txn, table, &cursor), MDB_SUCCESS);
  MDB_val key;
  int code = mdb_cursor_get(cursor, &key, value, MDB_FIRST);
  for (; code == MDB_SUCCESS && number > 0; --number)
    code = mdb_cursor_get(cursor, &key, value, MDB_NEXT);
  mdb_cursor_close(cursor);
  return code == MDB_SUCCESS && value->mv_size > 0;
}

bool CorruptOneRow(SimWorld& world, const std::string& base_directory, bool last,
                   unsigned storage::GroupTables::*table = &storage::GroupTables::rows) {
  const auto reader = storage::BaseReader::Open(base_directory);
  if (!reader.ok()) return false;
  const size_t groups = (*reader)->map().size();
  const auto group = (*reader)->OpenGroup(last ? groups - 1 : world.random().Uniform(groups));
  if (!group.ok() || group->env->map() == nullptr) return false;
  const auto txn = storage::LmdbReadTxn::Begin(group->env);
  if (!txn.ok()) return false;
  MDB_stat stat;
  MDB_val value;
  if (mdb_stat((*txn)->get(), group->tables.*table, &stat) != MDB_SUCCESS || stat.ms_entries == 0)
    return false;
  const uint64_t entry = last ? stat.ms_entries - 1 : world.random().Uniform(stat.ms_entries);
  if (!EntryAt((*txn)->get(), group->tables.*table, entry, &value)) return false;
  const char* const at =
      static_cast<const char*>(value.mv_data) + world.random().Uniform(value.mv_size);
  const char flipped = static_cast<char>(*at ^ (1 << world.random().Uniform(8)));
  const UniqueFd file(
      ::open((group->env->directory() + "/data.mdb").c_str(), O_WRONLY | O_CLOEXEC));
  return ::pwrite(file.get(), &flipped, 1, at - static_cast<const char*>(group->env->map())) == 1;
}

}  // namespace

bool CorruptRow(SimWorld& world, const std::string& base_directory) {
  return CorruptOneRow(world, base_directory, false);
}
bool CorruptHistory(SimWorld& world, const std::string& base_directory) {
  return CorruptOneRow(world, base_directory, false, &storage::GroupTables::history);
}
bool CorruptLastRow(SimWorld& world, const std::string& base_directory) {
  return CorruptOneRow(world, base_directory, true);
}

void DestroyBaseStore(SimWorld& world, const std::string& base_directory) {
  std::vector<std::string> files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(base_directory)) {
    if (entry.path().filename() == "data.mdb") files.push_back(entry.path());
  }
  CHECK(!files.empty());
  std::fstream file(*std::ranges::min_element(files));
  for (size_t i = 0; i < 2 * kDiskPage; ++i) file.put(static_cast<char>(world.random().Next64()));
}

PowerCut::PowerCut(SimWorld& world, std::string mounts, std::function<void()> cut)
    : world_(world), mounts_(std::move(mounts)), cut_(std::move(cut)) {
  CHECK(commit_watch == nullptr);
  commit_watch = this;
}

void PowerCut::Before(const std::string& directory) {
  if (is_cut_ || !directory.starts_with(mounts_)) return;
  file_ = directory + "/data.mdb";
  before_ = ReadWhole(file_);
}

bool PowerCut::After(const std::string& directory) {
  if (!directory.starts_with(mounts_)) return true;
  if (!std::exchange(is_cut_, true)) cut_();
  return false;
}

void PowerCut::ApplyToDisk() {
  if (!is_cut_) return;
  std::string now = ReadWhole(file_);
  before_.resize(std::max(before_.size(), now.size()));
  now.resize(before_.size());
  for (size_t at = 0; at < now.size(); at += kDiskPage) {
    const std::string_view was = std::string_view(before_).substr(at, kDiskPage);
    if (std::string_view(now).substr(at, kDiskPage) == was) continue;
    const uint64_t fate = at < 2 * kDiskPage ? 0 : world_.random().Uniform(3);
    if (fate == 0) now.replace(at, was.size(), was);
    for (size_t i = at; fate == 1 && i < at + was.size(); ++i)
      now[i] = static_cast<char>(world_.random().Next64());
  }
  std::ofstream(file_, std::ios::binary) << now;
}

}  // namespace sixfold::sim
