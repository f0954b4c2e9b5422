// Maps the rows of a partitioned table to its partitions.
//
// Each partition or subpartition keeps its rows in a store (see PartitionStore). A store has its
// own table ID, which prefixes its index keys as for any table. Rows are therefore ordered within a
// store, and dropping a store removes one key prefix. Unique indexes contain all partitioning
// columns, so a uniqueness check never has to read another store.
//
// The partition key of a row encodes the values by which the table is partitioned. It is compared
// bytewise with the bounds and listed values of the partitions (PartitionValue::key). Both have
// this format:
//
//   by expression  Empty for NULL, otherwise 8 bytes big-endian, with the sign bit inverted
//                  for signed types.
//   by columns     Each value as core/engine/types/key_codec.h encodes it for a nullable column.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::catalog {

/// Returns the ordinal of the store that a row belongs to, or -1 if no partition accepts it. Reads
/// only the partitioning columns of `row`.
int StoreOf(const TableDef& table, std::span<const types::Value> row);

/// Returns the partition key for `values`, which are in the order of the function's columns.
std::string PartitionKey(const TableDef& table, const PartitionFunction& function,
                         std::span<const types::Value> values);
/// Returns the first RANGE partition whose upper bound is above `key`, or the number of partitions
/// if there is none.
uint32_t RangePartitionOf(const Partitioning& partitioning, std::string_view key);

/// Rebuilds TableDef::stores. Call it after the last change to a definition.
void MakeStores(TableDef* table);
/// Returns true if the column ordinals and the store and bound counts of the partitioning are
/// valid. It is used to validate definitions read from disk.
bool IsConsistentPartitioning(const TableDef& table);

}  // namespace sixfold::catalog
