// Definitions of system variables (names, types, scopes and limits), and the conversion of their
// values to and from text. The classes GlobalVariables and SessionVariables (session_variables.h)
// hold the current values.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::server {

enum class VariableType : uint8_t {
  kBool,  // ON or OFF, stored as 1 or 0.
  kInt,   // A signed integer.
  kUint,
  kDouble,
  kEnum,   // Stored as an index into VariableDef::values.
  kSet,    // Stored as a bit mask over VariableDef::values.
  kFlags,  // Stored like kSet, but written as "a=on,b=off".
  kString,
};

/// The scopes in which a variable exists.
enum class VariableScopes : uint8_t { kGlobal, kSession, kBoth };

/// The definition of one system variable.
struct VariableDef {
  std::string_view name;
  VariableType type;
  VariableScopes scopes;
  bool read_only;
  /// The default value as SHOW VARIABLES prints it. A default of NULL is written as a string of
  /// length 1 that holds a zero byte (kNullText in variable_family.h), to distinguish it from an
  /// empty string.
  std::string_view default_text;
  int64_t min_value = 0;
  uint64_t max_value = UINT64_MAX;
  std::string_view values = {};  // For kEnum, kSet and kFlags: the names, as in "OFF,ON,AUTO".
  /// The step of an integer variable: values are rounded down to a multiple of it.
  uint32_t block_size = 1;

  bool has_global() const { return scopes != VariableScopes::kSession; }
  bool has_session() const { return scopes != VariableScopes::kGlobal; }
};

/// The value of a system variable. The variable's type determines which member is used.
struct VariableValue {
  /// For all types but kDouble and kString. For kUint, cast it to uint64_t, because values above
  /// INT64_MAX are stored as negative numbers.
  int64_t integer = 0;
  double real = 0;   // For kDouble.
  std::string text;  // For kString.
  bool null = false;

  bool operator==(const VariableValue&) const = default;
};

/// The position of a variable in AllVariables().
using VariableIndex = uint32_t;
inline constexpr VariableIndex kNoVariable = UINT32_MAX;

/// Returns the definitions of all system variables, sorted by name.
std::span<const VariableDef> AllVariables();
/// Returns the index of the variable `name`, or kNoVariable if there is none. The lookup is
/// case-insensitive, but '-' does not match '_'.
VariableIndex FindVariable(std::string_view name);

/// Returns the value as SHOW VARIABLES prints it.
std::string VariableText(const VariableDef& def, const VariableValue& value);
VariableValue VariableDefault(const VariableDef& def);

/// Parses `text` according to the variable's type, without checking numeric limits. Returns false
/// if it is not a value of that type.
bool ParseVariable(const VariableDef& def, std::string_view text, VariableValue* value);
/// Applies a comma-separated list of changes to the kFlags value in `value`, from left to right:
/// - "name=on" and "name=off" set one flag.
/// - "name=default" resets one flag to its default.
/// - "default" alone resets all flags to their defaults.
///
/// The optimizer_switch flags that only MariaDB has are accepted and ignored, so that scripts
/// written for MariaDB can run. Returns false if the list is malformed or names any other unknown
/// flag.
bool ChangeFlags(const VariableDef& def, std::string_view text, VariableValue* value);
/// Converts an integer to a value of the variable. If `is_unsigned` is true, `integer` is read as a
/// uint64_t. For an integer variable, the value is clamped to the limits and rounded down to a
/// multiple of `def.block_size`, and `*clamped` is set if this changed it. Returns false for a
/// string variable, or if the integer is out of range for a boolean, enumeration, set or flags
/// variable.
bool VariableFromInteger(const VariableDef& def, bool is_unsigned, int64_t integer,
                         VariableValue* value, bool* clamped);

}  // namespace sixfold::server
