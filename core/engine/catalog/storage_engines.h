// Lists the storage engine names that statements may use. Every table is stored in the same way,
// whichever engine it names. The names are accepted so that existing statements and dumps run
// unchanged.
#pragma once

#include <span>
#include <string_view>

namespace sixfold::catalog {

struct StorageEngine {
  std::string_view name;      // The name in system variables and information_schema.ENGINES.
  std::string_view in_table;  // The name in SHOW CREATE TABLE.
  std::string_view synonym;   // Empty if there is none.
  std::string_view comment;   // Empty if the engine is accepted but not listed.
};

std::span<const StorageEngine> StorageEngines();

/// Returns the engine with the given name or synonym, ignoring case, or null if there is none.
const StorageEngine* FindStorageEngine(std::string_view name);

}  // namespace sixfold::catalog
