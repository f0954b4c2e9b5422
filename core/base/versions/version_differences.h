// The table of all differences between the engine versions. Other code asks this table by the name
// of a statement, variable or privilege, and never compares versions itself. An item that is not
// in the table behaves alike in all versions.
//
// Sources: MySQL 8.4 Reference Manual, "What Is New in MySQL 8.4 since MySQL 8.0"; Amazon Aurora
// User Guide, "Aurora MySQL version 8.4 compatible with MySQL 8.4".
#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>

#include "core/base/versions/engine_version.h"

namespace sixfold {

enum class DifferenceKind : uint8_t {
  kValue,         // A text that clients see or a default, other than that of a variable.
  kSyntax,        // A statement or a clause. `related` is the replacement of a removed one.
  kReservedWord,  // A word that exists in the versions that reserve it.
  /// A dynamic privilege. For a new one, `related` is the privilege whose holders receive it in an
  /// upgrade. For a removed one, it is the closest replacement.
  kPrivilege,
  kVariable,  // A system variable. `related` is the replacement of a removed one, if there is one.
  kStatusVariable,
  kDefault,  // The default of a system variable, as SHOW VARIABLES prints it.
};

struct VersionDifference {
  DifferenceKind kind;
  std::string_view name;
  /// The value in each version. It is null in a version that lacks the item.
  std::array<const char*, std::size(kEngineVersions)> values;
  std::string_view related = {};

  const char* ValueIn(EngineVersion version) const { return values[static_cast<size_t>(version)]; }
  bool ExistsIn(EngineVersion version) const { return ValueIn(version) != nullptr; }
};

/// Returns the rows of one kind.
std::span<const VersionDifference> VersionDifferences(DifferenceKind kind);
/// Returns the row with this kind and name, in any letter case, or null if there is none.
const VersionDifference* FindDifference(DifferenceKind kind, std::string_view name);

/// Returns false if the table says that `version` lacks the item.
bool ExistsIn(EngineVersion version, DifferenceKind kind, std::string_view name);
/// Returns true if `version` reserves a word that another version does not reserve.
bool IsReservedOnlyIn(EngineVersion version, std::string_view word);
/// Returns the value of a row of the kind kValue, which must exist.
std::string_view ValueIn(EngineVersion version, std::string_view name);

/// Returns the release of MySQL as version comments write it, such as 80407.
uint32_t MysqlVersionNumber(EngineVersion version);
/// Returns the version that clients see, such as "8.4.7-sixfold-0.1.0".
std::string ServerVersionText(EngineVersion version);
/// Returns a sentence that names the replacement, if any, of a variable that `version` lacks.
std::string DescribeMissingVariable(EngineVersion version, std::string_view name);

}  // namespace sixfold
