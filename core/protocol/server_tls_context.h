// Creates the OpenSSL context of a server from its certificate files.
#pragma once

#include <memory>
#include <string>

#include "core/base/status.h"

struct ssl_ctx_st;

namespace sixfold::protocol {

/// Returns a context for TLS 1.2 and 1.3, or InvalidArgument if the PEM files are unreadable or do
/// not belong together. If they are replaced later, new connections get the new certificate.
/// While `ca_file` exists, clients are asked for a certificate, which is verified against it.
StatusOr<std::shared_ptr<ssl_ctx_st>> LoadServerTlsContext(const std::string& certificate_file,
                                                           const std::string& key_file,
                                                           const std::string& ca_file = "");

}  // namespace sixfold::protocol
