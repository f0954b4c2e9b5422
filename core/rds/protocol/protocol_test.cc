#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/rds/protocol/aws_error.h"
#include "core/rds/protocol/pagination.h"
#include "core/rds/protocol/query_string.h"
#include "core/rds/protocol/response_text.h"

namespace sixfold::rds {
namespace {

Parameters ParseForm(std::string_view form) {
  return Parameters(BuildParameterTree(DecodeForm(form)));
}

TEST(QueryString, BuildsListsInNumericOrder) {
  std::string form = "Name=a+b%26c&Empty=";
  for (int n = 1; n <= 11; ++n) form += fmt::format("&Tags.Tag.{0}.Values.member.1={0}", n);
  const Parameters parameters = ParseForm(form);
  EXPECT_EQ(parameters.Text("Name"), "a b&c");
  EXPECT_TRUE(parameters.Has("Empty") && parameters.TextList("Empty").empty());
  ASSERT_EQ(parameters.StructureList("Tags").size(), 11u);
  EXPECT_THAT(parameters.StructureList("Tags")[9].TextList("Values"), testing::ElementsAre("10"));
}

TEST(Parameters, RefusesValuesOfTheWrongType) {
  const Parameters parameters = ParseForm("A=1.5&B=nan&C=yes&D.E=1&F=1e300");
  EXPECT_EQ(parameters.Double("A"), 1.5);
  EXPECT_EQ(parameters.Time("A"), 1'500'000);
  EXPECT_THROW(parameters.Integer("A", 0, 9), AwsError);
  EXPECT_THROW(parameters.Double("B"), AwsError);
  EXPECT_THROW(parameters.Bool("C"), AwsError);
  EXPECT_THROW(parameters.Text("D"), AwsError);
  EXPECT_THROW(parameters.Time("F"), AwsError);
  EXPECT_THROW(parameters.RequiredText("G"), AwsError);
}

TEST(Pagination, ContinuesAfterTheLastKeyWhileItemsChange) {
  KeyedItems items;
  for (int n = 10; n < 40; ++n) items[std::to_string(n)] = n;
  const Json first = Paginate(ParseForm("MaxRecords=20"), items, "Items", "Item");
  EXPECT_EQ(first["Items"].front().back(), 29);
  items.erase("10");
  items.erase("29");
  const Json second =
      Paginate(ParseForm("Marker=" + first["Marker"].get<std::string>()), items, "Items", "Item");
  EXPECT_EQ(second["Items"].front().front(), 30);
  EXPECT_FALSE(second.contains("Marker"));
  EXPECT_THROW(Paginate(ParseForm("Marker=x"), items, "Items", "Item"), AwsError);
  EXPECT_THROW(Paginate(ParseForm("MaxRecords=19"), items, "Items", "Item"), AwsError);
}

TEST(ResponseText, PreservesWhiteSpaceAndTheTextAfterANullByte) {
  const Json result{{"A", " \r\n\t\"']]>"}, {"B", std::string("x\0y\uFFFF", 6)}, {"C", ""}};
  EXPECT_EQ(EncodeXml("R", "ns", result),
            "<R xmlns=\"ns\"><A> &#13;\n\t\"']]&gt;</A><B>x\uFFFDy\uFFFD</B><C></C></R>\n");
}

TEST(ResponseText, EncodesOneResultAsXmlAndAsJson) {
  const Json result{{"Text", "<a&\x01\xff"},
                    {"Absent", nullptr},
                    {"Time", Timestamp(1'500'000)},
                    {"Items", List("Item", Json::array({true, 2}))},
                    {"None", List("Item", {})}};
  EXPECT_EQ(EncodeXml("R", "ns", result),
            "<R xmlns=\"ns\"><Text>&lt;a&amp;\uFFFD\uFFFD</Text><Time>1970-01-01T00:00:01.500000Z"
            "</Time><Items><Item>true</Item><Item>2</Item></Items><None></None></R>\n");
  EXPECT_EQ(EncodeJson(result),
            "{\"Text\":\"<a&\\u0001\uFFFD\",\"Time\":1.5,\"Items\":[true,2],\"None\":[]}");
}

}  // namespace
}  // namespace sixfold::rds
