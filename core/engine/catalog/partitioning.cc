#include "core/engine/catalog/partitioning.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/engine/types/key_codec.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::catalog {
namespace {

using types::Value;

void AppendFunctionValue(const Value& value, const types::DataType& type, std::string* out) {
  if (value.is_null()) return;
  const bool is_unsigned = type.is_unsigned || type.id == types::TypeId::kBit;
  PutBigEndian64(out, value.uint_value() ^ (is_unsigned ? 0 : uint64_t{1} << 63));
}

/// MySQL's hash function for KEY partitioning, accumulated over all key columns. Using the same
/// function places rows in the same partitions as MySQL does.
struct KeyHash {
  uint64_t first = 1, second = 4;

  void AddNull() { first ^= (first << 1) | 1; }
  void Add(std::string_view bytes) {
    for (const char c : bytes) {
      const auto byte = static_cast<uint8_t>(c);
      first ^= ((first & 63) + second) * byte + (first << 8);
      second += 3;
    }
  }
  /// Hashes the two-byte weights of a Unicode 9.0 collation, for which MySQL uses FNV-1a.
  void AddWeights(std::string_view weights) {
    first ^= 14695981039346656037ull;
    for (size_t i = 0; i + 1 < weights.size(); i += 2) {
      first ^= static_cast<uint64_t>(static_cast<uint8_t>(weights[i])) << 8 |
               static_cast<uint8_t>(weights[i + 1]);
      first *= 1099511628211ull;
    }
  }
};

void HashText(std::string_view text, const types::Collation& collation, KeyHash* hash) {
  const bool unicode_9 = std::string_view(collation.name).contains("_0900_");
  while (!unicode_9 && !collation.IsBinary() && text.ends_with(' ')) text.remove_suffix(1);
  std::string weights;
  collation.AppendWeights(text, &weights);
  unicode_9 ? hash->AddWeights(weights) : hash->Add(weights);
}

/// Adds a column to the hash. Integers are hashed in MySQL's row format, strings by their collation
/// weights, and other types by the bytes of their key part.
void HashColumn(const Value& value, const types::DataType& type, KeyHash* hash) {
  if (value.is_null()) return hash->AddNull();
  const bool is_enum_member = value.enum_index() != 0 && type.id != types::TypeId::kSet;
  if (value.is_string() && !is_enum_member && type.collation != nullptr)
    return HashText(value.bytes(), *type.collation, hash);
  std::string bytes;
  if (type.id >= types::TypeId::kTinyInt && type.id <= types::TypeId::kBigInt) {
    static constexpr size_t kBytes[] = {1, 2, 3, 4, 8};
    const size_t width =
        kBytes[static_cast<size_t>(type.id) - static_cast<size_t>(types::TypeId::kTinyInt)];
    uint64_t bits = value.uint_value();
    for (size_t i = 0; i < width; ++i, bits >>= 8) bytes += static_cast<char>(bits);
  } else {
    types::DataType plain = type;
    plain.nullable = false;
    types::AppendKeyPart(value, plain, {}, &bytes);
  }
  hash->Add(bytes);
}

uint32_t LinearHashPartition(uint64_t hash, uint32_t count) {
  uint64_t mask = 1;
  while (mask < count) mask <<= 1;
  const uint64_t part = hash & (mask - 1);
  return static_cast<uint32_t>(part < count ? part : hash & (mask / 2 - 1));
}

/// Returns which of `count` HASH or KEY partitions the row belongs to.
uint32_t HashPartitionOf(const TableDef& table, const PartitionFunction& function,
                         std::span<const Value> row, uint32_t count) {
  if (function.method == PartitionMethod::kHash) {
    const Value& value = row[function.columns[0]];
    const int64_t number = value.is_null() ? 0 : value.int_value();
    if (function.linear) return LinearHashPartition(static_cast<uint64_t>(number), count);
    const int64_t part = number % static_cast<int64_t>(count);
    return static_cast<uint32_t>(part < 0 ? -part : part);
  }
  KeyHash hash;
  for (const uint32_t column : function.columns) {
    HashColumn(row[column], table.columns[column].type, &hash);
  }
  const auto number = static_cast<uint32_t>(hash.first);
  return function.linear ? LinearHashPartition(number, count) : number % count;
}

std::string RowKey(const TableDef& table, const PartitionFunction& function,
                   std::span<const Value> row) {
  std::vector<Value> values;
  for (const uint32_t column : function.columns) values.push_back(row[column]);
  return PartitionKey(table, function, values);
}

int ListPartitionOf(const Partitioning& partitioning, std::string_view key) {
  for (size_t p = 0; p < partitioning.partitions.size(); ++p) {
    for (const PartitionValue& value : partitioning.partitions[p].values) {
      if (value.key == key) return static_cast<int>(p);
    }
  }
  return -1;
}

bool FunctionIsConsistent(const TableDef& table, const PartitionFunction& function) {
  if (function.columns.empty()) return false;
  return std::all_of(function.columns.begin(), function.columns.end(),
                     [&](uint32_t column) { return column < table.columns.size(); });
}

}  // namespace

