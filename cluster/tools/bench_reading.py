#!/usr/bin/env python3
"""Compares the processor time that two programs need for the same readings.

Both run at once and get each request in turn, so that other work on the machine disturbs them alike.
"""

import argparse
import json
import os
import pathlib
import random

from live.node import Node, temporary_node
from live.waiting import wait_until

EXAMPLES = """examples:
  cluster/tools/bench_reading.py --program .build/release/starling --former .build/released/starling
  cluster/tools/bench_reading.py --program .build/release/starling --former .build/released/starling --rounds 200
"""
DEVICES, WARM_ROUNDS, ROUNDS_PER_WAIT = 2_000, 100, 25


def processor_seconds(node: Node) -> float:
    fields = pathlib.Path(f"/proc/{node.process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def is_stored(nodes: list[Node]) -> bool:
    return not any(json.loads(node.ask("GET", "/cluster"))["ledger"]["pending"] for node in nodes)


def send(nodes: list[Node], rounds: int, noise: random.Random) -> None:
    for left in reversed(range(rounds)):
        readings = [
            {"device_id": f"d{number}", "metrics": [{"type": "t", "value": round(noise.gauss(4, 0.3), 2)}]}
            for number in range(DEVICES)
        ]
        body = json.dumps(readings).encode()
        for node in noise.sample(nodes, len(nodes)):
            node.wait_for("the readings were refused", "POST", "/data", body)
        if left % ROUNDS_PER_WAIT == 0:
            wait_until("all is stored", lambda: is_stored(nodes))


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", required=True, help="the starling program")
    parser.add_argument("--former", required=True, help="the program to compare it with")
    parser.add_argument("--rounds", type=int, default=1_000, help="readings of each device (default: 1000)")
    options = parser.parse_args()
    noise = random.Random(1)
    with temporary_node(options.program, [], None) as new, temporary_node(options.former, [], None) as old:
        send([new, old], WARM_ROUNDS, noise)
        before = {node: processor_seconds(node) for node in (new, old)}
        send([new, old], options.rounds, noise)
        own, former = (processor_seconds(node) - used for node, used in before.items())
        print(f"{options.rounds * DEVICES} readings: {own:.2f} s against {former:.2f} s, or {own / former:.2f} times")


if __name__ == "__main__":
    main()
