#include "storage/copy/split/split_keys.h"

#include "storage/lmdb/lmdb_tree.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {

StatusOr<std::vector<std::string>> FindSplitKeys(const BaseGroup& group, size_t parts) {
  // The ranges between sampled keys differ in size by up to a factor of two.
  constexpr size_t kKeysPerPart = 64;
  ASSIGN_OR_RETURN(const auto read, group.BeginRead());
  ASSIGN_OR_RETURN(const auto keys,
                   SampleKeys(read->env(), read->get(), "rows", kKeysPerPart * parts));
  std::vector<std::string> cuts;
  for (size_t part = 1; part < parts; ++part) {
    const size_t before = part * (keys.size() + 1) / parts;
    if (before == 0) continue;
    // The first 490 bytes of a bucket's key sort immediately before all keys in the bucket.
    std::string cut = keys[before - 1].substr(0, kMaxPlainKeyBytes);
    if (cuts.empty() || cut > cuts.back()) cuts.push_back(std::move(cut));
  }
  return cuts;
}

}  // namespace sixfold::storage
