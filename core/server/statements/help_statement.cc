// Executes HELP. The result is one topic with its text, the names of several matching topics, or
// the contents of a category. The mysql client distinguishes these results by their column names.
#include <algorithm>
#include <set>

#include "core/engine/types/names.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statements.h"
#include "core/server/statements/help_topics.h"

namespace sixfold::server {
namespace {

/// Returns true if `text` matches `pattern`, in which '%' and '_' are wildcards as in LIKE.
bool IsLike(std::string_view text, std::string_view pattern) {
  return types::kBinaryCollation.Like(text, pattern, /*escape=*/0);
}

exec::StatementResult ShowCategory(StatementContext& context, std::string_view category) {
  ResultRows rows(context.sink,
                  {{"source_category_name", 64}, {"name", 64}, {"is_it_category", 1}});
  for (const HelpTopic& topic : HelpTopics()) {
    if (topic.category == category) rows.Add({topic.category, topic.name, "N"});
  }
  return rows.Finish();
}

exec::StatementResult ShowContents(StatementContext& context) {
  ResultRows rows(context.sink,
                  {{"source_category_name", 64}, {"name", 64}, {"is_it_category", 1}});
  std::set<std::string_view> categories;
  for (const HelpTopic& topic : HelpTopics()) {
    if (categories.insert(topic.category).second) rows.Add({"Contents", topic.category, "Y"});
  }
  return rows.Finish();
}

}  // namespace

exec::StatementResult Help(StatementContext& context, const sql::HelpStatement& statement) {
  const std::string topic_pattern = UpperName(statement.topic);
  if (topic_pattern == "CONTENTS") return ShowContents(context);
  std::vector<const HelpTopic*> found;
  for (const HelpTopic& topic : HelpTopics()) {
    if (IsLike(topic.name, topic_pattern)) found.push_back(&topic);
  }
  if (found.size() == 1) {
    ResultRows rows(context.sink, {{"name", 64}, {"description", 1000}, {"example", 1000}});
    rows.Add({found[0]->name, found[0]->description, found[0]->example});
    return rows.Finish();
  }
  if (found.empty()) {
    for (const HelpTopic& topic : HelpTopics()) {
      if (IsLike(UpperName(topic.category), topic_pattern))
        return ShowCategory(context, topic.category);
    }
  }
  ResultRows rows(context.sink, {{"name", 64}, {"is_it_category", 1}});
  for (const HelpTopic* topic : found) rows.Add({topic->name, "N"});
  return rows.Finish();
}

}  // namespace sixfold::server
