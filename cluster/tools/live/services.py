"""Stand-ins for the services that take alerts. Each refuses what its documentation forbids."""

import base64
import contextlib
import dataclasses
import datetime
import http.server
import json
import re
import threading
import time
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any

ROUTING_KEY = "0123456789abcdef0123456789abcdef"
BOT_TOKEN = "123456:ABC-def_1"
TWILIO_ACCOUNT = "AC0123456789abcdef0123456789abcdef"
TWILIO_TOKEN = "fedcba9876543210fedcba9876543210"
WORKFLOW = "/workflows/1/triggers/manual/paths/invoke?sp=%2Ftriggers%2Fmanual%2Frun&sig=X"
GATEWAY_KEY = "gateway-key-1"
PHONE = "+15550100"
JSON = "application/json"
FORM = "application/x-www-form-urlencoded"


@dataclasses.dataclass
class Message:
    """A request as its reader sees it: `text` is what the service would display."""

    time: float
    delivery: str
    body: dict[str, Any]
    status: int = 0
    text: str = ""


def require(holds: object, rule: str) -> None:
    if not holds:
        raise ValueError(rule)


def ntfy(path: str, body: dict[str, Any]) -> tuple[int, str]:
    """https://docs.ntfy.sh/publish/#publish-as-json"""
    require(path == "/", "JSON goes to the root, not to the topic")
    for name in ("topic", "sequence_id"):
        require(re.fullmatch(r"[-_A-Za-z0-9]{1,64}", body[name]), f"invalid {name}")
    require(body["priority"] in range(1, 6) and isinstance(body["tags"], list), "invalid priority or tags")
    require(len(body["message"].encode()) <= 4096 and not body.get("markdown"), "no plain message")
    actions = body.get("actions", [])
    require(len(actions) <= 3 and all(a["action"] == "http" and a["label"] for a in actions), "invalid actions")
    return 200, "\n".join([body["message"], body.get("click", ""), *(action["url"] for action in actions)])


def slack(path: str, body: dict[str, Any]) -> tuple[int, str]:
    """https://docs.slack.dev/messaging/formatting-message-text"""
    text = body["text"]
    require(path == "/services/T/B/X" and 0 < len(text) <= 40_000, "invalid_payload")
    require(body["mrkdwn"] is False and not body.get("link_names"), "text would be read as markup")
    require(not re.search(r"[<>]|&(?!amp;|lt;|gt;)", text), "unescaped control character")
    return 200, text.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&")


def discord(path: str, body: dict[str, Any]) -> tuple[int, str]:
    """https://discord.com/developers/docs/resources/webhook#execute-webhook"""
    content = body["content"]
    require(path == "/api/v10/webhooks/1/X?wait=true" and 0 < len(content) <= 2000, "Invalid Form Body")
    require(body["allowed_mentions"] == {"parse": []}, "mentions would notify")
    require(not re.search(r"[*_~`|<>\[\]@#]", re.sub(r"\\.|https://\S+", "", content)), "unescaped markup")
    return 200, re.sub(r"\\(\W|_)", r"\1", content)


def telegram(path: str, body: dict[str, Any]) -> tuple[int, str]:
    """https://core.telegram.org/bots/api#sendmessage"""
    require(path == f"/bot{BOT_TOKEN}/sendMessage" and body["chat_id"] == "-1001", "chat not found")
    require("parse_mode" not in body and 0 < len(body["text"]) <= 4096, "no plain message")
    units = bytearray(body["text"].encode("utf-16-le"))
    for entity in body["entities"]:
        start, end = 2 * entity["offset"], 2 * (entity["offset"] + entity["length"])
        require(entity["type"] == "code" and 0 <= start < end <= len(units), "invalid entity")
        units[start:end] = bytes(end - start)
    require("@" not in units.decode("utf-16-le"), "a mention outside of code")
    return 200, body["text"]


def pagerduty(path: str, body: dict[str, Any]) -> tuple[int, str]:
    """https://developer.pagerduty.com/docs/send-alert-event"""
    payload = body["payload"]
    require(path == "/v2/enqueue" and body["routing_key"] == ROUTING_KEY, "Invalid routing key")
    require(body["event_action"] in ("trigger", "resolve") and 0 < len(body["dedup_key"]) <= 255, "invalid event")
    require(0 < len(payload["summary"]) <= 1024 and payload["source"], "invalid summary or source")
    require(payload["severity"] in ("critical", "error", "warning", "info"), "invalid severity")
    datetime.datetime.fromisoformat(payload["timestamp"])
    return 202, "\n".join([payload["summary"], *(link["href"] for link in body.get("links", []))])


def teams(path: str, body: dict[str, Any]) -> tuple[int, str]:
    """https://learn.microsoft.com/connectors/teams. Workflows itself answers 202 to anything, and fails later."""
    (attachment,) = body["attachments"]
    card = attachment["content"]
    require(path == WORKFLOW and body["type"] == "message" and len(json.dumps(body)) <= 28_000, "invalid message")
    require(attachment["contentType"] == "application/vnd.microsoft.card.adaptive", "not a card")
    require(card["type"] == "AdaptiveCard" and card["version"] == "1.2", "not a card")
    require(all(block["type"] == "RichTextBlock" for block in card["body"]), "text would be read as Markdown")
    require(all(action["type"] == "Action.OpenUrl" for action in card["actions"]), "an action that needs a bot")
    texts = [run["text"] for block in card["body"] for run in block["inlines"]]
    return 202, "\n".join([*texts, *(action["url"] for action in card["actions"])])


