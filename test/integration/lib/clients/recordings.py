"""Records the conversation of a real client with the AWS-compatible APIs, and replays it without the client.

A recording is a YAML file with a list of exchanges. An exchange is a request and the reply that the client accepted.
Two runs of a client give the same recording, because it leaves out all that depends on timing or on chance:

1. Between two changes, each distinct read appears once, with its last reply. A replay repeats the read until it gets that
   reply, as the client did when it polled. These reads are sorted.
2. Of the reply to a change, only the names of the resource are kept, because the rest describes work in progress.
3. Generated values, such as addresses and times, are masked. A value that later requests contain becomes a variable.
4. A list with several pages is the list of all system variables, which changes often. Only its first request is kept,
   and the items are masked.
"""
import contextlib
import difflib
import http.client
import http.server
import json
import os
import re
import string
import threading
import urllib.parse
from xml.etree import ElementTree

import botocore.auth
import botocore.awsrequest
import botocore.credentials
import yaml

from lib.aws import REGION, key_of
from lib.cluster import ROOT, Failure, eventually

DIRECTORY = ROOT / "test/integration/clients/recordings"
TIMEOUT_S = 120
FORM = "application/x-www-form-urlencoded"
RECORDED_HEADERS = ("Content-Type", "X-Amz-Target")
READ = re.compile("Describe|List|Get")
NAME = re.compile(r".*(Identifier|Name|Arn|ARN)|Code|formattedRecords")
OMITTED = re.compile(r"ResponseMetadata|RequestId|Message|(Earliest|Latest)\w+Time")
MASKED = re.compile(r".*(Time|ResourceId|ResourceIdentifier|Port)|CloneGroupId|VersionId|PreferredMaintenanceWindow")
LOOPBACK_ADDRESS = re.compile(r"\b127(\.\d+){3}\b")
REQUEST_TOKEN = "00000000-0000-0000-0000-000000000000"


def parse_xml(element):
    """Returns the text of an element, or its children by name. Children with the same name form a list."""
    if len(element) == 0:
        return element.text or ""
    children = {}
    for child in element:
        children.setdefault(child.tag.rpartition("}")[2], []).append(parse_xml(child))
    return {name: values[0] if len(values) == 1 else values for name, values in children.items()}


def masked(value):
    if isinstance(value, dict) and "Marker" in value:
        return dict.fromkeys(value, "masked")
    if isinstance(value, dict):
        return {name: "masked" if MASKED.fullmatch(name) else masked(member) for name, member in value.items() if not OMITTED.fullmatch(name)}
    if isinstance(value, list):
        return [masked(element) for element in value]
    return LOOPBACK_ADDRESS.sub("masked", value) if isinstance(value, str) else value


def names_in(reply):
    names = {name: names_in(member) if isinstance(member, dict) else member for name, member in reply.items()
             if isinstance(member, dict) or NAME.fullmatch(name)}
    return {name: member for name, member in names.items() if member != {}}


def action_of(request):
    return request["parameters"].get("Action") or request["headers"].get("X-Amz-Target", "").rpartition(".")[2] or request["path"]


def is_read(request):
    return READ.match(action_of(request)) is not None


def as_yaml(value):
    return yaml.safe_dump(json.loads(json.dumps(value, sort_keys=True)), width=160, default_flow_style=None)


def difference(recorded, actual):
    return "".join(difflib.unified_diff(as_yaml(recorded).splitlines(True), as_yaml(actual).splitlines(True), "recorded", "actual"))


