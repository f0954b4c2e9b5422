"""Tests the RDS actions for event subscriptions, and the delivery to a webhook and to moto in the place of Amazon SNS."""
import http.server
import json
import threading

from lib.aws import ACCOUNT, REGION, AwsTest
from lib.backups import one_instance
from lib.cluster import eventually
from lib.rds_clusters import TIMEOUT_S, tags_of
from lib.services.moto import Moto
from lib.test_case import slow

TOPIC = f"arn:aws:sns:{REGION}:{ACCOUNT}:alerts"


class WebhookHandler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        accepts = self.server.accepts
        (self.server.messages if accepts else self.server.refused).append(message)
        self.send_response_only(204 if accepts else 503)
        self.end_headers()


class EventSubscriptions(AwsTest):
    def start_server(self, aws):
        def configure(cluster):
            one_instance(cluster)
            cluster["aws"] = aws
        self.server = self.enterContext(self.cluster(change=configure))
        self.rds = self.server.client()

    def start_webhook(self):
        webhook = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), WebhookHandler))
        webhook.messages, webhook.refused, webhook.accepts = [], [], False
        threading.Thread(target=webhook.serve_forever, daemon=True).start()
        self.addCleanup(webhook.shutdown)
        return webhook

    def create_group(self, name):
        self.rds.create_db_parameter_group(DBParameterGroupName=name, DBParameterGroupFamily="aurora-mysql8.0", Description="test")

    def test_a_subscription_is_created_modified_and_deleted(self):
        self.start_server({"function_urls": {"sns/alerts": "http://127.0.0.1:1/"}})
        name = {"SubscriptionName": "On-Call"}
        for code, options in (("SNSInvalidTopic", {"SnsTopicArn": "alerts"}), ("SubscriptionCategoryNotFound", {"EventCategories": ["weather"]}),
                              ("SourceNotFound", {"SourceType": "db-cluster", "SourceIds": ["none"]}),
                              ("InvalidParameterCombination", {"SourceIds": ["db-1"]})):
            with self.subTest(options), self.assertAwsError(code):
                self.rds.create_event_subscription(**name, **{"SnsTopicArn": TOPIC, **options})
        arn = self.rds.create_event_subscription(**name, SnsTopicArn=TOPIC, SourceType="db-instance")["EventSubscription"]["EventSubscriptionArn"]
        with self.assertAwsError("SubscriptionAlreadyExist"):
            self.rds.create_event_subscription(SubscriptionName="on-call", SnsTopicArn=TOPIC)
        self.rds.add_source_identifier_to_subscription(**name, SourceIdentifier="db-1")
        self.rds.modify_event_subscription(**name, EventCategories=["failure", "low storage"], Enabled=False)
        self.rds.add_tags_to_resource(ResourceName=arn, Tags=[{"Key": "team", "Value": "red"}])
        (found,) = self.rds.describe_event_subscriptions()["EventSubscriptionsList"]
        self.assertEqual([found[member] for member in ("CustSubscriptionId", "SourceIdsList", "EventCategoriesList", "Enabled")],
                         ["On-Call", ["db-1"], ["failure", "low storage"], False])
        self.assertEqual(tags_of(self.rds.list_tags_for_resource(ResourceName=arn)), {"team": "red"})
        self.assertEqual(self.rds.remove_source_identifier_from_subscription(**name, SourceIdentifier="db-1")["EventSubscription"]["SourceIdsList"], [])
        self.rds.delete_event_subscription(**name)
        with self.assertAwsError("SubscriptionNotFound"):
            self.rds.describe_event_subscriptions(**name)

    def test_the_selected_events_reach_a_webhook_after_an_outage(self):
        webhook = self.start_webhook()
        self.start_server({"function_urls": {"sns/alerts": f"http://127.0.0.1:{webhook.server_port}/"}})
        self.create_group("early")
        self.rds.create_event_subscription(SubscriptionName="groups", SnsTopicArn=TOPIC, SourceType="db-parameter-group",
                                           SourceIds=["early", "first", "last"], EventCategories=["creation"])
        for name in "first", "other":
            self.create_group(name)
        self.rds.delete_db_parameter_group(DBParameterGroupName="first")
        self.create_group("last")
        eventually(lambda: webhook.refused, TIMEOUT_S, "the first attempt")
        webhook.accepts = True
        eventually(lambda: len(webhook.messages) >= 2, TIMEOUT_S, "two events")
        self.assertEqual([(message["Source ARN"], message["Event Category"]) for message in webhook.messages],
                         [(f"arn:aws:rds:{REGION}:{ACCOUNT}:pg:{name}", "creation") for name in ("first", "last")])

    @slow
    def test_events_are_published_to_sns(self):
        moto = self.enterContext(Moto())
        sns, sqs = moto.client("sns"), moto.client("sqs")
        topic, queue = sns.create_topic(Name="alerts")["TopicArn"], sqs.create_queue(QueueName="alerts")["QueueUrl"]
        sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=topic.replace(":sns:", ":sqs:"), Attributes={"RawMessageDelivery": "true"})
        self.start_server(moto.aws)
        self.rds.create_event_subscription(SubscriptionName="all", SnsTopicArn=topic, EventCategories=["creation"])
        self.create_group("published")
        (message,) = eventually(lambda: sqs.receive_message(QueueUrl=queue).get("Messages"), TIMEOUT_S, "the event")
        self.assertEqual(json.loads(message["Body"])["Source ID"], "published")
