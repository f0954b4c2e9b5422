// Fuzzes the metadata files of a base store: the manifest and its parts. The input is
// the contents of one file without its checksum.
#include "core/base/check.h"
#include "storage/copy/format/small_file.h"
#include "storage/copy/group/group_map.h"
#include "storage/copy/manifest/manifest.h"
#include "storage/copy/split/group_changes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace sixfold::storage;
  std::string bytes(reinterpret_cast<const char*>(data), size);
  EndSmallFile(&bytes);
  if (const auto map = GroupMap::Decode(bytes); map.ok())
    CHECK_LT(map->IndexOf(bytes), map->size());
  if (const auto manifest = Manifest::Decode(bytes); manifest.ok())
    CHECK(!manifest->DirectoryOf("base", manifest->map.size() - 1).empty());
  if (const auto changes = DecodeGroupChanges(bytes); changes.ok()) {
    GroupMap map = GroupMap::FromSplitKeys({"m"});
    for (const GroupChange& change : *changes) {
      if (map.Allows(change)) map = map.After(change);
    }
  }
  return 0;
}
