#include "core/rds/events/topic_publisher.h"

#include <absl/strings/match.h>

#include <algorithm>
#include <atomic>
#include <filesystem>

#include "core/aws/signature/signature_v4.h"
#include "core/base/disk/private_files.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/publisher/channel_thread.h"
#include "core/publisher/event_channel.h"
#include "core/rds/events/event_sources.h"
#include "core/rds/events/subscriptions.h"

namespace sixfold::rds {
namespace {

constexpr uint64_t kTopicPollMs = 1'000;

/// Holds a subscription, and what is needed to select and describe its events.
struct TopicSubscription {
  TopicSubscription(const Json& record, const std::string& account_id, SourceIdentifiers known)
      : name(record.at("name")),
        topic(record.at("topic")),
        source_type(record.at("source_type")),
        sources(record.at("sources").get<std::vector<std::string>>()),
        categories(record.at("categories").get<std::vector<std::string>>()),
        enabled_us(record.at("enabled_us")),
        account(account_id),
        region(record.at("region")),
        identifiers(std::move(known)) {}

  /// A subscription that is enabled again gets a new cursor.
  std::string CursorFile() const {
    return fmt::format("{}-{}.cursor", signature::Sha256Hex(name), enabled_us);
  }
  bool operator==(const TopicSubscription&) const = default;

  std::string name, topic, source_type;
  std::vector<std::string> sources, categories;
  int64_t enabled_us;
  std::string account, region;
  SourceIdentifiers identifiers;
};

/// Calls the action Publish of SNS.
Status PublishToSns(const publisher::ChannelContext& context, const std::string& topic,
                    const std::string& message) {
  const std::string body = signature::CanonicalQuery({{"Action", "Publish"},
                                                      {"Version", "2010-03-31"},
                                                      {"TopicArn", topic},
                                                      {"Subject", "RDS Notification Message"},
                                                      {"Message", message}});
  const cloud::AwsCall request{.service = cloud::AwsService::kSns,
                               .headers = {{"content-type", "application/x-www-form-urlencoded"}},
                               .body = body,
                               .limits = context.limits};
  ASSIGN_OR_RETURN(const cloud::HttpResponse response, context.aws.Call(request));
  if (absl::StrContains(response.body, "MessageId")) return OkStatus();
  return Unavailable("the server did not answer like SNS; check aws.endpoints.sns");
}

class TopicSubscriber final : public publisher::EventSubscriber {
 public:
  explicit TopicSubscriber(TopicSubscription subscription)
      : subscription_(std::move(subscription)) {}

  bool follows_all_clusters() const override { return true; }

  bool Selects(const control::Event& event) const override {
    const SourceType* const type = FindSourceType(event.source_type);
    const auto allows = [](const std::vector<std::string>& wanted, const std::string& value) {
      return wanted.empty() || std::ranges::any_of(wanted, [&](const std::string& each) {
               return absl::EqualsIgnoreCase(each, value);
             });
    };
    return type != nullptr &&
           (subscription_.source_type.empty() || subscription_.source_type == type->aws) &&
           allows(subscription_.sources, IdentifierOf(event)) &&
           allows(subscription_.categories, event.category);
  }

  Status Deliver(const publisher::ChannelContext& context, const control::Event& event,
                 const std::string& id) const override {
    const std::string& topic = subscription_.topic;
    const auto& urls = context.config.aws.function_urls;
    const auto url = urls.find("sns/" + topic.substr(topic.rfind(':') + 1));
    if (url == urls.end()) return PublishToSns(context, topic, MessageFor(event));
    return context.aws
        .PostJson(url->second, MessageFor(event), {{"idempotency-key", id}}, context.limits)
        .status();
  }

 private:
  std::string IdentifierOf(const control::Event& event) const {
    return subscription_.identifiers.Of(event.cluster, event.source_type, event.source_id);
  }

  /// Returns the notification of RDS for an event that Selects() has accepted.
  std::string MessageFor(const control::Event& event) const {
    const SourceType& type = *FindSourceType(event.source_type);
    const Account account{subscription_.account, subscription_.region};
    return FormatJsonLossy(Json{{"Event Source", type.aws},
                                {"Event Time", FormatUtcTime(event.time_us)},
                                {"Source ID", IdentifierOf(event)},
                                {"Source ARN", account.ArnOf(type.arn_type, IdentifierOf(event))},
                                {"Event Category", event.category},
                                {"Event Message", event.message}});
  }

  const TopicSubscription subscription_;
};

/// Returns the first cluster as it is configured now. Its ID and its section `aws` can change
/// while this process runs.
ClusterConfig ReadFirstCluster(const Config& config) {
  const auto applied = LoadConfig(config.path, MissingPassword::kIgnore);
  if (!applied.ok()) throw AwsError(kServiceUnavailable, "{}", MessageOf(applied.status()));
  ClusterConfig first = applied->clusters.front();
  first.this_host = config.clusters.front().this_host;
  return first;
}

}  // namespace

/// Runs the channel of one subscription for as long as it lives.
class TopicPublisher::Delivery {
 public:
  Delivery(const TopicSubscription& subscription, const ClusterConfig& first, const Clock& clock,
           const std::string& cursor_file)
      : subscription_(subscription),
        first_(first),
        aws_(first.aws),
        context_{first_, clock, aws_, {.cancelled = [this] { return cancelled_.load(); }}},
        thread_(context_,
                std::make_unique<publisher::EventChannel>(
                    context_, std::make_unique<TopicSubscriber>(subscription)),
                publisher::Cursor(cursor_file, subscription.enabled_us),
                {.name = "event subscription " + subscription.name}, kTopicPollMs) {}
  ~Delivery() { cancelled_ = true; }

  bool Matches(const TopicSubscription& subscription, const ClusterConfig& first) const {
    return subscription == subscription_ && first.id == first_.id && first.aws == first_.aws;
  }

 private:
  const TopicSubscription subscription_;
  const ClusterConfig first_;
  std::atomic<bool> cancelled_ = false;
  cloud::AwsClient aws_;
  const publisher::ChannelContext context_;
  publisher::ChannelThread thread_;
};

TopicPublisher::TopicPublisher() = default;
TopicPublisher::~TopicPublisher() = default;

void TopicPublisher::Update(const Call& call, const std::vector<Json>& clusters) {
  std::map<std::string, TopicSubscription> wanted;
  for (const Json& record : ReadSubscriptions(call)) {
    if (record.at("enabled") != true) continue;
    const TopicSubscription subscription(record, call.account.id, SourceIdentifiers(clusters));
    wanted.emplace(subscription.CursorFile(), subscription);
  }
  const std::string directory = call.config.clusters.front().ControlDir() + "/event-subscriptions/";
  std::erase_if(deliveries_, [&](auto& entry) { return !wanted.contains(entry.first); });
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(directory, error))
    if (file.path().extension() == ".cursor" && !wanted.contains(file.path().filename()))
      std::filesystem::remove(file.path(), error);
  if (wanted.empty()) return;
  if (const Status created = CreatePrivateDirectories(directory); !created.ok())
    throw AwsError(kServiceUnavailable, "{}", MessageOf(created));
  const ClusterConfig first = ReadFirstCluster(call.config);
  for (const auto& [file, subscription] : wanted) {
    std::unique_ptr<Delivery>& delivery = deliveries_[file];
    if (delivery != nullptr && delivery->Matches(subscription, first)) continue;
    delivery.reset();  // Its thread saves the cursor before the next one reads it.
    delivery = std::make_unique<Delivery>(subscription, first, call.clock, directory + file);
  }
}

}  // namespace sixfold::rds
