// Parses a cluster's `aws`, `encryption`, `cloudwatch` and `event_subscriptions` sections. A URL
// may contain a token, so no error message repeats one.
#include <absl/strings/ascii.h>

#include <algorithm>

#include "core/cluster/config/parse/sections.h"
#include "core/cluster/config/services/event_categories.h"

namespace sixfold {
namespace {

constexpr uint64_t kMaxServiceTimeoutMs = 3'600'000;
constexpr uint64_t kMinPublishIntervalMs = 50;
constexpr uint64_t kMaxPublishIntervalMs = 300'000;
constexpr size_t kMaxServiceNameBytes = 255;
constexpr size_t kMaxEventSubscriptions = 20;  // This is the quota of Amazon RDS.

constexpr std::string_view kServiceKeys[] = {
    "s3", "kms", "lambda", "sagemaker", "bedrock", "comprehend", "logs", "cloudwatch", "sns"};
constexpr std::string_view kPublishedLogTypes[] = {"error", "slowquery", "general", "audit"};

/// Describes a kind of name, which consists of letters, digits and `punctuation`.
struct NameSyntax {
  std::string_view what;
  std::string_view punctuation;

  bool Matches(std::string_view name) const {
    return !name.empty() && name.size() <= kMaxServiceNameBytes &&
           std::ranges::all_of(name, [this](char c) {
             return absl::ascii_isalnum(c) || punctuation.find(c) != punctuation.npos;
           });
  }
};
constexpr NameSyntax kRegionSyntax{"a region such as us-east-1", "-_."};
constexpr NameSyntax kBucketSyntax{"the name of a bucket, without s3:// or a prefix", "-_."};
constexpr NameSyntax kFunctionSyntax{"the name or ARN of a function", "-_.:$"};
constexpr NameSyntax kMappedFunctionSyntax{"the name of a function, or sagemaker/NAME", "-_.:$/"};
constexpr NameSyntax kKmsKeySyntax{"the ID, alias or ARN of a KMS key", "-_:/"};
constexpr NameSyntax kVaultKeySyntax{"the name of a transit key", "-_."};
constexpr NameSyntax kVaultMountSyntax{"the path of a transit secrets engine", "-_/"};
constexpr NameSyntax kNamespaceSyntax{"a namespace such as Sixfold/RDS", "-_./#: "};

/// Returns true if `function_urls` has an entry for the function, which may be given by its ARN.
bool HasFunctionUrl(const AwsConfig& aws, const std::string& function) {
  return std::ranges::any_of(aws.function_urls, [&](const auto& entry) {
    return (":" + function + ":").contains(":" + entry.first + ":");
  });
}

/// Converts the sections into their structs. Each method for a single key leaves its result
/// unchanged if the key is absent.
class ServicesParser : private YamlReader {
 public:
  explicit ServicesParser(const YamlReader& yaml) : YamlReader(yaml) {}

  Status Aws(const Location& location, AwsConfig* aws) const;
  Status Encryption(const Location& location, EncryptionConfig* encryption) const;
  Status CloudWatch(const Location& location, CloudWatchConfig* cloudwatch) const;
  Status Subscriptions(const Location& cluster, std::vector<EventSubscriptionConfig>* all) const;
  /// Checks that `aws` names an endpoint for each service to which the cluster publishes.
  Status CheckPublishingEndpoints(const Location& location, const ClusterConfig& cluster) const;

 private:
  using Names = std::vector<std::string>;

  Status Endpoints(const Location& location, AwsConfig* aws) const;
  Status FunctionUrls(const Location& location, AwsConfig* aws) const;
  StatusOr<EventSubscriptionConfig> Subscription(const Location& location) const;

