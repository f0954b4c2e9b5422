#include "core/aws/cloud/transfer/s3_manifest.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::cloud {
namespace {

/// Limits the arrays and objects of a manifest, each of which takes far more memory than text.
constexpr ptrdiff_t kMaxManifestContainers = 250'000;

StatusOr<S3ManifestEntry> ParseS3ManifestEntry(const nlohmann::json& entry) {
  const auto url = entry.find("url");
  if (url == entry.end() || !url->is_string())
    return InvalidArgument("it needs the string \"url\"");
  const auto mandatory = entry.find("mandatory");
  if (mandatory != entry.end() && !mandatory->is_boolean())
    return InvalidArgument("\"mandatory\" must be true or false");
  ASSIGN_OR_RETURN(S3Uri object, ParseS3Uri(url->get_ref<const std::string&>()));
  return S3ManifestEntry{std::move(object), mandatory != entry.end() && mandatory->get<bool>()};
}

}  // namespace

StatusOr<std::vector<S3ManifestEntry>> ParseS3Manifest(std::string_view text) {
  const auto opens_container = [](char c) { return c == '[' || c == '{'; };
  if (text.size() > kMaxS3ManifestBytes ||
      std::ranges::count_if(text, opens_container) > kMaxManifestContainers)
    return InvalidArgument("it is too large; divide the load between several manifests");
  const nlohmann::json root = TryParseJsonText(text);
  const auto list = root.find("entries");
  if (list == root.end() || !list->is_array())
    return InvalidArgument("it must be a JSON object with the array \"entries\"");
  std::vector<S3ManifestEntry> entries;
  for (const nlohmann::json& item : *list) {
    StatusOr<S3ManifestEntry> entry = ParseS3ManifestEntry(item);
    if (!entry.ok())
      return WithContext(entry.status(), fmt::format("entry {}", entries.size() + 1));
    entries.push_back(*std::move(entry));
  }
  return entries;
}

std::string FormatS3Manifest(const std::vector<S3ManifestEntry>& entries) {
  nlohmann::json root = {{"entries", nlohmann::json::array()}};
  for (const S3ManifestEntry& entry : entries)
    root["entries"].push_back({{"url", ToString(entry.object)}, {"mandatory", entry.mandatory}});
  return FormatJsonLossy(root, 2) + "\n";
}

}  // namespace sixfold::cloud
