#include "core/engine/catalog/storage_engines.h"

#include <algorithm>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/names.h"

namespace sixfold::catalog {
namespace {

constexpr std::string_view kStoredInVolume =
    "Accepted for compatibility; tables are stored like InnoDB tables";

constexpr StorageEngine kEngines[] = {
    {"InnoDB", "InnoDB", "",
     "Supports transactions, row-level locking, and foreign keys (six-copy volume)"},
    {"MyISAM", "MyISAM", "", kStoredInVolume},
    {"MEMORY", "MEMORY", "HEAP", kStoredInVolume},
    {"MRG_MYISAM", "MRG_MyISAM", "MERGE", "Collection of identical tables"},
    {"CSV", "CSV", "", kStoredInVolume},
    {"ARCHIVE", "ARCHIVE", "", kStoredInVolume},
    {"BLACKHOLE", "BLACKHOLE", "", "Discards the rows that are written to it"},
    {"FEDERATED", "FEDERATED", "", ""},
    {"ndbcluster", "ndbcluster", "NDB", ""},
    {"Aria", "Aria", "", ""}};

}  // namespace

std::span<const StorageEngine> StorageEngines() { return kEngines; }

const StorageEngine* FindStorageEngine(std::string_view name) {
  const auto found = std::find_if(std::begin(kEngines), std::end(kEngines), [&](const auto& e) {
    return EqualNames(e.name, name) || (!e.synonym.empty() && EqualNames(e.synonym, name));
  });
  return found == std::end(kEngines) ? nullptr : found;
}

}  // namespace sixfold::catalog
