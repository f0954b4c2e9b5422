// Provides the fixture for the tests of core/engine/exec.
#pragma once

#include <gtest/gtest.h>

#include "test/lib/test_database.h"

namespace sixfold::exec {

class ExecTest : public testing::Test, protected TestDatabase {
 protected:
  using TestDatabase::Run;
};

}  // namespace sixfold::exec