std::string PartitionKey(const TableDef& table, const PartitionFunction& function,
                         std::span<const Value> values) {
  std::string key;
  if (!function.by_columns) {
    AppendFunctionValue(values[0], table.columns[function.columns[0]].type, &key);
    return key;
  }
  for (size_t i = 0; i < values.size(); ++i) {
    types::DataType type = table.columns[function.columns[i]].type;
    type.nullable = true;
    types::AppendKeyPart(values[i], type, {}, &key);
  }
  return key;
}

uint32_t RangePartitionOf(const Partitioning& partitioning, std::string_view key) {
  const auto above = std::partition_point(
      partitioning.partitions.begin(), partitioning.partitions.end(), [key](const auto& partition) {
        const PartitionValue& bound = partition.values[0];
        return bound.open ? key.substr(0, bound.key.size()) > bound.key : key >= bound.key;
      });
  return static_cast<uint32_t>(above - partitioning.partitions.begin());
}

int StoreOf(const TableDef& table, std::span<const Value> row) {
  const Partitioning& partitioning = table.partitioning;
  DCHECK(partitioning.active());
  const auto count = static_cast<uint32_t>(partitioning.partitions.size());
  uint32_t partition = 0;
  if (partitioning.by.method == PartitionMethod::kRange) {
    partition = RangePartitionOf(partitioning, RowKey(table, partitioning.by, row));
    if (partition == count) return -1;
  } else if (partitioning.by.method == PartitionMethod::kList) {
    const int found = ListPartitionOf(partitioning, RowKey(table, partitioning.by, row));
    if (found < 0) return -1;
    partition = static_cast<uint32_t>(found);
  } else {
    partition = HashPartitionOf(table, partitioning.by, row, count);
  }
  const uint32_t each = partitioning.stores_per_partition();
  const uint32_t part = partitioning.sub_by.method == PartitionMethod::kNone
                            ? 0
                            : HashPartitionOf(table, partitioning.sub_by, row, each);
  return static_cast<int>(partition * each + part);
}

void MakeStores(TableDef* table) {
  table->stores.clear();
  if (!table->partitioning.active()) return;
  TableDef common = *table;
  common.partitioning = {};
  common.partitioned_table_id = table->id;
  for (uint32_t i = 0; i < table->partitioning.store_count(); ++i) {
    common.id = table->partitioning.store(i).id;
    table->stores.push_back(std::make_shared<const TableDef>(common));
  }
}

bool IsConsistentPartitioning(const TableDef& table) {
  const Partitioning& partitioning = table.partitioning;
  if (!partitioning.active()) return true;
  if (!FunctionIsConsistent(table, partitioning.by)) return false;
  if (partitioning.sub_by.method != PartitionMethod::kNone &&
      !FunctionIsConsistent(table, partitioning.sub_by)) {
    return false;
  }
  const size_t each = partitioning.partitions[0].stores.size();
  return each > 0 && std::all_of(partitioning.partitions.begin(), partitioning.partitions.end(),
                                 [&](const PartitionDef& partition) {
                                   return partition.stores.size() == each &&
                                          (partitioning.by.method != PartitionMethod::kRange ||
                                           partition.values.size() == 1);
                                 });
}

}  // namespace sixfold::catalog
