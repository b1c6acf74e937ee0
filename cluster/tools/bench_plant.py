#!/usr/bin/env python3
"""Measures what the size of a plant costs: the start of a node, and an edit's way to another node.

Two nodes share an embedded store. Each device reports once, and has a name and a place.
SQL fills the list of changes.
"""

import argparse
import contextlib
import functools
import json
import shutil
import sqlite3
import statistics
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from live.node import Node, free_port, temporary_node
from live.waiting import wait_until

EXAMPLES = """examples:
  cluster/tools/bench_plant.py --program .build/release/starling
  cluster/tools/bench_plant.py --program .build/release/starling --devices 10000 --places 500 --limits 500
"""
BATCH, EDITS = 10_000, 7


def place(number: int, options: argparse.Namespace) -> str:
    return f"Region {number % options.places % 10}/Shop {number % options.places}"


def limit(number: int, high: float, options: argparse.Namespace) -> dict[str, str | float]:
    return {"type": "t", "place": place(number, options), "high": high}


def put_limit(node: Node, name: str, body: dict[str, str | float]) -> None:
    node.ask("PUT", f"/limits/{name}", json.dumps(body).encode())


def add_limits(node: Node, options: argparse.Namespace) -> None:
    if not options.as_file:
        for number in range(options.limits):
            put_limit(node, f"l{number}", limit(number, 8, options))
        return
    for first in range(0, options.limits, BATCH):
        numbers = range(first, min(first + BATCH, options.limits))
        edits = [{"what": "limit", "id": f"l{number}", "set": limit(number, 8, options)} for number in numbers]
        node.ask("POST", "/changes", json.dumps({"edits": edits}).encode())


def put_receiver(node: Node, name: str, rules: list[str]) -> None:
    receiver = {"address": f"{node.url}/nowhere/{name}", "rules": rules}
    node.ask("PUT", f"/receivers/{name}", json.dumps(receiver).encode())


def fill(node: Node, options: argparse.Namespace) -> None:
    put_receiver(node, "phone", [])
    put_receiver(node, "shop", [f"only place {place(0, options)}"])
    if options.devices_first:
        add_devices(node, options)
    add_limits(node, options)
    if not options.devices_first:
        add_devices(node, options)


def add_devices(node: Node, options: argparse.Namespace) -> None:
    for first in range(0, options.devices, BATCH):
        numbers = range(first, min(first + BATCH, options.devices))
        rows = "".join(f"d{number},Fridge {number},{place(number, options)}\n" for number in numbers)
        node.ask("POST", "/names", f"device_id,name,place\n{rows}".encode(), "text/csv")
        readings = [{"device_id": f"d{number}", "metrics": [{"type": "t", "value": 4}]} for number in numbers]
        node.wait_for("the readings were refused", "POST", "/data", json.dumps(readings).encode())
    wait_until("all is stored", lambda: not json.loads(node.ask("GET", "/cluster"))["ledger"]["pending"])


def add_history(store: str, options: argparse.Namespace) -> None:
    with contextlib.closing(sqlite3.connect(store)) as database, database:
        ids = range(1, options.changes + 1)
        database.executemany("INSERT INTO plant_changes VALUES (?, 0, 'bench', 0, '', NULL, 1, 1)", zip(ids))
        database.executemany(
            "INSERT INTO plant_edits VALUES ('name', ?, '', 'name', 'text=a', 'text=b', ?)",
            ((f"d{change % options.devices}", change) for change in ids),
        )


def seconds(work: Callable[[], object]) -> float:
    begun = time.monotonic()
    work()
    return time.monotonic() - begun


def start(node: Node) -> None:
    node.start()
    wait_until("the node is ready", lambda: node.ask("GET", "/readyz"))


def edit(node: Node, other: Node, path: str, body: dict[str, str]) -> None:
    """Returns when the other node shows the new text for the first device. It answers that from its memory."""
    node.ask("PATCH", path, json.dumps(body).encode())
    text = next(iter(body.values())).encode()
    wait_until("the other node has the edit", lambda: text in other.ask("GET", "/devices/d0"))


def edit_limit(node: Node, other: Node, name: str, body: dict[str, str | float]) -> None:
    """The other node reads the store for this question, so the time lacks the wait for its poll: up to 0.5 s."""
    put_limit(node, name, body)
    high = str(body["high"]).encode()
    wait_until("the other node has the limit", lambda: high in other.ask("GET", "/limits?device_id=d0"))


