#include "cmd/sixfoldctl/access/certificate_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"

namespace sixfold::control {

CertificateCommands::CertificateCommands(CLI::App& app)
    : group_(app.add_subcommand("certificate",
                                "List the TLS certificates, or print or renew the CA for clients")),
      list_(group_->add_subcommand("list", "List this host's certificates with their expiry")),
      export_(group_->add_subcommand(
          "export", "Print the CA certificate with which clients verify the servers")) {
  group_->require_subcommand(1);
  group_->add_subcommand("renew", "Renew the CA of all clusters for ten years, and print it")
      ->add_flag(
          "--new-key", new_key_,
          "Also replace its key; clients that verify the server then need the new CA at once");
}

int CertificateCommands::Run(const Invocation& call) {
  const auto response = list_->parsed()     ? RequestJson(call.cluster, "GET", "/v1/status")
                        : export_->parsed() ? RequestJson(call.cluster, "GET", "/v1/ca_certificate")
                                            : RequestJson(call.owner, "POST", "/v1/ca_certificate",
                                                          {{"new_key", new_key_}});
  if (!response.ok()) return ReportFailure(response.status());
  if (call.as_json) {
    PrintJson(list_->parsed()
                  ? Json{{"certificates", response->value("certificates", Json::array())}}
                  : *response);
  } else if (list_->parsed()) {
    PrintCertificates(*response);
  } else {
    fmt::print("{}", response->value("certificate", ""));
  }
  return 0;
}

void PrintCertificates(const Json& status) {
  PrintList(
      status.value("certificates", Json::array()),
      {{"CERTIFICATE", "name"}, {"STATE", "state"}, {"EXPIRES", "expires"}, {"FILE", "file"}});
}

}  // namespace sixfold::control
