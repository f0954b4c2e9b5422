// What the items of an ALTER TABLE ask for. They work on a draft; nothing is written here.
#pragma once

#include <span>

#include "core/exec/ddl/partition/alter_partitions.h"

namespace sixfold::exec {

struct Alteration {
  catalog::TablePtr table;
  /// What it is to become, under its old name. New columns and indexes have no ids yet.
  catalog::TableDef next;
  DdlName new_name;
  bool force = false;
  bool sets_counter = false;  // AUTO_INCREMENT = n, which may also lower it
  PartitionChange partitions;
  sql::DdlAlgorithm algorithm = sql::DdlAlgorithm::kNotWritten;
  sql::DdlLock lock = sql::DdlLock::kNotWritten;
};

using AlterItems = std::span<const sql::AlterItem* const>;

/// In MySQL's order: drops and options before everything else, wherever the items stand; then what
/// happens to the columns that are there, under the names they had; then new columns, keys and the
/// rest.
Alteration ApplyAlterItems(SessionContext& session, const catalog::TablePtr& table,
                           AlterItems items);

}  // namespace sixfold::exec
