"""Real receivers on loopback: Alertmanager, and an SMTP server with TLS and a login."""

import contextlib
import email
import email.message
import email.policy
import json
import logging
import pathlib
import ssl
import subprocess
import urllib.request
import warnings
from collections.abc import Iterator
from typing import Any

from aiosmtpd import controller, smtp

from live.node import free_port
from live.services import Service
from live.waiting import running, wait_until

MAIL_USER = "starling@farm.example"
MAIL_PASSWORD = "p@ss/word"


def notification(path: str, body: dict[str, Any]) -> tuple[int, str]:
    """Takes what Alertmanager tells its own receiver."""
    return 200, body["status"]


class Alertmanager:
    """An Alertmanager that would resolve any alert without `endsAt` after a second."""

    def __init__(self, folder: str, receiver: Service) -> None:
        self.folder = folder
        self.url = f"http://127.0.0.1:{free_port()}"
        route = {"receiver": "out", "group_by": ["..."], "group_wait": "0s", "group_interval": "1s"}
        receivers = [{"name": "out", "webhook_configs": [{"url": receiver.url}]}]
        settings = {"global": {"resolve_timeout": "1s"}, "route": route, "receivers": receivers}
        pathlib.Path(folder, "alertmanager.yml").write_text(json.dumps(settings))

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        files = [f"--config.file={self.folder}/alertmanager.yml", f"--storage.path={self.folder}/alertmanager"]
        listen = [f"--web.listen-address={self.url[7:]}", "--cluster.listen-address="]
        with running(["prometheus-alertmanager", *files, *listen], f"{self.folder}/alertmanager.log"):
            wait_until("Alertmanager answers", lambda: self.firing() is not None)
            yield

    def firing(self) -> list[dict[str, Any]]:
        with urllib.request.urlopen(self.url + "/api/v2/alerts", timeout=30) as answer:
            return list(json.load(answer))


class Mailboxes:
    """Keeps the mails that the server accepts. It answers `refusal` while `busy` is above zero.

    Like Exchange it offers GSSAPI and NTLM, which fail. Like many a Postfix it wants a full name in EHLO.
    """

    def __init__(self, authority: str) -> None:
        self.authority = authority
        self.port = free_port()
        self.mails: list[email.message.EmailMessage] = []
        self.deferred: list[email.message.EmailMessage] = []
        self.busy = 0
        self.refusal = "451 4.7.1 Try again later"

    def address(self, scheme: str = "smtp", password: str = "p%40ss%2Fword") -> str:
        return f"{scheme}://starling%40farm.example:{password}@127.0.0.1:{self.port}?sslrootcert={self.authority}"

    async def auth_GSSAPI(self, server: Any, arguments: Any) -> Any:  # noqa: N802
        return smtp.AuthResult(success=False, handled=False)

    auth_NTLM = auth_GSSAPI  # noqa: N815

    async def handle_RCPT(self, server: Any, session: Any, envelope: Any, address: str, options: Any) -> str:  # noqa: N802
        if "." not in session.host_name:
            return "504 5.5.2 Helo command rejected: need fully-qualified hostname"
        if address.startswith("gone@"):
            return "550 5.1.1 No such mailbox"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server: Any, session: Any, envelope: Any) -> str:  # noqa: N802
        mail = email.message_from_bytes(envelope.content, policy=email.policy.strict)
        if self.busy:
            self.busy -= 1
            self.deferred.append(mail)
            return self.refusal
        self.mails.append(mail)
        return "250 2.0.0 Queued"


def authenticate(server: Any, session: Any, envelope: Any, mechanism: str, login: Any) -> Any:
    if login.password == b"microsoft":
        refusal = "535 5.7.139 Authentication unsuccessful, basic authentication is disabled"
        return smtp.AuthResult(success=False, handled=False, message=refusal)
    is_known = (login.login.decode(), login.password.decode()) == (MAIL_USER, MAIL_PASSWORD)
    return smtp.AuthResult(success=is_known, handled=False)


@contextlib.contextmanager
def mail_server(folder: str, tls: str = "starttls") -> Iterator[Mailboxes]:
    """`tls` is `starttls`, `implicit` or `none`. Only a server with TLS asks for a login."""
    certificate, key = f"{folder}/{tls}.pem", f"{folder}/{tls}.key"
    new_key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", key]
    subject = ["-subj", "/CN=mail", "-addext", "subjectAltName=IP:127.0.0.1"]
    subprocess.run(
        ["openssl", "req", "-x509", *new_key, *subject, "-out", certificate], check=True, capture_output=True
    )
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(certificate, key)
    login = {"authenticator": authenticate, "auth_required": True}
    options: dict[str, dict[str, Any]] = {
        "starttls": login | {"tls_context": context, "require_starttls": True},
        # aiosmtpd does not count implicit TLS as TLS.
        "implicit": login | {"ssl_context": context, "auth_require_tls": False},
        "none": {},
    }
    warnings.filterwarnings("ignore", module="aiosmtpd")
    logging.getLogger("mail.log").disabled = True
    boxes = Mailboxes(certificate)
    server = controller.Controller(boxes, hostname="127.0.0.1", port=boxes.port, ready_timeout=60, **options[tls])
    server.start()
    try:
        yield boxes
    finally:
        server.stop()
