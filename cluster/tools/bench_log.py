#!/usr/bin/env python3
"""Times the monthly log of one place on both stores, and that of a place with a tenth of its devices.

Each device has one series with a reading a minute, under a limit. A time is the median of five requests, of which
the first is given too.
"""

import argparse
import json
import random
import statistics
import time

from live.node import Node, temporary_node
from live.postgres import psql, temporary_postgres
from live.waiting import expect, wait_until

EXAMPLES = """examples:
  cluster/tools/bench_log.py --program .build/release/starling
"""
KEY = "starling_of-the-script-that-times-the-log"
MONTH, START, MINUTES = "2025-03", 1_740_787_200, 31 * 1_440
MINUTES_PER_REQUEST = 240
REQUESTS = 5


def fill(node: Node, devices: int) -> None:
    """Sends the readings in the order of their times, so that they lie in the store as live ones would."""
    noise = random.Random(1)
    for first in range(0, MINUTES, MINUTES_PER_REQUEST):
        messages = [
            {
                "device_id": f"d{device}",
                "timestamp": START + 60 * minute,
                "metrics": [{"type": "t", "value": round(3 + noise.random(), 2)}],
            }
            for minute in range(first, first + MINUTES_PER_REQUEST)
            for device in range(devices)
        ]
        node.wait_for("the readings were refused", "POST", "/data?history=true", json.dumps(messages).encode())
        wait_until(
            "the store has the readings", lambda: json.loads(node.ask("GET", "/cluster"))["ledger"]["pending"] == 0
        )
    for device in range(devices):
        node.ask("PATCH", f"/devices/d{device}", json.dumps({"place": f"Shop/{device % 10}"}).encode())
    node.ask("PUT", "/limits/cold", b'{"type":"t","high":8}')


def seconds(node: Node, place: str, devices: int) -> list[float]:
    times = []
    for _ in range(REQUESTS):
        start = time.monotonic()
        answer = node.ask("GET", f"/report?place={place}&month={MONTH}&time_zone=UTC")
        times.append(time.monotonic() - start)
        count = sum(day["count"] for line in json.loads(answer)["series"] for day in line["days"])
        expect("the readings in the log", count, devices * MINUTES)
    return times


def measure(program: str, database: str | None, devices: int) -> None:
    flags = [f"--api-keys=admin:{KEY}", *([f"--store={database}"] if database else [])]
    with temporary_node(program, flags, KEY) as node:
        fill(node, devices)
        if database:
            psql(database, "-c", "VACUUM ANALYZE")
        times = seconds(node, "Shop", devices)
        whole, tenth = statistics.median(times), statistics.median(seconds(node, "Shop/0", len(range(0, devices, 10))))
        print(
            f"{'PostgreSQL' if database else 'embedded'}: {whole:.2f} s for {devices} series (the first time "
            f"{times[0]:.2f} s), {whole / tenth:.1f} times as long as for a tenth",
            flush=True,
        )


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", metavar="FILE", required=True, help="the program")
    parser.add_argument("--devices", metavar="N", type=int, default=200, help="the number of devices (default: 200)")
    options = parser.parse_args()
    measure(options.program, None, options.devices)
    with temporary_postgres() as place:
        measure(options.program, f"postgres://postgres@{place}", options.devices)


if __name__ == "__main__":
    main()