  Status Url(const Location& location, bool may_have_query, std::string* url) const;
  Status Name(const Location& location, const NameSyntax& syntax, std::string* name) const;
  Status AllowList(const Location& parent, const char* key, const NameSyntax& syntax,
                   std::optional<Names>* names) const;
  Status Choices(const Location& parent, const char* key, std::span<const std::string_view> known,
                 Names* chosen) const;
  Status Flag(const Location& location, bool* flag) const;
};

Status ServicesParser::Aws(const Location& location, AwsConfig* aws) const {
  RETURN_IF_ERROR(
      CheckMap(location, {"endpoint", "region", "access_key", "secret_key", "endpoints",
                          "allowed_buckets", "allowed_functions", "function_urls", "timeout_ms"}));
  RETURN_IF_ERROR(Url(Key(location, "endpoint"), /*may_have_query=*/false, &aws->endpoint));
  RETURN_IF_ERROR(Name(Key(location, "region"), kRegionSyntax, &aws->region));
  ASSIGN_OR_RETURN(aws->access_key, OptionalText(location, "access_key", "a key ID"));
  ASSIGN_OR_RETURN(aws->secret_key, OptionalText(location, "secret_key", "a key"));
  if (aws->access_key.empty() != aws->secret_key.empty())
    return Error(location, "access_key and secret_key must be set together");
  RETURN_IF_ERROR(Endpoints(Key(location, "endpoints"), aws));
  RETURN_IF_ERROR(AllowList(location, "allowed_buckets", kBucketSyntax, &aws->allowed_buckets));
  RETURN_IF_ERROR(
      AllowList(location, "allowed_functions", kFunctionSyntax, &aws->allowed_functions));
  RETURN_IF_ERROR(FunctionUrls(Key(location, "function_urls"), aws));
  if (const Location timeout = Key(location, "timeout_ms"); timeout.node.IsDefined()) {
    ASSIGN_OR_RETURN(aws->timeout_ms, Number(timeout, 1, kMaxServiceTimeoutMs));
  }
  return OkStatus();
}

Status ServicesParser::Endpoints(const Location& location, AwsConfig* aws) const {
  if (!location.node.IsDefined()) return OkStatus();
  if (!location.node.IsMap()) return Error(location, "expected a mapping of services to URLs");
  RETURN_IF_ERROR(CheckMap(location, kServiceKeys));
  for (const auto& entry : location.node) {
    const std::string service = entry.first.Scalar();
    RETURN_IF_ERROR(
        Url(Key(location, service.c_str()), /*may_have_query=*/false, &aws->endpoints[service]));
  }
  return OkStatus();
}

Status ServicesParser::FunctionUrls(const Location& location, AwsConfig* aws) const {
  if (!location.node.IsDefined()) return OkStatus();
  if (!location.node.IsMap()) return Error(location, "expected a mapping of functions to URLs");
  for (const auto& entry : location.node) {
    const std::string name = entry.first.Scalar();
    // After a missing space, the key includes the URL.
    if (!kMappedFunctionSyntax.Matches(name) || name.find("://") != name.npos)
      return Error({entry.first, location.path}, "expected {}, followed by a colon and a space",
                   kMappedFunctionSyntax.what);
    const Location url{entry.second, location.path + "." + name};
    if (aws->function_urls.contains(name)) return Error(url, "duplicate key; specify it only once");
    RETURN_IF_ERROR(Url(url, /*may_have_query=*/true, &aws->function_urls[name]));
  }
  return OkStatus();
}

Status ServicesParser::Encryption(const Location& location, EncryptionConfig* encryption) const {
  RETURN_IF_ERROR(CheckMap(location, {"key_file", "kms_key", "vault_key", "vault_address",
                                      "vault_token_file", "vault_mount"}));
  ASSIGN_OR_RETURN(encryption->key_file, OptionalText(location, "key_file", "a file"));
  RETURN_IF_ERROR(Name(Key(location, "kms_key"), kKmsKeySyntax, &encryption->kms_key));
  RETURN_IF_ERROR(Name(Key(location, "vault_key"), kVaultKeySyntax, &encryption->vault_key));
  RETURN_IF_ERROR(
      Url(Key(location, "vault_address"), /*may_have_query=*/false, &encryption->vault_address));
  ASSIGN_OR_RETURN(encryption->vault_token_file,
                   OptionalText(location, "vault_token_file", "a file"));
  RETURN_IF_ERROR(Name(Key(location, "vault_mount"), kVaultMountSyntax, &encryption->vault_mount));
  const int keys =
      !encryption->key_file.empty() + !encryption->kms_key.empty() + !encryption->vault_key.empty();
  if (keys == 1) return OkStatus();
  return Error(location, "expected exactly one of key_file, kms_key and vault_key, found {}", keys);
}

Status ServicesParser::CloudWatch(const Location& location, CloudWatchConfig* cloudwatch) const {
  RETURN_IF_ERROR(
      CheckMap(location, {"logs", "os_metrics", "metrics", "metrics_namespace", "interval_ms"}));
  RETURN_IF_ERROR(Choices(location, "logs", kPublishedLogTypes, &cloudwatch->logs));
  RETURN_IF_ERROR(Flag(Key(location, "os_metrics"), &cloudwatch->os_metrics));
  RETURN_IF_ERROR(Flag(Key(location, "metrics"), &cloudwatch->metrics));
  RETURN_IF_ERROR(
      Name(Key(location, "metrics_namespace"), kNamespaceSyntax, &cloudwatch->metrics_namespace));
  if (const Location interval = Key(location, "interval_ms"); interval.node.IsDefined()) {
    ASSIGN_OR_RETURN(cloudwatch->interval_ms,
                     Number(interval, kMinPublishIntervalMs, kMaxPublishIntervalMs));
  }
  return OkStatus();
}

Status ServicesParser::Subscriptions(const Location& cluster,
                                     std::vector<EventSubscriptionConfig>* all) const {
  const Location list = Key(cluster, "event_subscriptions");
  if (!list.node.IsSequence() || list.node.size() > kMaxEventSubscriptions)
    return Error(list, "expected a list of at most {} subscriptions", kMaxEventSubscriptions);
  ASSIGN_OR_RETURN(const auto entries, List(cluster, "event_subscriptions", "a list"));
  for (const Location& entry : entries) {
    ASSIGN_OR_RETURN(EventSubscriptionConfig subscription, Subscription(entry));
    if (std::ranges::contains(*all, subscription.name, &EventSubscriptionConfig::name))
      return Expected(Key(entry, "name"), "a unique subscription name");
    all->push_back(std::move(subscription));
  }
  return OkStatus();
}

StatusOr<EventSubscriptionConfig> ServicesParser::Subscription(const Location& location) const {
  if (!location.node.IsMap())
    return Error(location, "expected a mapping with a name, and a function or a url");
  RETURN_IF_ERROR(CheckMap(location, {"name", "function", "url", "categories", "enabled"}));
  EventSubscriptionConfig subscription;
  ASSIGN_OR_RETURN(subscription.name, Id(location, "name", "the subscription's name"));
  RETURN_IF_ERROR(Name(Key(location, "function"), kFunctionSyntax, &subscription.function));
  RETURN_IF_ERROR(Url(Key(location, "url"), /*may_have_query=*/true, &subscription.url));
  if (subscription.function.empty() == subscription.url.empty())
    return Error(location, "expected either function or url, found {}",
                 subscription.url.empty() ? "neither" : "both");
  RETURN_IF_ERROR(Choices(location, "categories", kEventCategoryNames, &subscription.categories));
  RETURN_IF_ERROR(Flag(Key(location, "enabled"), &subscription.enabled));
  return subscription;
}

Status ServicesParser::CheckPublishingEndpoints(const Location& location,
                                                const ClusterConfig& cluster) const {
  const AwsConfig& aws = cluster.aws;
  if (!aws.region.empty() || !aws.endpoint.empty()) return OkStatus();
  const auto require = [&](const char* section, std::string_view title, const char* service) {
    if (aws.endpoints.contains(service)) return OkStatus();
    return Error(
        Key(location, section),
        "no endpoint is configured for {}; set aws.region, aws.endpoint or aws.endpoints.{}", title,
        service);
  };
  if (!cluster.cloudwatch.logs.empty() || cluster.cloudwatch.os_metrics)
    RETURN_IF_ERROR(require("cloudwatch", "CloudWatch Logs", "logs"));
  if (cluster.cloudwatch.metrics)
    RETURN_IF_ERROR(require("cloudwatch", "CloudWatch", "cloudwatch"));
  for (const EventSubscriptionConfig& subscription : cluster.event_subscriptions)
    if (subscription.enabled && subscription.url.empty() &&
        !HasFunctionUrl(aws, subscription.function))
      RETURN_IF_ERROR(require("event_subscriptions", "Lambda", "lambda"));
  return OkStatus();
}

Status ServicesParser::Url(const Location& location, bool may_have_query, std::string* url) const {
  if (!location.node.IsDefined()) return OkStatus();
  *url = location.node.IsScalar() ? location.node.Scalar() : "";
  if (!url->starts_with("http://") && !url->starts_with("https://"))
    return Error(location, "expected a URL that starts with http:// or https://");
  const std::string_view rest = std::string_view(*url).substr(url->find("//") + 2);
  const std::string_view host = rest.substr(0, rest.find_first_of("/?"));
  if ((may_have_query ? host : rest).find('@') != rest.npos)
    return Error(location, "the URL must not contain credentials before the host name");
  if (host.empty()) return Error(location, "the URL has no host name");
  if (!std::ranges::all_of(rest, [](char c) { return absl::ascii_isgraph(c) && c != '#'; }))
    return Error(location, "the URL contains a space, # or non-ASCII character; percent-encode it");
  if (!may_have_query && rest.find('?') != rest.npos)
    return Error(location, "the URL must not contain a query");
  return OkStatus();
}

Status ServicesParser::Name(const Location& location, const NameSyntax& syntax,
                            std::string* name) const {
  if (!location.node.IsDefined()) return OkStatus();
  *name = location.node.IsScalar() ? location.node.Scalar() : "";
  if (syntax.Matches(*name)) return OkStatus();
  if (name->find("://") == name->npos) return Expected(location, syntax.what);
  return Error(location, "expected {}, found a URL", syntax.what);
}

Status ServicesParser::AllowList(const Location& parent, const char* key, const NameSyntax& syntax,
                                 std::optional<Names>* names) const {
  if (!Key(parent, key).node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(const auto entries, List(parent, key, "a list of names"));
  names->emplace();
  for (const Location& entry : entries)
    RETURN_IF_ERROR(Name(entry, syntax, &(*names)->emplace_back()));
  return OkStatus();
}

Status ServicesParser::Choices(const Location& parent, const char* key,
                               std::span<const std::string_view> known, Names* chosen) const {
  if (!Key(parent, key).node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(const auto entries, List(parent, key, "a list"));
  for (const Location& entry : entries) {
    const std::string choice = entry.node.IsScalar() ? entry.node.Scalar() : "";
    if (!std::ranges::contains(known, choice))
      return Expected(entry, fmt::format("one of {}", fmt::join(known, ", ")));
    if (!std::ranges::contains(*chosen, choice)) chosen->push_back(choice);
  }
  return OkStatus();
}

Status ServicesParser::Flag(const Location& location, bool* flag) const {
  if (!location.node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(*flag, Bool(location));
  return OkStatus();
}

}  // namespace

Status ParseServiceSections(const YamlReader& yaml, const YamlReader::Location& location,
                            ClusterConfig* cluster) {
  const ServicesParser parser(yaml);
  if (const auto at = yaml.Key(location, "aws"); at.node.IsDefined())
    RETURN_IF_ERROR(parser.Aws(at, &cluster->aws));
  if (const auto at = yaml.Key(location, "encryption"); at.node.IsDefined())
    RETURN_IF_ERROR(parser.Encryption(at, &cluster->encryption));
  if (const auto at = yaml.Key(location, "cloudwatch"); at.node.IsDefined())
    RETURN_IF_ERROR(parser.CloudWatch(at, &cluster->cloudwatch));
  if (yaml.Key(location, "event_subscriptions").node.IsDefined())
    RETURN_IF_ERROR(parser.Subscriptions(location, &cluster->event_subscriptions));
  return parser.CheckPublishingEndpoints(location, *cluster);
}

}  // namespace sixfold
