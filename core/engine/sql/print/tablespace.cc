// Prints the statements for [UNDO] TABLESPACE and LOGFILE GROUP.
#include "core/engine/sql/print/statement_printer.h"

namespace sixfold::sql {

void Printer::Print(const TablespaceStatement& statement) {
  using A = TablespaceAction;
  const A action = statement.action;
  Text(action == A::kCreate ? "CREATE " : action == A::kDrop ? "DROP " : "ALTER ");
  constexpr std::string_view kObjectKinds[] = {"TABLESPACE ", "UNDO TABLESPACE ", "LOGFILE GROUP "};
  Text(kObjectKinds[static_cast<size_t>(statement.object_kind)]);
  Name(statement.name);
  if (statement.file) {
    Text(action == A::kDropFile ? " DROP " : " ADD ");
    Text(statement.object_kind == TablespaceKind::kLogfileGroup ? "UNDOFILE " : "DATAFILE ");
    Quoted(*statement.file);
  }
  if (action == A::kRename) {
    Text(" RENAME TO ");
    Name(statement.new_name);
  }
  if (action == A::kActivate) Text(" SET ACTIVE");
  if (action == A::kDeactivate) Text(" SET INACTIVE");
  if (action == A::kSetOptions)
    Text(" WAIT");  // ALTER requires at least one option, and WAIT is the default.
  Print(statement.options);
}

void Printer::Print(const TablespaceOptions& options) {
  if (options.autoextend_size) {
    Text(" AUTOEXTEND_SIZE = ");
    Text(std::to_string(*options.autoextend_size));
  }
  if (options.file_block_size) {
    Text(" FILE_BLOCK_SIZE = ");
    Text(std::to_string(*options.file_block_size));
  }
  if (options.encryption) {
    Text(" ENCRYPTION = ");
    Quoted(*options.encryption);
  }
  if (options.engine) {
    Text(" ENGINE = ");
    Word(*options.engine);
  }
  if (options.engine_attribute) {
    Text(" ENGINE_ATTRIBUTE = ");
    Quoted(*options.engine_attribute);
  }
}

}  // namespace sixfold::sql
