// Encodes the Table_map event and the rows events of a table, with full row images.
//
// Hidden columns, such as those of functional indexes, are left out as in MySQL. Generated and
// invisible columns are included.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "core/engine/binlog/event.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::binlog {

/// The values of binlog_row_metadata. kFull adds the names of columns and of ENUM and SET members,
/// the primary key and the visibility of columns.
enum class RowMetadata : uint8_t { kMinimal, kFull };

/// Appends the body of the Table_map event that must precede the rows events of `table`.
void AppendTableMapBody(const catalog::TableDef& table, RowMetadata metadata, std::string* out);

/// Appends the part of a rows event's body that precedes its row images. `flags` are RowsFlags.
void AppendRowsPrefix(const catalog::TableDef& table, EventType type, uint16_t flags,
                      std::string* out);

/// Appends the image of `row`, which has one value for each column of `table`. An update consists
/// of the images of the old and the new row.
void AppendRowImage(const catalog::TableDef& table, std::span<const types::Value> row,
                    std::string* out);

}  // namespace sixfold::binlog
