#!/usr/bin/env python3
"""Measures how many MQTT messages a second one reader stores, beside what mosquitto_sub receives.

The script starts a private mosquitto. Each run publishes Tasmota messages with QoS 1 as fast as the broker takes them:
once to mosquitto_sub, which only prints them, and once to a temporary node with the embedded store.
"""

import argparse
import json
import os
import pathlib
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable

from live.node import free_port, temporary_node

EXAMPLES = """examples:
  cluster/tools/bench_mqtt.py --program .build/release/starling
  cluster/tools/bench_mqtt.py --program .build/release/starling --messages 20000 --runs 1
"""
DEVICES = 1000
WAIT_SECONDS = 120
FILTER = "tele/+/SENSOR"
CONNECT = b"\x10\x0d\x00\x04MQTT\x04\x02\x00\x00\x00\x01p"
ANSWER_BYTES = 4


def message(number: int) -> bytes:
    topic = f"tele/device-{number % DEVICES}/SENSOR".encode()
    payload = json.dumps({"DS18B20": {"Temperature": 20 + number % 17 / 10}, "TempUnit": "C"}).encode()
    body = struct.pack(">H", len(topic)) + topic + struct.pack(">H", number % 65535 + 1) + payload
    return bytes([0x32, len(body)]) + body


def wait(what: str, is_done: Callable[[], bool]) -> None:
    end = time.monotonic() + WAIT_SECONDS
    while not is_done():
        if time.monotonic() > end:
            sys.exit(f"Error: waited {WAIT_SECONDS} s for {what}")
        time.sleep(0.05)


def rate(port: int, count: int, has_all: Callable[[], bool]) -> float:
    """Publishes `count` messages. Returns the messages a second, up to the moment at which `has_all` holds."""
    packets = CONNECT + b"".join(map(message, range(count)))
    with socket.create_connection(("127.0.0.1", port), timeout=WAIT_SECONDS) as link:
        start = time.monotonic()
        threading.Thread(target=link.sendall, args=[packets], daemon=True).start()
        link.makefile("rb").read(ANSWER_BYTES * (count + 1))
        wait("the last message", has_all)
        return count / (time.monotonic() - start)


def plain_client(port: int, count: int, log: pathlib.Path) -> float:
    options = ["-V", "5", "-D", "connect", "receive-maximum", "1000", "-i", "plain", "-q", "1", "-C", str(count)]
    command = ["mosquitto_sub", "-h", "127.0.0.1", "-p", str(port), "-t", FILTER, "-W", str(WAIT_SECONDS), *options]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as client:
        wait("the subscription", lambda: FILTER in log.read_text())
        return rate(port, count, lambda: client.poll() == 0)


def starling(port: int, count: int, program: str) -> float:
    with temporary_node(program, [f"--mqtt=mqtt://127.0.0.1:{port}"], None) as node:
        wait("the subscription", lambda: f'"{FILTER}","state":"granted"' in node.ask("GET", "/mqtt").decode())
        return rate(port, count, lambda: json.loads(node.ask("GET", "/cluster"))["ledger"]["stored"] == count)


def compare(broker: str, folder: str, count: int, program: str) -> None:
    port, settings, log = free_port(), pathlib.Path(folder, "settings"), pathlib.Path(folder, "log")
    lines = [f"listener {port} 127.0.0.1", "allow_anonymous true", "max_queued_messages 0"]
    settings.write_text("\n".join([*lines, "log_type information", "log_type subscribe", ""]))
    with log.open("w") as output, subprocess.Popen([broker, "-c", settings], stderr=output) as process:
        try:
            wait("the broker", lambda: " running" in log.read_text())
            plain, stored = plain_client(port, count, log), starling(port, count, program)
        finally:
            process.terminate()
    print(f"stored {stored:,.0f} a second; mosquitto_sub {plain:,.0f}; ratio {stored / plain:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", metavar="FILE", required=True, help="the program")
    parser.add_argument("--messages", metavar="N", type=int, default=200_000, help="messages in a run (200000)")
    parser.add_argument("--runs", metavar="N", type=int, default=3, help="runs (3)")
    options = parser.parse_args()
    broker = shutil.which("mosquitto", path=os.environ["PATH"] + ":/usr/sbin")
    if not broker or not shutil.which("mosquitto_sub"):
        sys.exit("Error: install Debian's packages mosquitto and mosquitto-clients")
    for _ in range(options.runs):
        with tempfile.TemporaryDirectory(prefix="starling-mqtt-") as folder:
            compare(broker, folder, options.messages, options.program)


if __name__ == "__main__":
    main()
