// SHOW PRIVILEGES. Tools that edit accounts offer each privilege where its `Context` says.
#pragma once

#include "core/exec/statement.h"

namespace sixfold::server {

exec::StatementResult ShowPrivileges(exec::ResultSink& sink);

}  // namespace sixfold::server
