"""Stand-ins for the services that take alerts. Each refuses what its documentation forbids."""

import contextlib
import dataclasses
import datetime
import http.server
import json
import re
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

ROUTING_KEY = "0123456789abcdef0123456789abcdef"
BOT_TOKEN = "123456:ABC-def_1"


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
    return 200, f"{body['message']}\n{body.get('click', '')}"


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
    require(path == "/api/webhooks/1/X?wait=true" and 0 < len(content) <= 2000, "Invalid Form Body")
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

    @property
    def taken(self) -> list[Message]:
        return [message for message in self.requests if 200 <= message.status < 300]


class Handler(http.server.BaseHTTPRequestHandler):
    server: Service

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        message = Message(time.monotonic(), self.headers["Starling-Alert-Id"], body)
        self.server.requests.append(message)
        try:
            require(self.headers["Content-Type"] == "application/json", "not JSON")
            status, message.text = self.server.check(self.path, body)
            answer = self.server.mood(message) or (status, {}, {"ok": True})
        except (ValueError, KeyError) as fault:
            self.server.faults.append(f"{fault!r} in {body}")
            answer = (400, {}, {"error": str(fault)})
        message.status, headers, content = answer
        text = b"" if message.status == 204 else json.dumps(content).encode()
        with contextlib.suppress(OSError):
            self.send_response(message.status)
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
