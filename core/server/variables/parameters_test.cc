#include "core/server/variables/parameters.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/server/variables/parameter_value.h"

namespace sixfold::server {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

std::string Parsed(std::string_view name, std::string_view text) {
  const auto parameter = ParseParameter(name, text);
  if (!parameter.ok()) return std::string(MessageOf(parameter.status()));
  return VariableText(AllVariables()[parameter->index], parameter->value);
}

TEST(ParameterValue, AcceptsMyCnfAndYamlSyntax) {
  EXPECT_EQ(Parsed("long_query_time", "0.5"), "0.500000");
  EXPECT_EQ(Parsed("max_allowed_packet", "64M"), "67108864");
  EXPECT_EQ(Parsed("max_allowed_packet", "1025"), "1024");
  EXPECT_EQ(Parsed("slow_query_log", "true"), "ON");
  EXPECT_EQ(Parsed("slow_query_log", "0"), "OFF");
  EXPECT_EQ(Parsed("event_scheduler", "false"), "OFF");
  EXPECT_EQ(Parsed("completion_type", "1"), "CHAIN");
  EXPECT_EQ(Parsed("optimizer_trace_offset", "-5"), "-5");
  EXPECT_EQ(Parsed("sql_mode", "ansi_quotes,STRICT_ALL_TABLES"), "ANSI_QUOTES,STRICT_ALL_TABLES");
  EXPECT_EQ(Parsed("time_zone", "+2:00"), "+02:00");
  EXPECT_EQ(Parsed("optimizer_trace", "one_line=on"), "enabled=off,one_line=on");
  EXPECT_EQ(Parsed("init_connect", ""), "");
}

TEST(ParameterValue, ErrorListsAllowedValues) {
  EXPECT_EQ(Parsed("long_query_time", "soon"),
            "parameter long_query_time: expected a number from 0 to 31536000, found \"soon\"");
  EXPECT_THAT(Parsed("long_query_time", "nan"), HasSubstr("expected a number"));
  EXPECT_THAT(Parsed("wait_timeout", "0"), HasSubstr("a whole number from 1 to 31536000"));
  EXPECT_THAT(Parsed("wait_timeout", "99999999999999999999"), HasSubstr("found \"9999"));
  EXPECT_THAT(Parsed("wait_timeout", "99999999999T"), HasSubstr("a whole number"));
  EXPECT_THAT(Parsed("wait_timeout", ""), HasSubstr("a whole number"));
  EXPECT_THAT(Parsed("slow_query_log", "perhaps"), HasSubstr("expected ON or OFF"));
  EXPECT_THAT(Parsed("event_scheduler", "7"), HasSubstr("expected one of OFF, ON, DISABLED"));
  EXPECT_THAT(Parsed("sql_mode", "STRICT"), HasSubstr("ANSI_QUOTES, IGNORE_SPACE, ONLY_FULL"));
  EXPECT_THAT(Parsed("time_zone", "Mars/Olympus"), HasSubstr("Mars/Olympus"));
  EXPECT_THAT(Parsed("collation_server", "klingon_ci"), HasSubstr("klingon_ci"));
}

TEST(ParameterValue, ErrorExplainsWhyVariableCannotBeSet) {
  EXPECT_THAT(Parsed("long_qurey_time", "1"), HasSubstr("no system variable of that name"));
  EXPECT_THAT(Parsed("server_id", "7"),
              HasSubstr("cannot be set: instances are identified by their instance ID"));
  EXPECT_THAT(Parsed("read_only", "ON"), HasSubstr("the cluster chooses the writer"));
  EXPECT_THAT(Parsed("datadir", "/x"), HasSubstr("data_dir and log_dir"));
  EXPECT_THAT(Parsed("version", "9"), HasSubstr("it is determined by the build or the host"));
  EXPECT_THAT(Parsed("insert_id", "9"), HasSubstr("it is a session variable"));
  EXPECT_THAT(Parsed("tx_isolation", "SERIALIZABLE"),
              HasSubstr("use transaction_isolation instead"));
}

class ParametersTest : public testing::Test {
 protected:
  std::string EffectiveValue(std::string_view name) {
    const VariableIndex index = FindVariable(name);
    return VariableText(AllVariables()[index], globals_.Get(index));
  }
  std::string Source(std::string_view name) {
    for (const Parameters::Row& row : parameters_.Rows())
      if (row.name == name) return fmt::format("{}{}", row.source, row.pending ? ", pending" : "");
    return "no parameter";
  }

