// Handlers: the tables a session opened by HANDLER … OPEN, and where it stands in each.
//
// Every READ goes on from the last one by key, in a transaction of its own statement: nothing is
// kept open between two of them but the table's definition: who wants to change that waits until
// the session closes the handler, or uses other tables. Then it gives way, and the next READ opens
// the table anew, at no position. What the session itself changes is closed for good, as in MySQL.
// One thread: the session's.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/catalog/definitions.h"
#include "core/exec/plan_names.h"
#include "core/exec/result_sink.h"

namespace sixfold::sql {
struct HandlerStatement;
}
namespace sixfold::txn {
class DefinitionHold;
}

namespace sixfold::exec {

/// Where the next READ … NEXT or PREV goes on.
struct HandlerPosition {
  enum class Side : uint8_t { kNowhere, kAtKey, kBehindAll, kBeforeAll };

  Side side = Side::kNowhere;
  uint32_t index = 0;  // ordinal
  std::string entry;   // the bytes of the index entry read last, or of the key not found
  std::vector<types::Value> values;  // of the entry's own key parts; in `arena`
  std::shared_ptr<Arena> arena;
};

struct OpenHandler {
  catalog::TablePtr table;
  std::vector<uint32_t> columns;  // ordinals of those shown
  std::vector<ResultColumn> shown;
  std::set<std::string, std::less<>> readable;  // names of those, and of the invisible ones
  HandlerPosition position;
  std::unique_ptr<txn::DefinitionHold> hold;
  bool gave_way = false;  // to another session since the last READ
};

class Handlers {
 public:
  Handlers();
  ~Handlers();
  /// Between BeginStatement and EndStatement. Throws 1066, 1109, 1146, 1176, …
  StatementResult Run(SessionContext& session, const sql::HandlerStatement& tree,
                      std::string_view text, ResultSink& sink);
  /// FLUSH TABLES: what is open on the table, or on any where none is named, begins anew.
  void LosePositions(std::string_view schema, std::string_view table);
  /// Before other statements of the session: lets go of the tables that others wait for, or of all
  /// where the statement may need one for itself.
  void GiveWay(bool all);
  bool empty() const { return open_.empty(); }

 private:
  void Open(SessionContext& session, const sql::HandlerStatement& tree);
  std::map<std::string, OpenHandler>::iterator Find(SessionContext& session,
                                                    const sql::HandlerStatement& tree);

  std::map<std::string, OpenHandler> open_;  // by alias, lower case
};

}  // namespace sixfold::exec
