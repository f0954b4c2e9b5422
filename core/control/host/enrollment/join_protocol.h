// The messages with which a new host obtains its certificate and its configuration
// (docs/internals/formats/host-links.md).
//
// The new host connects to the issuer, a host that has the CA's key. It authenticates the issuer by
// the CA that its token names, and itself by the token's secret. It then sends one JoinRequest and
// receives one JoinReply, each as a line of JSON. It does so once for each JoinStep.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

/// The issuer listens this far above the port of its sixfoldd, and only while a token is valid.
inline constexpr uint16_t kJoinPortOffset = 10;

struct JoinToken {
  std::string host;            // The host that may join.
  std::string issuer;          // The name in the issuer's certificate.
  std::string issuer_address;  // "address:port".
  std::string ca_fingerprint;
  std::string secret;

  /// Returns a token with a new secret.
  static JoinToken Generate(const std::string& host, HostConfig issuer,
                            const std::string& ca_fingerprint);
  /// Returns the token as one word that needs no quoting in a shell.
  std::string Encode() const;
  static StatusOr<JoinToken> Parse(const std::string& text);

  /// Parses a token, and returns InvalidArgument unless it differs from this one only in its
  /// secret.
  StatusOr<JoinToken> ParseEquivalent(const std::string& text) const;
  bool operator==(const JoinToken&) const = default;
};

/// Only the last step spends the token, so a host can try again after a failed check.
enum class JoinStep {
  kDescribe,  // Returns the configuration and the time.
  kProbe,     // Makes the issuer connect to the ports of the new host.
  kRedeem,    // Returns the certificates and the secrets.
};

struct JoinRequest {
  std::string host;
  std::string secret;
  JoinStep step = JoinStep::kDescribe;
  std::string public_key;

  std::string Encode() const;
  static StatusOr<JoinRequest> Parse(const std::string& text);
};

struct JoinReply {
  std::string configuration;  // The contents of a configuration file.
  int64_t time_us = 0;        // The issuer's clock, as Unix time.
  std::string ca;
  std::string certificate;
  TextMap secrets;     // The contents of SharedSecretFiles().
  Growth growth;       // That of the first cluster.
  std::string volume;  // The ID of the first cluster's volume.

  static std::string Encode(const StatusOr<JoinReply>& reply);
  /// Returns FailedPrecondition with the issuer's reason if it has refused the request.
  static StatusOr<JoinReply> Parse(const std::string& text);
};

/// Returns the paths of the secret files that `host` receives when it joins, by their purposes.
/// Only the hosts of the managed etcd receive the CA's key. `file` must define one cluster.
TextMap SharedSecretFiles(const Config& file, const std::string& host);

/// Takes one step, and blocks until that is done. The secret is sent only to a peer with a
/// certificate of the token's CA for the token's issuer.
StatusOr<JoinReply> RequestToJoin(const JoinToken& token, JoinStep step,
                                  const std::string& public_key = "");

}  // namespace sixfold::control
