// Measures a point read in one copy of many nearly empty protection groups, against a copy of one
// group that has the same rows. 26,000 groups stand for 128 TiB at their real size.
//
// Each read is a statement of its own: the view is renewed, reads one row and is released. The rows
// of the working set are spread evenly over the groups. The files are made without preallocation,
// so a group takes about 50 KiB of disk. Prints one JSON object.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/base/disk/open_files.h"
#include "core/base/disk/temporary_directory.h"
#include "core/base/random.h"
#include "storage/copy/base_reader.h"
#include "storage/copy/base_store.h"
#include "storage/copy/manifest/staged_base.h"

namespace sixfold::storage {
namespace {

constexpr Lsn kWrittenLsn(10);
constexpr Lsn kCleanLsn(20);  // The groups lag behind it, as untouched groups do.
constexpr size_t kRounds = 7;

struct Arguments {
  size_t groups = 26'000;
  size_t working_set = 256;
  size_t rows_per_group = 8;
  size_t reads = 1'000'000;
};

class NoSnapshots final : public SnapshotRegistry {
 public:
  bool Holds(Lsn) const override { return false; }
};

std::string KeyOf(size_t group, size_t row) { return fmt::format("t{:08}/{:04}", group, row); }

/// Fills one group with the rows of the groups [first, end) of the large copy.
Status WriteGroup(const std::string& directory, GroupId id, size_t first, size_t end,
                  const Arguments& arguments, GroupEntry* entry) {
  // The first opener decides the size of the reader table, and whether commits are synced.
  ASSIGN_OR_RETURN(
      const auto env,
      LmdbEnv::Open(directory,
                    {.writable = true, .sync_later = true, .max_tables = 4, .max_readers = 8}));
  ASSIGN_OR_RETURN(const auto group, BaseGroup::Open(directory, id, Uuid(), size_t{64} << 30));
  const std::string value(100, 'v');
  std::vector<std::string> keys;
  for (size_t n = first; n < end; ++n) {
    for (size_t row = 0; row < arguments.rows_per_group; ++row) keys.push_back(KeyOf(n, row));
  }
  std::vector<BaseGroup::ImportedRow> rows;
  for (const std::string& key : keys) rows.push_back({key, value, kWrittenLsn});
  RETURN_IF_ERROR(group->AdvanceTo(kWrittenLsn));
  RETURN_IF_ERROR(group->ReplaceRows("", "", rows));
  // Truncating a file to its own size releases the space that was reserved beyond its end.
  if (::ftruncate(env->file(), ::lseek(env->file(), 0, SEEK_END)) != 0)
    return ErrnoStatus(errno, "truncate " + directory);
  return DescribeGroup(*group, entry);
}

Status MakeCopy(const std::string& directory, size_t groups, const Arguments& arguments) {
  std::vector<std::string> split_keys;
  for (size_t n = 1; n < groups; ++n) split_keys.push_back(KeyOf(n, 0));
  ASSIGN_OR_RETURN(const StagedBase staged, StagedBase::Begin({.directory = directory}));
  Manifest manifest{.clean_through = kCleanLsn, .map = GroupMap::FromSplitKeys(split_keys)};
  for (size_t n = 0; n < groups; ++n) {
    const GroupId id = manifest.map.group(n).id;
    GroupEntry& entry = manifest.groups.emplace_back();
    ASSIGN_OR_RETURN(const std::string path, staged.MakeGroupDirectory(id, entry));
    RETURN_IF_ERROR(
        WriteGroup(path, id, n, groups == 1 ? arguments.groups : n + 1, arguments, &entry));
  }
  return staged.Publish(std::move(manifest));
}

/// Returns the mean time of a read, in nanoseconds.
double TimeReads(BaseView& view, const std::vector<std::string>& keys, size_t reads) {
  const SystemClock clock;
  SeededRandom random(1);
  StoredVersion version;
  const uint64_t start_ns = clock.MonotonicNanos();
  for (size_t i = 0; i < reads; ++i) {
    view.Renew(kCleanLsn, kCleanLsn);
    const auto found = view.Get(keys[random.Uniform(keys.size())], &version);
    CHECK(found.value_or(false), "{}", ToString(found.status()));
    view.Release();
  }
  return static_cast<double>(clock.MonotonicNanos() - start_ns) / static_cast<double>(reads);
}

Status Run(const Arguments& arguments) {
  if (arguments.working_set > arguments.groups)
    return InvalidArgument("--working-set must not exceed --groups");
  const TemporaryDirectory root("many-groups");
  RETURN_IF_ERROR(MakeCopy(root / "one", 1, arguments));
  RETURN_IF_ERROR(MakeCopy(root / "many", arguments.groups, arguments));
  std::vector<std::string> keys;
  for (size_t n = 0; n < arguments.working_set; ++n) {
    for (size_t row = 0; row < arguments.rows_per_group; ++row)
      keys.push_back(KeyOf(n * arguments.groups / arguments.working_set, row));
  }
  const NoSnapshots snapshots;
  ASSIGN_OR_RETURN(const auto one_reader, BaseReader::Open(root / "one"));
  ASSIGN_OR_RETURN(const auto many_reader, BaseReader::Open(root / "many"));
  BaseView one(one_reader, snapshots), many(many_reader, snapshots);
  std::vector<double> one_ns, many_ns;
  for (size_t round = 0; round < kRounds; ++round) {
    one_ns.push_back(TimeReads(one, keys, arguments.reads));
    many_ns.push_back(TimeReads(many, keys, arguments.reads));
  }
  std::ranges::sort(one_ns);
  std::ranges::sort(many_ns);
  const double one_median = one_ns[kRounds / 2], many_median = many_ns[kRounds / 2];
  fmt::print(
      R"({{"groups":{},"working_set":{},"one_group_ns":{:.0f},"many_groups_ns":{:.0f},"ratio":{:.3f}}})"
      "\n",
      arguments.groups, arguments.working_set, one_median, many_median, many_median / one_median);
  return OkStatus();
}

}  // namespace
}  // namespace sixfold::storage

int main(int argc, char** argv) {
  CLI::App app("Compares point reads in many protection groups with those in one group");
  sixfold::storage::Arguments arguments;
  const auto option = [&](const char* name, size_t& value, const char* help) {
    app.add_option(name, value, help)->check(CLI::PositiveNumber)->capture_default_str();
  };
  option("--groups", arguments.groups, "Number of protection groups");
  option("--working-set", arguments.working_set, "Number of groups that are read");
  option("--rows", arguments.rows_per_group, "Number of rows in each group");
  option("--reads", arguments.reads, "Number of reads in each round");
  CLI11_PARSE(app, argc, argv);
  sixfold::RaiseOpenFileLimit();
  const sixfold::Status status = sixfold::storage::Run(arguments);
  if (!status.ok()) fmt::print(stderr, "bench_many_groups: {}\n", sixfold::ToString(status));
  return status.ok() ? 0 : 1;
}
