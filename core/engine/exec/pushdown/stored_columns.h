// Describes where the columns of a pushed-down scan are stored. The request carries this instead of
// naming a table, because a storage node need not hold the catalog.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/physical/table_access.h"
#include "core/engine/types/key_codec.h"

namespace sixfold::exec::pushdown {

/// The entries that the key range of a scan contains.
enum class EntryKind : uint8_t {
  kRows,      // Rows of the clustered index.
  kCovering,  // Entries of a secondary index whose keys contain all columns.
  kPointers,  // Entries of a secondary index whose rows must be looked up.
};

/// A part of the keys of a covering index.
struct StoredKeyPart {
  types::DataType type;
  types::KeyPartFormat format;
  std::optional<uint32_t> slot;  // The slot that receives its value, unless it is skipped.
};

struct StoredColumns {
  EntryKind entries = EntryKind::kRows;
  /// Reads all columns, in order, of a table that has only the columns of the scan.
  TableAccess access;
  std::vector<StoredKeyPart> key_parts;  // Only for EntryKind::kCovering.
};

/// Appends the description of the columns that `access` reads. Throws Refusal if it has none.
void PutStoredColumns(std::string* out, const TableAccess& access);
/// Reads a description for the table or partition `store`. Throws Refusal if it is malformed.
StoredColumns TakeStoredColumns(ByteReader& in, TableId store);

}  // namespace sixfold::exec::pushdown
