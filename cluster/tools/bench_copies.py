#!/usr/bin/env python3
"""Measures what the second copy costs: two nodes on this machine, in turns with --copies 1 and --copies 2.

The nodes share an embedded store and encrypt their traffic. Clients post to both, so each node also keeps a copy.
"""

import argparse
import base64
import concurrent.futures
import contextlib
import http.client
import json
import os
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator

from live.node import free_port, temporary_node

EXAMPLES = """examples:
  cluster/tools/bench_copies.py --program .build/release/starling
"""
CLIENTS, DEVICES, METRICS, SAMPLES = 8, 100, 10, 500
SETTLE_SECONDS, PAGE_BYTES = 2, 4096


def body(client: int, devices: int, metrics: int) -> bytes:
    values = [{"type": f"m{metric}", "value": 20.5} for metric in range(metrics)]
    return json.dumps([{"device_id": f"d{client}-{device}", "metrics": values} for device in range(devices)]).encode()


def ask(connection: http.client.HTTPConnection, path: str, content: bytes | None = None) -> tuple[int, bytes]:
    connection.request("POST" if content else "GET", path, content, {"Content-Type": "application/json"})
    answer = connection.getresponse()
    return answer.status, answer.read()


@contextlib.contextmanager
def flock(program: str, copies: int) -> Iterator[list[str]]:
    """Yields the nodes' HTTP addresses."""
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        key, gossip = base64.b64encode(os.urandom(32)).decode(), [f"127.0.0.1:{free_port()}" for _ in range(2)]
        shared = [f"--store=sqlite:{folder}/store", f"--copies={copies}", f"--cluster-key={key}", f"--join={gossip[0]}"]
        own = [[f"--name=n{index}", f"--gossip={address}"] for index, address in enumerate(gossip)]
        nodes = [stack.enter_context(temporary_node(program, shared + flags, None)) for flags in own]
        time.sleep(SETTLE_SECONDS)
        yield [node.url.removeprefix("http://") for node in nodes]


def median_ms(action: Callable[[], object]) -> float:
    times = []
    for _ in range(SAMPLES):
        start = time.perf_counter()
        action()
        times.append(1000 * (time.perf_counter() - start))
        time.sleep(0.002)
    return statistics.median(times)


def sync_ms() -> float:
    with tempfile.TemporaryFile() as file:
        os.posix_fallocate(file.fileno(), 0, SAMPLES * PAGE_BYTES)

        def write() -> None:
            os.write(file.fileno(), bytes(100))
            os.fdatasync(file.fileno())

        return median_ms(write)


def post_for(address: str, client: int, seconds: float) -> int:
    connection, content, end = (
        http.client.HTTPConnection(address),
        body(client, DEVICES, METRICS),
        time.monotonic() + seconds,
    )
    count = 0
    while time.monotonic() < end:
        count += DEVICES * METRICS * (ask(connection, "/data", content)[0] == 202)
    return count


def measure(addresses: list[str], seconds: float) -> dict[str, float]:
    connection, single = http.client.HTTPConnection(addresses[0]), body(0, 1, 1)
    figures = {
        "post_ms": median_ms(lambda: ask(connection, "/data", single)),
        "round_trip_ms": median_ms(lambda: ask(connection, "/livez")),
        "sync_ms": sync_ms(),
    }
    start = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        count = sum(pool.map(lambda client: post_for(addresses[client % 2], client, seconds), range(CLIENTS)))
    figures["accepted_a_second"] = count / (time.monotonic() - start)
    while json.loads(ask(connection, "/cluster?scope=all")[1])["ledger_all"]["pending"]:
        time.sleep(0.05)
    figures["stored_a_second"] = count / (time.monotonic() - start)
    return figures


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", required=True, help="the starling program")
    parser.add_argument("--runs", type=int, default=3, help="for each setting (default: 3)")
    parser.add_argument("--seconds", type=float, default=10, help="of batches in each run (default: 10)")
    options = parser.parse_args()
    runs: dict[int, list[dict[str, float]]] = {1: [], 2: []}
    for copies in [1, 2] * options.runs:
        with flock(options.program, copies) as addresses:
            runs[copies].append(measure(addresses, options.seconds))
    for name in runs[1][0]:
        one, two = (statistics.median(run[name] for run in runs[copies]) for copies in (1, 2))
        print(f"{name}: {one:.2f} with one copy, {two:.2f} with two; ratio {two / one:.2f}")


if __name__ == "__main__":
    main()
