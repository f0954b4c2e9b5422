// Encodes definitions as the values of catalog rows and decodes them
// (docs/internals/formats/catalog.md).
//
// Each value starts with a version byte. The fields follow in a fixed order, numbers as varints and
// strings with a length prefix. New fields are only ever appended. A decoder leaves missing
// trailing fields at their defaults and ignores unknown trailing fields, so older and newer
// releases with the same version byte can read each other's rows.
//
// Every Decode function returns null if the bytes are malformed or have another version.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/geometry/reference_systems.h"

namespace sixfold::catalog {

inline constexpr uint8_t kDefinitionVersion = 1;

std::string EncodeSchema(const SchemaDef& schema);
std::string EncodeTable(const TableDef& table);
std::string EncodeView(const ViewDef& view);
std::string EncodeEvent(const EventDef& event);
std::string EncodeRoutine(const RoutineDef& routine);
std::string EncodeReferenceSystem(const geometry::ReferenceSystem& system);
std::string EncodeTablespace(const TablespaceDef& tablespace);

std::shared_ptr<SchemaDef> DecodeSchema(std::string_view bytes);
std::shared_ptr<TableDef> DecodeTable(std::string_view bytes);
std::shared_ptr<ViewDef> DecodeView(std::string_view bytes);
std::shared_ptr<EventDef> DecodeEvent(std::string_view bytes);
std::shared_ptr<RoutineDef> DecodeRoutine(std::string_view bytes);
/// Decodes a spatial reference system and parses its WKT definition. Returns null if either step
/// fails.
std::shared_ptr<geometry::ReferenceSystem> DecodeReferenceSystem(std::string_view bytes);
std::shared_ptr<TablespaceDef> DecodeTablespace(std::string_view bytes);

}  // namespace sixfold::catalog
