// Defines the sql_mode flags, with MySQL's bit values, and converts them to and from their names.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sixfold::types {

inline constexpr uint64_t kSqlModeRealAsFloat = 1;
inline constexpr uint64_t kSqlModePipesAsConcat = 1 << 1;
inline constexpr uint64_t kSqlModeAnsiQuotes = 1 << 2;
inline constexpr uint64_t kSqlModeIgnoreSpace = 1 << 3;
inline constexpr uint64_t kSqlModeOnlyFullGroupBy = 1 << 5;
inline constexpr uint64_t kSqlModeNoUnsignedSubtraction = 1 << 6;
inline constexpr uint64_t kSqlModeNoDirInCreate = 1 << 7;
inline constexpr uint64_t kSqlModeAnsi = 1 << 18;
inline constexpr uint64_t kSqlModeNoAutoValueOnZero = 1 << 19;
inline constexpr uint64_t kSqlModeNoBackslashEscapes = 1 << 20;
inline constexpr uint64_t kSqlModeStrictTransTables = 1 << 21;
inline constexpr uint64_t kSqlModeStrictAllTables = 1 << 22;
inline constexpr uint64_t kSqlModeNoZeroInDate = 1 << 23;
inline constexpr uint64_t kSqlModeNoZeroDate = 1 << 24;
inline constexpr uint64_t kSqlModeAllowInvalidDates = 1 << 25;
inline constexpr uint64_t kSqlModeErrorForDivisionByZero = 1 << 26;
inline constexpr uint64_t kSqlModeTraditional = 1 << 27;
inline constexpr uint64_t kSqlModeHighNotPrecedence = 1 << 29;
inline constexpr uint64_t kSqlModeNoEngineSubstitution = 1 << 30;
inline constexpr uint64_t kSqlModePadCharToFullLength = uint64_t{1} << 31;
inline constexpr uint64_t kSqlModeTimeTruncateFractional = uint64_t{1} << 32;

/// The flags that enable strict mode. Either one does, because all tables are transactional.
inline constexpr uint64_t kSqlModeStrict = kSqlModeStrictTransTables | kSqlModeStrictAllTables;
inline constexpr uint64_t kSqlModeDefault =
    kSqlModeOnlyFullGroupBy | kSqlModeStrictTransTables | kSqlModeNoZeroInDate |
    kSqlModeNoZeroDate | kSqlModeErrorForDivisionByZero | kSqlModeNoEngineSubstitution;

/// Parses a comma-separated list of mode names and expands the combination modes ANSI and
/// TRADITIONAL. If a name is unknown, returns nullopt and stores the name in `*bad`, unless `bad`
/// is null. NO_AUTO_CREATE_USER is ignored: MySQL 8.0 removed it, but old dumps and drivers set it.
std::optional<uint64_t> ParseSqlMode(std::string_view text, std::string* bad);
/// Returns true if the list contains the obsolete mode NO_AUTO_CREATE_USER.
bool ContainsObsoleteSqlMode(std::string_view text);
/// Returns `bits` with the combination modes expanded, or nullopt if an unknown bit is set.
std::optional<uint64_t> SqlModeFromNumber(uint64_t bits);
/// Returns the names of the flags in `mode` as a comma-separated list.
std::string PrintSqlMode(uint64_t mode);

}  // namespace sixfold::types
