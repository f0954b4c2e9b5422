// Syntax tree nodes for CREATE, ALTER and DROP of [UNDO] TABLESPACE and LOGFILE GROUP.
#pragma once

#include <optional>

#include "core/engine/sql/ast/node.h"

namespace sixfold::sql {

/// The kind of object that a TablespaceStatement operates on.
enum class TablespaceKind : uint8_t { kTablespace, kUndoTablespace, kLogfileGroup };
enum class TablespaceAction : uint8_t {
  kCreate,
  kDrop,
  kSetOptions,
  kAddFile,
  kDropFile,
  kRename,
  kActivate,
  kDeactivate,
};

/// The options of a tablespace statement. Options that only NDB uses are parsed but not stored.
struct TablespaceOptions {
  std::optional<std::string_view> engine;
  std::optional<std::string_view> engine_attribute;
  std::optional<std::string_view> encryption;
  std::optional<uint64_t> autoextend_size;  // In bytes.
  std::optional<uint64_t> file_block_size;  // In bytes.
};

struct TablespaceStatement : Statement {
  static constexpr Kind kKind = Kind::kTablespace;
  TablespaceStatement() : Statement(kKind) {}

  TablespaceKind object_kind = TablespaceKind::kTablespace;
  TablespaceAction action = TablespaceAction::kCreate;
  std::string_view name;
  std::optional<std::string_view> file;  // The file name for kCreate, kAddFile and kDropFile.
  std::string_view new_name;             // The new name for kRename.
  TablespaceOptions options;
};

}  // namespace sixfold::sql
