// CREATE, ALTER and DROP of what names files: [UNDO] TABLESPACE, LOGFILE GROUP.
#pragma once

#include <optional>

#include "core/sql/ast/node.h"

namespace sixfold::sql {

enum class FileHolder : uint8_t { kTablespace, kUndoTablespace, kLogfileGroup };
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

/// Without those that only NDB heeds.
struct TablespaceOptions {
  std::optional<std::string_view> engine;
  std::optional<std::string_view> engine_attribute;
  std::optional<std::string_view> encryption;
  std::optional<uint64_t> autoextend_size;  // bytes
  std::optional<uint64_t> file_block_size;  // bytes
};

struct TablespaceStatement : Statement {
  static constexpr Kind kKind = Kind::kTablespace;
  TablespaceStatement() : Statement(kKind) {}

  FileHolder holder = FileHolder::kTablespace;
  TablespaceAction action = TablespaceAction::kCreate;
  std::string_view name;
  std::optional<std::string_view> file;  // kCreate, kAddFile, kDropFile
  std::string_view new_name;             // kRename
  TablespaceOptions options;
};

}  // namespace sixfold::sql
