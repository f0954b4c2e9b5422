// Runs sixfold-migrate, which has the MySQL client library that sixfoldctl lacks. A request and its
// passwords reach that program in a file that exists only in memory.
#pragma once

#include <string>

#include "cmd/sixfoldctl/command/api_request.h"

namespace sixfold::control {

/// Adds the cluster endpoint and the master account to a request (core/migrate/request.h), as the
/// members that begin with `key`. The password is read from `password_file` unless that is empty.
Status AddClusterLogin(const ClusterConfig& cluster, const std::string& password_file,
                       const std::string& key, Json& request);

/// Replaces this process with sixfold-migrate. Returns the exit status 1 if that fails.
int ExecMigrateProgram(const std::string& request);
/// Runs sixfold-migrate as a child, and returns its exit status. Ctrl-C ends only the child.
int RunMigrateProgram(const std::string& request);

}  // namespace sixfold::control