  GlobalVariables globals_;
  std::map<std::string, std::string, std::less<>> persisted_;
  Parameters parameters_{globals_, [this](std::string_view name) {
                           const auto found = persisted_.find(name);
                           return found == persisted_.end() ? std::nullopt
                                                            : std::optional(found->second);
                         }};
};

TEST_F(ParametersTest, InstanceOverridesClusterAndDefault) {
  globals_.SetText("max_connections", "2000");
  ASSERT_TRUE(
      parameters_
          .Initialize({{{"long_query_time", "3"}, {"wait_timeout", "60"}, {"back_log", "70"}},
                       {{"long_query_time", "4"}}})
          .ok());
  EXPECT_EQ(EffectiveValue("long_query_time"), "4.000000");
  EXPECT_EQ(EffectiveValue("wait_timeout"), "60");
  EXPECT_EQ(EffectiveValue("back_log"), "70");
  EXPECT_EQ(Source("long_query_time"), "instance");
  EXPECT_EQ(Source("wait_timeout"), "cluster");
  EXPECT_EQ(Source("max_connections"), "default");
  EXPECT_EQ(Source("read_only"), "no parameter");
  EXPECT_THAT(parameters_.Pending(), IsEmpty());
}

TEST_F(ParametersTest, AppliesOnlyChangedParameters) {
  ASSERT_TRUE(parameters_.Initialize({{{"wait_timeout", "60"}}, {}}).ok());
  globals_.SetText("wait_timeout", "61");  // SET GLOBAL
  globals_.SetText("net_read_timeout", "31");
  ASSERT_TRUE(parameters_.Change({{{"wait_timeout", "60"}, {"long_query_time", "2"}}, {}}).ok());
  EXPECT_EQ(EffectiveValue("long_query_time"), "2.000000");
  EXPECT_EQ(EffectiveValue("wait_timeout"), "61");
  EXPECT_EQ(Source("wait_timeout"), "global");
  EXPECT_EQ(Source("net_read_timeout"), "global");
  ASSERT_TRUE(parameters_.Change({{}, {}}).ok());
  EXPECT_EQ(EffectiveValue("long_query_time"), "10.000000");
  EXPECT_EQ(EffectiveValue("wait_timeout"), "28800");
}

TEST_F(ParametersTest, PersistedValueOverridesParameter) {
  ASSERT_TRUE(parameters_.Initialize({{{"wait_timeout", "60"}}, {}}).ok());
  globals_.SetText("wait_timeout", "50");
  persisted_["wait_timeout"] = "50";
  EXPECT_EQ(Source("wait_timeout"), "persisted");
  ASSERT_TRUE(parameters_.Change({{{"wait_timeout", "70"}}, {}}).ok());
  EXPECT_EQ(EffectiveValue("wait_timeout"), "50");
}

TEST_F(ParametersTest, StaticParametersAndAzArePendingUntilRestart) {
  ASSERT_TRUE(parameters_.Initialize({{{"back_log", "70"}}, {}}).ok());
  ASSERT_TRUE(parameters_.Change({{{"back_log", "80"}}, {}}).ok());
  EXPECT_EQ(EffectiveValue("back_log"), "70");
  EXPECT_EQ(Source("back_log"), "cluster, pending");
  EXPECT_THAT(parameters_.Pending(), ElementsAre("back_log"));
  ASSERT_TRUE(parameters_.Change({{{"back_log", "70"}}, {}}).ok());
  EXPECT_THAT(parameters_.Pending(), IsEmpty());
  ASSERT_TRUE(parameters_.Change({{}, {}}).ok());
  EXPECT_THAT(parameters_.Pending(), ElementsAre("back_log"));
  ASSERT_TRUE(parameters_.Change({{{"back_log", "70"}}, {}, "az-b"}).ok());
  EXPECT_THAT(parameters_.Pending(), ElementsAre("az"));
}

TEST_F(ParametersTest, NewDefaultAppliesUnlessAParameterOverridesIt) {
  const VariableIndex index = FindVariable("max_connections");
  VariableValue value = globals_.Get(index);
  ASSERT_TRUE(parameters_.Initialize({}).ok());
  value.integer = 45;
  parameters_.ChangeDefault(index, value);
  EXPECT_EQ(EffectiveValue("max_connections"), "45");
  EXPECT_EQ(Source("max_connections"), "default");
  ASSERT_TRUE(parameters_.Change({{{"max_connections", "70"}}, {}}).ok());
  value.integer = 90;
  parameters_.ChangeDefault(index, value);
  EXPECT_EQ(EffectiveValue("max_connections"), "70");
  ASSERT_TRUE(parameters_.Change({}).ok());
  EXPECT_EQ(EffectiveValue("max_connections"), "90");
}

TEST_F(ParametersTest, CharacterSetImpliesCollationUnlessConfigured) {
  ASSERT_TRUE(parameters_.Initialize({{{"character_set_server", "latin1"}}, {}}).ok());
  EXPECT_EQ(EffectiveValue("collation_server"), "latin1_swedish_ci");
  EXPECT_EQ(Source("collation_server"), "cluster");
  ASSERT_TRUE(
      parameters_
          .Change({{{"character_set_server", "utf8mb4"}, {"collation_server", "utf8mb4_bin"}}, {}})
          .ok());
  EXPECT_EQ(EffectiveValue("character_set_server"), "utf8mb4");
  EXPECT_EQ(EffectiveValue("collation_server"), "utf8mb4_bin");
}

TEST_F(ParametersTest, InvalidParameterChangesNothing) {
  ASSERT_TRUE(parameters_.Initialize({{{"wait_timeout", "60"}}, {}}).ok());
  const Status changed = parameters_.Change({{{"wait_timeout", "70"}, {"port", "1"}}, {}});
  EXPECT_THAT(std::string(MessageOf(changed)), HasSubstr("parameter port cannot be set"));
  EXPECT_EQ(EffectiveValue("wait_timeout"), "60");
}

}  // namespace
}  // namespace sixfold::server
