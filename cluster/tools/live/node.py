"""Runs a node on free ports and in a temporary folder, for the scripts that test it from outside."""

import contextlib
import os
import pathlib
import random
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Iterator

READY_SECONDS = 30
STOP_SECONDS = 15
# The kernel gives higher ports to outgoing connections, which could take one before its server has started.
PORTS = range(2_000, 7_000)
UNTRIED_PORTS = iter(random.SystemRandom().sample(PORTS, len(PORTS)))


def free_port() -> int:
    """Returns a port that is free for both TCP and UDP, and never the same one twice."""
    for port in UNTRIED_PORTS:
        with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp, contextlib.suppress(OSError):
            tcp.bind(("127.0.0.1", port))
            udp.bind(("127.0.0.1", port))
            return port
    sys.exit(f"Error: no port from {PORTS.start} to {PORTS.stop} is free; stop other tests, and run this again")


class Node:
    """A temporary node and an HTTP client for it."""

    def __init__(self, program: str, flags: list[str], folder: str, key: str | None) -> None:
        self.folder = folder
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.headers = {"Authorization": f"Bearer {key}"} if key else {}
        self.log = pathlib.Path(folder, "node.log")
        places = [f"--store=sqlite:{folder}/s.db", f"--lease=file:{folder}/lease", f"--data-dir={folder}/data"]
        names = ["--name=api", f"--http={self.url[7:]}", f"--gossip=127.0.0.1:{free_port()}"]
        self.command = [program, "node", *names, *places, *flags]
        self.start()

    def start(self) -> None:
        # Keep the caller's settings from affecting the node.
        environment = {k: v for k, v in os.environ.items() if not k.startswith("STARLING_")}
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                self.command,
                stdout=log,
                stderr=log,
                stdin=subprocess.DEVNULL,
                env=environment,
            )

    def ask(
        self, method: str, path: str, body: bytes | None = None, kind: str = "application/json", accept: str = "*/*"
    ) -> bytes:
        headers = self.headers | {"Accept": accept} | ({"Content-Type": kind} if body else {})
        request = urllib.request.Request(self.url + path, body, headers, method=method)
        with urllib.request.urlopen(request, timeout=READY_SECONDS) as answer:
            return bytes(answer.read())

    def wait_for(self, what: str, method: str, path: str, body: bytes | None = None) -> bytes:
        """Repeats a request until it succeeds. Exits with the message `what` on timeout."""
        end = time.monotonic() + READY_SECONDS
        while self.process.poll() is None and time.monotonic() < end:
            try:
                return self.ask(method, path, body)
            except (urllib.error.URLError, OSError):
                time.sleep(0.1)
        sys.exit(f"Error: {what}; the node's log ends with:\n{self.log.read_text()[-4000:]}")

    def wait_until_ready(self) -> None:
        self.wait_for("the node was not ready in time", "GET", "/readyz")

    def kill_and_restart(self) -> None:
        self.process.kill()
        self.process.wait()
        self.start()
        self.wait_until_ready()

    def stop(self) -> None:
        self.process.terminate()
        try:
            self.process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self.process.kill()


@contextlib.contextmanager
def temporary_node(program: str, flags: list[str], key: str | None) -> Iterator[Node]:
    """Yields a node that is ready, and removes it afterwards."""
    program = os.path.abspath(program)
    if not os.access(program, os.X_OK):
        sys.exit(f"Error: there is no program {program}; build it, or name another with --program")
    # Turn SIGTERM into an exit, so that the node is stopped too.
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    with tempfile.TemporaryDirectory(prefix="starling-api-") as folder:
        node = Node(program, flags, folder, key)
        try:
            node.wait_until_ready()
            yield node
        finally:
            node.stop()
