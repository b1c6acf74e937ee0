#!/usr/bin/env python3
"""Measures the bytes that a reading and its verdict take in the embedded store.

Sends the readings to a new node as line protocol, oldest first, and divides the size of the stopped store by their
number. Without --recordings, the readings are noise with two decimals.
"""

import argparse
import csv
import datetime
import heapq
import itertools
import json
import pathlib
import random
import sys
import time
from collections.abc import Iterator

from live.node import Node, temporary_node
from live.waiting import wait_until

EXAMPLES = """examples:
  cluster/tools/bench_disk.py --program .build/release/starling --recordings ./recordings
  cluster/tools/bench_disk.py --program .build/release/starling --series 1 --days 365 --every 10
"""
BODY_LINES, MICROSECONDS, DAY_SECONDS = 5000, 1_000_000, 86_400
NOISE_MEAN, NOISE_DEVIATION = 20, 0.3
# The node merges runs into blocks in the background, and gives free pages back.
PACKING_SECONDS = 20
# The newest reading is this old, so that all are history and raise no alarms.
AGE_SECONDS = 3600

# Microseconds relative to the end of the series, the number of the series, and the value.
Reading = tuple[int, int, float]


def microseconds(text: str) -> int:
    moment = datetime.datetime.fromisoformat(text)
    return round(moment.replace(tzinfo=moment.tzinfo or datetime.UTC).timestamp() * MICROSECONDS)


def recording(path: pathlib.Path, series: int) -> list[Reading]:
    with path.open(newline="") as file:
        rows = sorted((microseconds(row["timestamp"]), float(row["value"])) for row in csv.DictReader(file))
    return [(at - rows[-1][0], series, value) for at, value in rows]


def recordings(folder: pathlib.Path) -> Iterator[Reading]:
    try:
        with (folder / "MANIFEST.csv").open(newline="") as file:
            lists = [recording(folder / row["file"], series) for series, row in enumerate(csv.DictReader(file))]
    except (OSError, KeyError, TypeError, ValueError) as error:
        sys.exit(f"Error: {folder} is no folder of recordings (docs/reference/evaluation.md#recordings): {error}")
    return iter(heapq.merge(*lists))


def noise(series_count: int, days: int, every: int, irregular: bool) -> Iterator[Reading]:
    generator = random.Random(1)
    for second in range(-days * DAY_SECONDS, 0, every):
        for series in range(series_count):
            delay = generator.randrange(MICROSECONDS) if irregular else 0
            yield second * MICROSECONDS + delay, series, round(generator.gauss(NOISE_MEAN, NOISE_DEVIATION), 2)


def ledger(node: Node, count: str) -> int:
    return int(json.loads(node.ask("GET", "/cluster"))["ledger"][count])


def store(node: Node, readings: Iterator[Reading]) -> int:
    """Returns how many readings the store has once none is pending."""
    end = (int(time.time()) - AGE_SECONDS) * MICROSECONDS
    lines = (f"level,device_id=d{series} value={value!r} {end + at}" for at, series, value in readings)
    while body := "\n".join(itertools.islice(lines, BODY_LINES)):
        node.wait_for("the node did not take the readings", "POST", "/write?precision=us", body.encode())
    wait_until("all readings are stored", lambda: ledger(node, "pending") == 0)
    return ledger(node, "stored")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", required=True, help="the starling program")
    parser.add_argument("--recordings", type=pathlib.Path, help="a folder as `starling evaluate` reads it")
    parser.add_argument("--series", type=int, default=1, help="of noise (default: 1)")
    parser.add_argument("--days", type=int, default=365, help="of noise (default: 365)")
    parser.add_argument("--every", type=int, default=10, help="seconds between readings of noise (default: 10)")
    parser.add_argument("--irregular", action="store_true", help="delay each reading of noise by up to a second")
    options = parser.parse_args()
    if min(options.series, options.days, options.every) < 1:
        parser.error("--series, --days and --every must be at least 1")
    if options.recordings:
        readings = recordings(options.recordings)
    else:
        readings = noise(options.series, options.days, options.every, options.irregular)
    with temporary_node(options.program, [], None) as node:
        count = store(node, readings)
        if not count:
            sys.exit("Error: the recordings hold no readings")
        time.sleep(PACKING_SECONDS)
        node.stop()
        size = sum(path.stat().st_size for path in pathlib.Path(node.folder).glob("s.db*"))
    print(f"{count} readings in {size} bytes: {size / count:.2f} bytes a reading")


if __name__ == "__main__":
    main()
