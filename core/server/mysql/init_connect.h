// Runs the statements of the variable init_connect in each new session, after the login and before
// the client's first command.
//
// As in MySQL, they do not run for accounts with CONNECTION_ADMIN or SUPER, for sessions whose
// password has expired, or after COM_CHANGE_USER and COM_RESET_CONNECTION. They do not run again
// when a session moves to another process, because its state moves with it.
#pragma once

#include "core/base/status.h"

namespace sixfold::server {

class StatementRunner;

/// Runs init_connect with the privileges of the runner's session and discards all results. Returns
/// the error of the first statement that fails; the session must then not be used.
Status RunInitConnect(StatementRunner& runner);

}  // namespace sixfold::server