class Conversation:
    """Sends requests to an AwsCluster, and converts requests and replies to and from their recorded form."""

    def __init__(self, cluster):
        self.url = cluster.url()
        self.variables = {"cluster": cluster.id}

    def post(self, path, headers, body):
        """Returns the response and its body."""
        with contextlib.closing(http.client.HTTPConnection(urllib.parse.urlsplit(self.url).netloc, timeout=TIMEOUT_S)) as connection:
            connection.request("POST", path, body, headers)
            response = connection.getresponse()
            return response, response.read()

    def with_variables(self, value):
        text = json.dumps(value)
        for name, generated in self.variables.items():
            text = text.replace(generated, f"${{{name}}}")
        return json.loads(text)

    def recorded_request(self, path, headers, body):
        is_form = headers["Content-Type"].startswith(FORM)
        parameters = dict(urllib.parse.parse_qsl(body.decode(), keep_blank_values=True)) if is_form else json.loads(body)
        if "ClientRequestToken" in parameters:
            parameters["ClientRequestToken"] = REQUEST_TOKEN
        return {"service": re.search(r"/([\w-]+)/aws4_request", headers["Authorization"]).group(1), "path": path,
                "headers": {name: headers[name] for name in RECORDED_HEADERS if name in headers}, "parameters": self.with_variables(parameters)}

    def recorded_reply(self, request, status, body):
        members = parse_xml(ElementTree.fromstring(body)) if body.startswith(b"<") else json.loads(body)
        if "ARN" in members:  # The ARN of a secret has a random suffix.
            self.variables["secret_arn"] = members["ARN"]
        members = self.with_variables(masked(members))
        return {"status": status, "members": members if is_read(request) else names_in(members)}

    def send(self, request):
        """Signs and sends a recorded request. Returns the reply in its recorded form, and its body."""
        parameters = json.loads(string.Template(json.dumps(request["parameters"])).safe_substitute(self.variables))
        encode = urllib.parse.urlencode if request["headers"]["Content-Type"].startswith(FORM) else json.dumps
        signed, key = botocore.awsrequest.AWSRequest("POST", self.url + request["path"], request["headers"], encode(parameters).encode()), key_of("admin")
        botocore.auth.SigV4Auth(botocore.credentials.Credentials(key["access_key"], key["secret_key"]), request["service"], REGION).add_auth(signed)
        response, body = self.post(request["path"], dict(signed.headers), signed.data)
        return self.recorded_reply(request, response.status, body), body.decode()


class RelayHandler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        response, reply = self.server.relay(self.path, self.headers, body)
        self.send_response_only(response.status)
        for name, value in response.getheaders():
            if name.lower() != "connection":
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(reply)


class Recorder(http.server.HTTPServer):
    """A context manager that relays the requests at `url` to the cluster, one at a time and unchanged, and records them."""

    def __init__(self, cluster):
        super().__init__(("127.0.0.1", 0), RelayHandler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.conversation = Conversation(cluster)
        self.exchanges, self.reads = [], {}

    def __enter__(self):
        threading.Thread(target=self.serve_forever, daemon=True).start()
        return self

    def __exit__(self, kind, error, trace):
        self.shutdown()
        self.server_close()

    def relay(self, path, headers, body):
        response, reply = self.conversation.post(path, dict(headers), body)
        request = self.conversation.recorded_request(path, headers, body)
        exchange = {"request": request, "response": self.conversation.recorded_reply(request, response.status, reply)}
        if not is_read(request):
            self.exchanges, self.reads = [*self.recording(), exchange], {}
        elif "Marker" not in request["parameters"]:
            self.reads[json.dumps(request, sort_keys=True)] = exchange
        return response, reply

    def recording(self):
        return self.exchanges + [self.reads[key] for key in sorted(self.reads)]

    def check_recording(self, name):
        """Raises Failure if the stored recording differs from this one. With SIXFOLD_RECORD=1, replaces it instead."""
        path = DIRECTORY / f"{name}.yaml"
        if os.environ.get("SIXFOLD_RECORD") == "1":
            path.write_text(f"# Recorded by ../{name}.py with SIXFOLD_RECORD=1. Do not edit this file.\n{as_yaml(self.recording())}")
        elif changes := difference(yaml.safe_load(path.read_text()), self.recording()):
            raise Failure(f"the client works, but {path.name} is stale; run this test with SIXFOLD_RECORD=1 to record it again\n{changes}")


def replay(cluster, name, before=None):
    """Sends the requests of a recording. Raises Failure at the first reply that differs from the recorded one.

    `before` maps an action to a function that does what the recorded test did by other means before that action.
    """
    conversation = Conversation(cluster)
    exchanges = yaml.safe_load((DIRECTORY / f"{name}.yaml").read_text())
    if not exchanges:
        raise Failure(f"{name}.yaml has no requests")
    for exchange in exchanges:
        if prepare := (before or {}).get(action_of(exchange["request"])):
            prepare()
        replay_exchange(conversation, exchange["request"], exchange["response"])


def replay_exchange(conversation, request, expected):
    reply, body = conversation.send(request)

    def is_settled():
        """A client polls while a resource changes, but gives up at an error that it does not expect."""
        nonlocal reply, body
        if reply == expected or reply["status"] not in (200, expected["status"]):
            return True
        reply, body = conversation.send(request)
        return False
    if is_read(request):
        with contextlib.suppress(Failure):
            eventually(is_settled, TIMEOUT_S)
    if reply != expected:
        raise Failure(f"the reply to {request['parameters']} is not the one that the real client accepted. If the change is intended, record "
                      f"again as docs/internals/testing.md describes.\n{difference(expected, reply)}{body[:1000]}")
