#include "core/control/store/spec/host_file.h"

#include <filesystem>

#include "core/base/json_text.h"
#include "core/cluster/config/runtime_mounts.h"

namespace sixfold::control {
namespace {

/// Replaces the position in an error of the parser, because the user never sees the parsed text.
Status DescribeInvalidSpec(const Status& invalid, const ClusterSpec& spec) {
  std::string_view text = MessageOf(invalid);
  const auto skip_index = [&text] {
    text.remove_prefix(std::min(text.find_first_not_of("].: ", text.find(']')), text.size()));
  };
  if (text.find("clusters[") == text.npos) return invalid;
  skip_index();
  for (const std::string kind : {"instance", "endpoint"}) {
    if (!text.starts_with(kind + "s[")) continue;
    const size_t index = std::strtoul(&text[kind.size() + 2], nullptr, 10);
    skip_index();
    return InvalidArgument("{} {}: {}", kind, NameOfEntry(spec[kind + "s"].at(index)), text);
  }
  return InvalidArgument("{}", text);
}

/// Returns the spec with its AZs and instances on the hosts that run them now.
StoredSpec WithPresentPlacement(StoredSpec stored) {
  const Growth& growth = stored.growth;
  if (!growth.active()) return stored;
  for (const auto& [az, mounts] : growth.unmoved_azs)
    stored.spec.PatchEntry("azs", az, {{"host", growth.host}, {"mounts", mounts}});
  const SpecValue instances = stored.spec["instances"];
  for (const SpecValue& entry : instances)
    if (!entry.contains("host") && !growth.moved_instances.contains(NameOfEntry(entry)))
      stored.spec.PatchEntry("instances", NameOfEntry(entry), {{"host", growth.host}});
  return stored;
}

}  // namespace

ClusterSpec SpecInFile(const Config& file, const std::string& id) {
  // The store replaces bytes that are not valid UTF-8. They must not count as a change later.
  ClusterSpec spec(ParseJsonText(FormatJsonLossy(MemberOf(DocumentOf(file)["clusters"], id))));
  for (const char* key : kHostKeys) spec.Set(key, nullptr);
  for (const char* key : {"id", "storage_id"}) spec.Set(key, nullptr);
  return spec;
}

StatusOr<Config> ParseConfigText(const std::string& text, const std::string& path) {
  std::error_code error;
  return ParseConfig(text, path, std::filesystem::current_path(error), MissingPassword::kIgnore);
}

HostFile::HostFile(const Config& file, ClusterConfig first)
    : path_(file.path),
      text_(file.text),
      document_(DocumentOf(file)),
      first_(std::move(first)),
      spec_(SpecInFile(file, first_.id)) {}

SpecValue HostFile::EntryOf(const std::string& id, const StoredSpec& stored) const {
  SpecValue entry = stored.spec.keys();
  entry["id"] = id;
  if (!stored.storage_id.empty()) entry["storage_id"] = stored.storage_id;
  const SpecValue& own = MemberOf(document_["clusters"], first_.id);
  for (const char* key : kHostKeys)
    if (own.contains(key)) entry[key] = own[key];
  if (!IsFirst(id, stored)) {
    entry["data_dir"] = first_.data_dir + RuntimeClusterSuffix(entry.value("storage_id", id));
    for (const char* key : {"log_dir", "metrics", "console"}) entry.erase(key);
  }
  if (!stored.master_password.empty()) {
    entry.erase("master_password_file");
    entry["master_password"] = stored.master_password;
  }
  return entry;
}

SpecValue HostFile::Export(const std::string& id, const StoredSpec& stored) const {
  SpecValue document = IsFirst(id, stored) ? document_ : SpecValue::object();
  document["clusters"] = SpecValue::array({EntryOf(id, stored)});
  return document;
}

StatusOr<DefinedCluster> HostFile::Define(const std::string& id, StoredSpec stored) const {
  const StoredSpec placed = WithPresentPlacement(stored);
  SpecValue document = Export(id, placed);
  if (IsFirst(id, stored)) {  // The RDS API finds the other deployments of the file there.
    document = document_;
    for (SpecValue& entry : document["clusters"])
      if (NameOfEntry(entry) == first_.id) entry = EntryOf(id, placed);
  }
  DefinedCluster cluster{.stored = std::move(stored),
                         .text = kGeneratedFileHeader + FormatYaml(document)};
  const auto parsed = ParseConfigText(cluster.text, "the spec of cluster " + id);
  if (!parsed.ok()) return DescribeInvalidSpec(parsed.status(), cluster.stored.spec);
  ASSIGN_OR_RETURN(cluster.config, parsed->Cluster(id));
  RETURN_IF_ERROR(cluster.config.SelectHost(first_.this_host));
  return cluster;
}

}  // namespace sixfold::control
