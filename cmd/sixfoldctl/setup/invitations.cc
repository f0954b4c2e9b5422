#include "cmd/sixfoldctl/setup/invitations.h"

#include <absl/strings/ascii.h>

#include "core/base/clock.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/text_file.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/host/enrollment/join_protocol.h"
#include "core/control/store/spec/host_record.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kInitTokenValidityS = 86'400;
constexpr uint64_t kInitTokenTimeoutMs = 60'000;

int64_t StartOfValidity() {
  return SystemClock().WallMicros() / 1'000'000 - kCertificateBackdatingS;
}

/// The certificate of the CA stands in for that of a host, since the CA has signed it too.
TlsFiles PreparedCa(const std::string& directory) {
  return {.ca = directory + "/ca.pem", .cert = directory + "/ca.pem"};
}

std::string TokenFile(const std::string& directory, const HostConfig& host) {
  return fmt::format("{}/{}.token", directory, host.name);
}

Status CreateMissingCa(const LocalDaemon& daemon, const TlsFiles& files) {
  if (PathExists(files.ca).value_or(true)) return OkStatus();
  ASSIGN_OR_RETURN(const HostKeyPair key, GenerateHostKey());
  ASSIGN_OR_RETURN(const std::string ca, CreateHostCa(key.private_key, StartOfValidity()));
  RETURN_IF_ERROR(daemon.WriteFile(CaKeyFile(files), key.private_key));
  return daemon.WriteFile(files.ca, ca);
}

StatusOr<JoinToken> NewPreparedToken(const ClusterConfig& cluster, const HostConfig& host,
                                     const std::string& directory) {
  ASSIGN_OR_RETURN(const std::string fingerprint, CaFingerprint(PreparedCa(directory)));
  return JoinToken::Generate(host.name, *cluster.FindHost(cluster.this_host), fingerprint);
}

}  // namespace

Status PrepareInvitations(const ClusterConfig& cluster, const std::string& directory) {
  const LocalDaemon caller(
      directory);  // It is not the installed one, so the files keep their owner.
  RETURN_IF_ERROR(CreateMissingCa(caller, PreparedCa(directory)));
  for (const HostConfig& host : cluster.hosts) {
    if (host.name == cluster.this_host || PathExists(TokenFile(directory, host)).value_or(true))
      continue;
    ASSIGN_OR_RETURN(const JoinToken token, NewPreparedToken(cluster, host, directory));
    RETURN_IF_ERROR(caller.WriteFile(TokenFile(directory, host), token.Encode() + "\n"));
  }
  return ReadPreparedTokens(cluster, directory).status();
}

StatusOr<TextMap> ReadPreparedTokens(const ClusterConfig& cluster, const std::string& prepared) {
  TextMap tokens;
  for (const HostConfig& host : cluster.hosts) {
    if (prepared.empty() || host.name == cluster.this_host) continue;
    std::string& text = tokens[host.name];
    ASSIGN_OR_RETURN(text, ReadTextFile(TokenFile(prepared, host)));
    absl::StripAsciiWhitespace(&text);
    ASSIGN_OR_RETURN(const JoinToken expected, NewPreparedToken(cluster, host, prepared));
    RETURN_IF_ERROR(
        WithContext(expected.ParseEquivalent(text).status(), TokenFile(prepared, host)));
  }
  return tokens;
}

Status CreateCertificates(HostSetup& setup, const std::string& prepared) {
  const ClusterConfig& cluster = setup.cluster();
  if (!prepared.empty()) {
    ASSIGN_OR_RETURN(const std::string ca, ReadTextFile(PreparedCa(prepared).ca));
    ASSIGN_OR_RETURN(const std::string ca_key, ReadTextFile(CaKeyFile(PreparedCa(prepared))));
    RETURN_IF_ERROR(setup.ReplaceAndKeep(CaKeyFile(cluster.tls), ca_key));
    RETURN_IF_ERROR(setup.ReplaceAndKeep(cluster.tls.ca, ca));
  }
  RETURN_IF_ERROR(CreateMissingCa(setup.daemon(), cluster.tls));
  ASSIGN_OR_RETURN(const HostKeyPair key, GenerateHostKey());
  ASSIGN_OR_RETURN(
      const std::string certificate,
      IssueHostCertificate(cluster.tls, *cluster.FindHost(cluster.this_host), key.public_key,
                           StartOfValidity(), HostSerial(cluster.this_host, /*removals=*/0)));
  RETURN_IF_ERROR(setup.daemon().WriteFile(cluster.tls.key, key.private_key));
  return setup.daemon().WriteFile(cluster.tls.cert, certificate);
}

StatusOr<Json> InviteOtherHosts(const ClusterConfig& cluster, const std::string& prepared) {
  ASSIGN_OR_RETURN(TextMap supplied, ReadPreparedTokens(cluster, prepared));
  ASSIGN_OR_RETURN(const Json list, RequestJson(cluster, "GET", "/v1/hosts"));
  Json tokens = Json::object();
  for (const Json& entry : list.at("hosts")) {
    const HostConfig* const host = cluster.FindHost(entry.at("name").get<std::string>());
    if (host == nullptr || entry.at("state") == "up") continue;
    const Json request{{"name", host->name},
                       {"address", host->address},
                       {"valid_s", kInitTokenValidityS},
                       {"token", supplied[host->name]}};
    const auto added = RequestJson(cluster, "POST", "/v1/hosts", request, kInitTokenTimeoutMs);
    if (!added.ok())
      return Unavailable("{}. This host is set up; get the tokens with `sixfoldctl host add`",
                         MessageOf(added.status()));
    // A prepared token stays out of the logs of the automation.
    tokens[host->name] =
        prepared.empty() ? added->at("token") : Json("- < " + host->name + ".token");
  }
  return tokens;
}

}  // namespace sixfold::control
