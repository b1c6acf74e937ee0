"""The checks of check_influx.py."""

import contextlib
import csv
import json
import logging
import pathlib
import queue
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import influxdb
import influxdb_client
import influxdb_client_3

from live.node import Node, temporary_node
from live.waiting import WAIT_SECONDS, expect, wait_until

ADMIN_KEY = "starling_of-the-script-that-counts-readings"
SENDER_KEY = "starling_of-the-clients-of-influxdb"
VERSION = "1.8.10"
FIRST_SECOND = 1_600_000_000
BATCH_LINES = 100
KILLS = 3
IMPORT_DEVICES = 100
# The client of version 1 doubles its pause each time, so this many attempts last about three minutes.
ATTEMPTS = 15
# The batching clients' settings, with times in milliseconds.
BATCHING = {"batch_size": BATCH_LINES, "retry_interval": 100, "max_retry_delay": 500, "max_retries": 600}

# Writes lines with timestamps in seconds, and returns when the node has acknowledged all of them.
Write = Callable[[list[str]], object]


class Receipts:
    """Collects the results that a batching client reports from its own threads."""

    def __init__(self) -> None:
        self.results: queue.Queue[bytes | Exception] = queue.Queue()
        self.callbacks: dict[str, Any] = {
            "success_callback": lambda _, body: self.results.put(body),
            "error_callback": lambda _, body, error: self.results.put(error),
        }

    def awaited(self, submit: Write) -> Write:
        def write(lines: list[str]) -> None:
            submit(lines)
            missing = len(lines)
            while missing:
                result = self.results.get(timeout=WAIT_SECONDS)
                if isinstance(result, Exception):
                    raise result
                missing -= len(result.splitlines())

        return write


@contextlib.contextmanager
def version_1(node: Node, gzip: bool) -> Iterator[Write]:
    options = {"database": "farm", "gzip": gzip, "retries": ATTEMPTS, "timeout": WAIT_SECONDS}
    with influxdb.InfluxDBClient("127.0.0.1", node.port, "anna", SENDER_KEY, **options) as client:
        expect("the version that influxdb reads", client.ping(), VERSION)
        client.create_database("farm")
        # Home Assistant's two set-up requests.
        client.write_points([])
        expect("the list of databases", list(client.query("SHOW DATABASES;").get_points()), [{"name": "farm"}])
        yield lambda lines: client.write_points(lines, time_precision="s", protocol="line")


@contextlib.contextmanager
def version_2(node: Node, gzip: bool) -> Iterator[Write]:
    receipts = Receipts()
    with influxdb_client.InfluxDBClient(f"{node.url}/influx", SENDER_KEY, org="farm", enable_gzip=gzip) as client:
        expect("the ping of influxdb-client", (client.ping(), client.version()), (True, VERSION))
        expect(
            "the health that influxdb-client reads",
            influxdb_client.HealthService(client.api_client).get_health().status,
            "pass",
        )
        with client.write_api(influxdb_client.WriteOptions(**BATCHING), **receipts.callbacks) as api:
            yield receipts.awaited(lambda lines: api.write("farm", record=lines, write_precision="s"))


@contextlib.contextmanager
def version_3(node: Node, gzip: bool) -> Iterator[Write]:
    receipts = Receipts()
    # This client knows two routes, and each of its two runs takes one.
    batching = influxdb_client_3.WriteOptions(**BATCHING, use_v2_api=not gzip)
    options = influxdb_client_3.write_client_options(write_options=batching, **receipts.callbacks)
    with influxdb_client_3.InfluxDBClient3(
        node.url, database="farm", token=SENDER_KEY, enable_gzip=gzip, write_client_options=options
    ) as client:
        expect("the version that influxdb3-python reads", client.get_server_version(), VERSION)
        yield receipts.awaited(lambda lines: client.write(lines, write_precision="s"))


def line(device: str, number: int) -> str:
    return f'meter,device={device} value={number}i,note="a, b" {FIRST_SECOND + number}'


def expect_stored(node: Node, counts: dict[str, int]) -> None:
    """Checks that the history of each device is exactly the numbers from 0 to its count."""
    wait_until("the node stored its log", lambda: json.loads(node.ask("GET", "/cluster"))["ledger"]["pending"] == 0)
    for device, count in counts.items():
        export = node.ask("GET", f"/history?device_id={device}&type=meter&from={FIRST_SECOND}", accept="text/csv")
        values = [int(row["value"]) for row in csv.DictReader(export.decode().splitlines())]
        expect(f"the number of readings of {device}", len(values), count)
        expect(f"the first wrong reading of {device}", next((v for i, v in enumerate(values) if v != i), None), None)


def write_through_kills(node: Node, writers: dict[str, Write]) -> dict[str, int]:
    """Returns the number of acknowledged readings of each device."""
    counts = dict.fromkeys(writers, 0)
    done = threading.Event()

    def keep_writing(device: str) -> None:
        while not done.is_set():
            writers[device]([line(device, counts[device] + index) for index in range(BATCH_LINES)])
            counts[device] += BATCH_LINES

    def wait_for_batches() -> None:
        goals = {device: count + 2 * BATCH_LINES for device, count in counts.items()}
        wait_until("every client wrote", lambda: all(counts[d] >= goals[d] or runs[d].done() for d in writers))

    with ThreadPoolExecutor(len(writers)) as pool:
        runs = {device: pool.submit(keep_writing, device) for device in writers}
        try:
            for _ in range(KILLS):
                wait_for_batches()
                node.kill_and_restart()
            wait_for_batches()
        finally:
            done.set()
    for run in runs.values():
        run.result()
    return counts


def check_clients(node: Node) -> None:
    with contextlib.ExitStack() as clients:
        writers = {
            f"{connect.__name__}-{'gzip' if gzip else 'plain'}": clients.enter_context(connect(node, gzip))
            for connect in (version_1, version_2, version_3)
            for gzip in (False, True)
        }
        counts = write_through_kills(node, writers)
    expect_stored(node, counts)
    print(f"{len(counts)} clients wrote {sum(counts.values())} readings through {KILLS} kills; each is stored once.")


def check_import(node: Node, total: int) -> None:
    devices = [f"import-{index}" for index in range(min(total, IMPORT_DEVICES))]
    path = pathlib.Path(node.folder, "export.txt")
    with path.open("w") as file:
        file.write("# DDL\nCREATE DATABASE farm WITH NAME autogen\n# DML\n# CONTEXT-DATABASE:farm\n")
        file.writelines(line(devices[index % len(devices)], index // len(devices)) + "\n" for index in range(total))
    login = ["-host=127.0.0.1", f"-port={node.port}", "-username=anna", f"-password={SENDER_KEY}"]
    start = time.monotonic()
    subprocess.run(["influx", *login, "-import", f"-path={path}", "-precision=s"], check=True, timeout=WAIT_SECONDS)
    seconds = time.monotonic() - start
    expect_stored(node, {device: len(range(index, total, len(devices))) for index, device in enumerate(devices)})
    print(f"influx -import sent {total} lines in {seconds:.1f} s; each is stored once.")


def check(program: str, import_lines: int) -> None:
    # The clients warn of each retry.
    logging.disable(logging.WARNING)
    with temporary_node(program, [f"--api-keys=admin:{ADMIN_KEY},ingest:{SENDER_KEY}"], ADMIN_KEY) as node:
        check_clients(node)
        check_import(node, import_lines)
