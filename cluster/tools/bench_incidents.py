#!/usr/bin/env python3
"""Breaks the limits of all devices at once, and measures when each place is told and how fast /alarms answers.

Each region has a receiver, and so has the office. The run fails if one hears too little, too much or twice.
"""

import argparse
import contextlib
import functools
import json
import time

from bench_plant import BATCH, seconds
from live.node import Node, temporary_node
from live.services import Service, serving
from live.waiting import expect, wait_until

EXAMPLES = """examples:
  cluster/tools/bench_incidents.py --program .build/release/starling
  cluster/tools/bench_incidents.py --program .build/release/starling --devices 1000 --places 50 --regions 5
"""
READS, QUIET_SECONDS = 5, 40


def send(node: Node, count: int, value: float) -> None:
    for first in range(0, count, BATCH):
        numbers = range(first, min(first + BATCH, count))
        readings = [{"device_id": f"d{number}", "metrics": [{"type": "t", "value": value}]} for number in numbers]
        node.wait_for("the readings were refused", "POST", "/data", json.dumps(readings).encode())


def fill(node: Node, places: list[str], phones: dict[str, Service], count: int) -> None:
    rows = "".join(f"d{number},{places[number % len(places)]}\n" for number in range(count))
    node.ask("POST", "/names", f"device_id,place\n{rows}".encode(), "text/csv")
    for number, (area, phone) in enumerate(phones.items()):
        receiver = {"address": phone.url, "rules": [f"only place {area}"] if area else []}
        node.ask("PUT", f"/receivers/phone-{number}", json.dumps(receiver).encode())
    node.ask("PUT", "/limits/cold", json.dumps({"type": "t", "high": 8, "for": "0s", "priority": "high"}).encode())
    send(node, count, 4)
    wait_until("all is stored", lambda: not json.loads(node.ask("GET", "/cluster"))["ledger"]["pending"])


def heard(phone: Service) -> set[str]:
    return {place for message in phone.taken for place in message.body.get("places", [])}


def messages(phones: dict[str, Service]) -> int:
    return sum(len({one.delivery for one in phone.taken if one.body["type"] == "t"}) for phone in phones.values())


def measure(node: Node, places: list[str], phones: dict[str, Service], count: int) -> None:
    owed = {area: {place for place in places if place.startswith(area)} for area in phones}
    begun = time.monotonic()
    send(node, count, 20)
    wait_until("each place is told", lambda: all(heard(phone) >= owed[area] for area, phone in phones.items()))
    print(f"each place is told after {time.monotonic() - begun:.1f} s, in {messages(phones)} messages")
    for path in "/alarms", "/alarms?device_id=d1", "/alarms?place=Region+1":
        times = [seconds(functools.partial(node.ask, "GET", path)) for _ in range(READS)]
        print(f"GET {path}: {min(times):.2f} to {max(times):.2f} s")
    before = messages(phones)
    node.stop()
    node.start()
    node.wait_until_ready()
    time.sleep(QUIET_SECONDS)
    expect("the number of messages after a restart", messages(phones), before)
    expect("what the receivers heard of", {area: heard(phone) for area, phone in phones.items()}, owed)
    members = sum(len(alarm.get("members", [])) for alarm in json.loads(node.ask("GET", "/alarms")))
    expect("the number of members", members, count)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", required=True, help="the starling program")
    for name, count in ("devices", 10_000), ("places", 500), ("regions", 25):
        parser.add_argument(f"--{name}", type=int, default=count, help=f"their number (default: {count})")
    options = parser.parse_args()
    regions = [f"Region {number}/" for number in range(options.regions)]
    places = [f"{regions[number % len(regions)]}Shop {number}" for number in range(options.places)]
    with contextlib.ExitStack() as stack:
        phones = {area: stack.enter_context(serving(lambda *_: (200, ""))) for area in ["", *regions]}
        node = stack.enter_context(temporary_node(options.program, [], None))
        fill(node, places, phones, options.devices)
        measure(node, places, phones, options.devices)


if __name__ == "__main__":
    main()