def twilio(path: str, body: dict[str, Any]) -> tuple[int, str]:
    """https://www.twilio.com/docs/messaging/api/message-resource"""
    require(path == f"/2010-04-01/Accounts/{TWILIO_ACCOUNT}/Messages.json", f"The resource {path} was not found")
    require(body["To"] == PHONE and ("From" in body or "MessagingServiceSid" in body), "invalid To or From")
    require(0 < len(body["Body"]) <= 1600, "invalid Body")
    return 201, body["Body"]


def gateway(path: str, body: dict[str, Any]) -> tuple[int, str]:
    """Any other SMS gateway. Like many servers, it echoes an address that it does not know."""
    require(path.split("?")[0] == "/send" and body["key"] == GATEWAY_KEY, f"Cannot handle {path}")
    require(body["to"] == PHONE, "invalid number")
    return 200, body["text"]


def webhook(path: str, body: dict[str, Any]) -> tuple[int, str]:
    return 204, body["reason"]


# Replaces the answer to a valid request: status, headers and body. None accepts the request.
Mood = Callable[[Message], tuple[int, dict[str, str], object] | None]


class Service(http.server.ThreadingHTTPServer):
    """One service on a port of its own."""

    def __init__(self, check: Callable[[str, dict[str, Any]], tuple[int, str]]) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.check = check
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.mood: Mood = lambda _: None
        self.requests: list[Message] = []
        self.faults: list[str] = []
        # None stands for a GET.
        self.content_type: str | None = FORM if check is twilio else JSON
        login = base64.b64encode(f"{TWILIO_ACCOUNT}:{TWILIO_TOKEN}".encode()).decode()
        self.authorization = f"Basic {login}" if check is twilio else None

    @property
    def taken(self) -> list[Message]:
        return [message for message in self.requests if 200 <= message.status < 300]


class Handler(http.server.BaseHTTPRequestHandler):
    server: Service

    def do_GET(self) -> None:
        if self.server.check is ntfy and self.path == "/v1/account":
            self.answer(200, {}, {"limits": {"messages": 17280}, "stats": {"messages_remaining": 17280}})
            return
        self.take(dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(self.path).query)))

    def do_POST(self) -> None:
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.take(dict(urllib.parse.parse_qsl(text)) if self.headers["Content-Type"] == FORM else json.loads(text))

    def take(self, body: dict[str, Any]) -> None:
        message = Message(time.monotonic(), self.headers["Starling-Alert-Id"], body)
        self.server.requests.append(message)
        try:
            require(self.headers["Content-Type"] == self.server.content_type, "wrong content type")
            require(self.headers["Authorization"] == self.server.authorization, "wrong login")
            status, message.text = self.server.check(self.path, body)
            answer = self.server.mood(message) or (status, {}, {"ok": True})
        except (ValueError, KeyError) as fault:
            self.server.faults.append(f"{fault!r} in {body}")
            answer = (400, {}, {"error": str(fault)})
        message.status = answer[0]
        self.answer(*answer)

    def answer(self, status: int, headers: dict[str, str], content: object) -> None:
        text = b"" if status == 204 else json.dumps(content).encode()
        with contextlib.suppress(OSError):
            self.send_response(status)
            for name, value in (headers | {"Content-Length": str(len(text))}).items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(text)

    def log_message(self, format: str, *args: object) -> None:
        pass


@contextlib.contextmanager
def serving(check: Callable[[str, dict[str, Any]], tuple[int, str]]) -> Iterator[Service]:
    with Service(check) as service:
        threading.Thread(target=service.serve_forever, daemon=True).start()
        try:
            yield service
        finally:
            service.shutdown()


def chats(stack: contextlib.ExitStack) -> tuple[dict[str, Service], list[str]]:
    """Starts one stand-in for each service, and returns them with their addresses."""
    forms = (ntfy, slack, discord, telegram, pagerduty, teams)
    by_name = {form.__name__: stack.enter_context(serving(form)) for form in forms}
    return by_name, [
        f"ntfy+{by_name['ntfy'].url}/farm",
        f"slack+{by_name['slack'].url}/services/T/B/X",
        f"discord+{by_name['discord'].url}/api/webhooks/1/X",
        f"telegram:{BOT_TOKEN}@-1001?url={by_name['telegram'].url}",
        f"pagerduty:{ROUTING_KEY}?url={by_name['pagerduty'].url}",
        f"teams+{by_name['teams'].url}{WORKFLOW}",
    ]


def phones(stack: contextlib.ExitStack) -> tuple[dict[str, Service], list[str]]:
    """Starts stand-ins for Twilio and for a gateway of each kind, and returns them with their addresses."""
    by_name = {name: stack.enter_context(serving(gateway)) for name in ("get", "form", "json")}
    by_name["twilio"] = stack.enter_context(serving(twilio))
    by_name["get"].content_type, by_name["form"].content_type = None, FORM
    fields = {"key": GATEWAY_KEY, "to": PHONE, "text": "{text}"}
    form = "&".join(f"{name}={value}" for name, value in fields.items())
    login = f"{TWILIO_ACCOUNT}:{TWILIO_TOKEN}"
    return by_name, [
        f"sms+{by_name['get'].url}/send?{form}",
        f"sms+{by_name['form'].url}/send#{form}",
        f"sms+{by_name['json'].url}/send#{json.dumps(fields)}",
        f"twilio:{login}@{PHONE}?from=+15550199&url={by_name['twilio'].url}",
    ]
