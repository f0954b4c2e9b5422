// Defines how a DatabaseConnection delivers a result set.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::rds {

/// AWS's limit on the size of one row.
inline constexpr size_t kMaxRowBytes = 64 << 10;

/// Holds a column definition of the MySQL protocol.
struct ResultColumn {
  std::string label;
  std::string name;   // The name in the table; empty for an expression.
  std::string table;  // Empty for an expression.
  unsigned type = 0;  // An enum_field_types.
  unsigned flags = 0;
  uint64_t length = 0;  // In bytes.
  unsigned decimals = 0;
  bool binary = false;  // True if the character set is "binary".
};

/// Holds the values of a row as the text protocol formats them. An empty element stands for NULL.
using ResultRow = std::span<const std::optional<std::string_view>>;

class ResultSink {
 public:
  virtual ~ResultSink() = default;
  virtual void Begin(std::vector<ResultColumn> columns) = 0;
  /// A value of more than kMaxRowBytes may have been truncated, but still exceeds that size.
  virtual void Add(ResultRow row) = 0;
};

class DiscardingSink final : public ResultSink {
 public:
  void Begin(std::vector<ResultColumn> columns) override {}
  void Add(ResultRow row) override {}
};

}  // namespace sixfold::rds
