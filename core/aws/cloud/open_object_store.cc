#include "core/aws/cloud/open_object_store.h"

#include "core/aws/cloud/directory_store.h"
#include "core/aws/cloud/s3_store.h"

namespace sixfold::cloud {

StatusOr<std::unique_ptr<ObjectStore>> OpenObjectStore(const std::string& url,
                                                       const AwsConfig& aws) {
  if (url.starts_with("s3://")) {
    ASSIGN_OR_RETURN(S3Location location, ParseS3Url(url));
    return std::make_unique<S3Store>(std::move(location), aws, ProcessEnvironment,
                                     HttpOptions{.ca_file = ProcessEnvironment("AWS_CA_BUNDLE")});
  }
  constexpr std::string_view kFileScheme = "file://";
  std::string_view location = url;
  while (location.ends_with('/')) location.remove_suffix(1);
  if (location.starts_with(kFileScheme)) location.remove_prefix(kFileScheme.size());
  if (location.starts_with('/')) return std::make_unique<DirectoryStore>(std::string(location));
  return InvalidArgument(
      "'{}' is not a backup location; use s3://bucket/prefix or the absolute path of a directory",
      url);
}

}  // namespace sixfold::cloud