def edit_rules(node: Node, other: Node, name: str, rules: list[str]) -> None:
    put_receiver(node, name, rules)
    wait_until("the other node has the rule", lambda: rules[-1].encode() in other.ask("GET", "/receivers"))


def report(what: str, times: list[float]) -> None:
    print(f"{what}: on both nodes in {statistics.median(times):.2f} s, at most {max(times):.2f} s")


def measure_edits(node: Node, other: Node, options: argparse.Namespace) -> None:
    limits = [limit(0, 8.5 + n, options) for n in range(EDITS)]
    times = [seconds(functools.partial(edit_limit, node, other, "l0", one)) for one in limits]
    report("a limit is changed", times)
    home = place(0, options)
    rules = [[f"only place {home}", f"00:00-0{1 + n}:00: only high"] for n in range(EDITS)]
    times = [seconds(functools.partial(edit_rules, node, other, "shop", one)) for one in rules]
    report("a shop's phone gets another rule", times)
    home_id = next(one["id"] for one in json.loads(node.ask("GET", "/places")) if one["path"] == home)
    for what, path, member, text in (
        ("a device is moved", "/devices/d0", "place", f"{home}/Corner"),
        ("a place is renamed", f"/places/{home_id}", "name", "Store"),
    ):
        times = [seconds(functools.partial(edit, node, other, path, {member: f"{text} {n}"})) for n in range(EDITS)]
        report(what, times)
    for path in "/changes?device_id=d1", "/changes", "/limits", "/protection", "/places":
        times = [seconds(functools.partial(node.ask, "GET", path)) for _ in range(EDITS)]
        print(f"GET {path}: {statistics.median(times):.3f} s")


def report_wide(what: str, request: Callable[[], object], has_arrived: Callable[[], bool]) -> None:
    """The answer also waits for the author's node to record the consent, so the edit can be in force before it."""
    with ThreadPoolExecutor() as pool:
        answered = pool.submit(seconds, request)
        spread = seconds(lambda: wait_until(what, lambda: has_arrived() or (answered.done() and answered.exception())))
        print(f"{what}: on both nodes in {spread:.2f} s, answered in {answered.result():.2f} s")


def measure_wide_edits(node: Node, other: Node) -> None:
    """Each of these concerns a tenth of the devices, or all."""
    region = next(one["id"] for one in json.loads(node.ask("GET", "/places")) if one["path"] == "Region 0")
    report_wide(
        "a region is renamed",
        lambda: node.ask("PATCH", f"/places/{region}", b'{"name":"North"}'),
        lambda: all(b"North" in one.ask("GET", "/devices/d0") for one in (other, node)),
    )
    report_wide(
        "all devices lose a phone at night",
        lambda: put_receiver(node, "phone", ["night: nothing"]),
        lambda: all(b"night: nothing" in one.ask("GET", "/receivers") for one in (other, node)),
    )
    # The plant may have as many limits as a node allows.
    node.ask("DELETE", "/limits/l0")
    limits: list[dict[str, str | float]] = [{"type": "t", "high": 30.5 + n} for n in range(EDITS)]
    times = [seconds(functools.partial(edit_limit, node, other, "all", one)) for one in limits]
    report("a limit for all devices is set or changed", times)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", required=True, help="the starling program")
    for name, count in ("devices", 100_000), ("places", 5_000), ("limits", 5_000), ("changes", 1_000_000):
        parser.add_argument(f"--{name}", type=int, default=count, help=f"their number (default: {count})")
    parser.add_argument("--devices-first", action="store_true", help="enter the devices before the limits")
    parser.add_argument("--as-file", action="store_true", help="enter many limits in one change, as a file does")
    options = parser.parse_args()
    gossip = f"127.0.0.1:{free_port()}"
    with temporary_node(options.program, [f"--gossip={gossip}"], None) as node:
        print(f"the set-up: {seconds(lambda: fill(node, options)):.1f} s")
        node.stop()
        store = f"{node.folder}/s.db"
        add_history(store, options)
        print(f"a start with a copy: {seconds(lambda: start(node)):.2f} s")
        node.stop()
        shutil.rmtree(f"{node.folder}/data")
        print(f"a start with an empty disk: {seconds(lambda: start(node)):.2f} s")
        flags = ["--name=other", f"--join={gossip}", f"--store=sqlite:{store}", f"--lease=file:{node.folder}/lease"]
        with temporary_node(options.program, flags, None) as other:
            measure_edits(node, other, options)
            measure_wide_edits(node, other)


if __name__ == "__main__":
    main()
