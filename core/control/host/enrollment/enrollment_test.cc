#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/control/host/enrollment/join_protocol.h"

namespace sixfold::control {
namespace {

TEST(JoinProtocol, ParsesOnlyWellFormedMessages) {
  const JoinToken token{"f", "a", "[fd00::1]:7410", "ab12", "34cd"};
  EXPECT_EQ(JoinToken::Parse(token.Encode()).value(), token);
  for (const char* text :
       {"", "sixfold-join-1.", "sixfold-join-1.YSBi", "{}", "[]", R"({"host":1})"}) {
    EXPECT_FALSE(JoinToken::Parse(text).ok()) << text;
    EXPECT_FALSE(JoinRequest::Parse(text).ok()) << text;
    EXPECT_FALSE(JoinReply::Parse(text).ok()) << text;
  }
}

}  // namespace
}  // namespace sixfold::control
