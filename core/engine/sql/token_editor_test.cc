#include "core/engine/sql/token_editor.h"

#include <gtest/gtest.h>

namespace sixfold::sql {
namespace {

TEST(TokenEditor, KeepsTheTextThatIsNotChanged) {
  constexpr std::string_view kText = "/* a */ DROP /*!50100 TABLE */ IF EXISTS `t` -- b\n";
  TokenEditor tokens(kText);
  EXPECT_EQ(tokens.Result(), kText);
  tokens.Erase(tokens.Find("IF", 0), 2);
  EXPECT_EQ(tokens.Result(), "/* a */ DROP /*!50100 TABLE */ `t` -- b\n");
}

TEST(TokenEditor, ASpanLosesTheMarkersOfVersionComments) {
  constexpr std::string_view kText = "DO 1; /*!50001 CREATE */ /*!50001 VIEW /* c */ v */; DO 2";
  const auto offset = [&](std::string_view part) { return uint32_t(kText.find(part)); };
  const TokenEditor tokens(kText, {offset("CREATE"), offset(" */;")}, /*sql_mode=*/0);
  EXPECT_EQ(tokens.Result(), "CREATE VIEW /* c */ v");
  EXPECT_EQ(tokens.FindAtOffset(offset("VIEW") - 1), 1);
}

TEST(TokenEditor, FindsOnlyKeywordsAtTheGivenDepth) {
  const TokenEditor tokens("GRANT f(`on`, 'on', on) db.on on t");
  EXPECT_EQ(tokens.Find("ON", 0), 12);
  EXPECT_EQ(tokens.FindAnyOf({"TO", "ON"}, 0, /*depth=*/1), 7);
  EXPECT_EQ(tokens.Find("TO", 0), tokens.size());
  EXPECT_FALSE(tokens.HasWords(12, {"ON", "T", "TO"}));
}

TEST(TokenEditor, AChangeDoesNotJoinTokens) {
  TokenEditor tokens("BY'secret'RETAIN(x)'a'");
  tokens.Replace(1, "0xAB");
  tokens.Replace(3, 6, "'b'");
  EXPECT_EQ(tokens.Result(), "BY 0xAB RETAIN'b' 'a'");
}

}  // namespace
}  // namespace sixfold::sql
