// Creates the CA of a deployment and the tokens of its other two hosts. Both can be prepared in a
// directory before any host exists: it has the files `ca.pem`, `ca.key` and `<host>.token`.
//
// In all functions, `cluster` has the first host selected, and `prepared` is such a directory or
// empty.
#pragma once

#include "cmd/sixfoldctl/setup/host_setup.h"

namespace sixfold::control {

/// Creates that directory. Files that it has already are kept.
Status PrepareInvitations(const ClusterConfig& cluster, const std::string& directory);

/// Returns the prepared token of each other host, or an error if one does not fit the cluster.
StatusOr<TextMap> ReadPreparedTokens(const ClusterConfig& cluster, const std::string& prepared);

/// Creates this host's certificate, with the prepared CA, an existing one or a new one.
Status CreateCertificates(HostSetup& setup, const std::string& prepared);

/// Registers a token with sixfoldd for each host that is not up, and returns the argument of
/// `sixfoldctl join` for each.
StatusOr<Json> InviteOtherHosts(const ClusterConfig& cluster, const std::string& prepared);

}  // namespace sixfold::control
