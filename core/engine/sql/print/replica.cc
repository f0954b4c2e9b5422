// Prints the statements that control replication from an external source.
#include "core/engine/sql/ast/replica.h"

#include "core/engine/sql/print/statement_printer.h"

namespace sixfold::sql {

void Printer::PrintReplicaItems(const ReplicaOption& option) {
  Text("(");
  for (size_t i = 0; i < option.items.size(); ++i) {
    const std::string_view item = option.items[i];
    if (i != 0) Text(",");
    if (option.name == "IGNORE_SERVER_IDS") {
      Text(item);
    } else if (option.name == "REPLICATE_REWRITE_DB") {
      if (i % 2 == 0) Text("(");
      Name(item);
      if (i % 2 == 1) Text(")");
    } else if (option.name.starts_with("REPLICATE_WILD_")) {
      Quoted(item);
    } else if (option.name.ends_with("_TABLE")) {
      Name(TableName{item.substr(0, item.find('.')), item.substr(item.find('.') + 1)});
    } else {
      Name(item);
    }
  }
  Text(")");
}

void Printer::PrintReplica(const ReplicaStatement& statement) {
  constexpr std::string_view kActions[] = {"change replication source to ",
                                           "change replication filter ",
                                           "start replica",
                                           "stop replica",
                                           "reset replica",
                                           "reset master"};
  Text(kActions[static_cast<size_t>(statement.action)]);
  if (statement.all) Text(" all");
  if (!statement.sql_thread) Text(" io_thread");
  if (!statement.io_thread) Text(" sql_thread");
  if (statement.action == ReplicaStatement::Action::kStart && !statement.options.empty())
    Text(" until ");
  Separated(statement.options, ",", [&](const ReplicaOption& option) {
    Text(option.name);
    Text(" = ");
    if (option.value == nullptr) return PrintReplicaItems(option);
    Print(*option.value);
  });
  if (statement.channel.empty()) return;
  Text(" for channel ");
  Quoted(statement.channel);
}

}  // namespace sixfold::sql
