#!/usr/bin/env python3
"""Tests a node against its OpenAPI document with valid and invalid requests, singly and in sequences.

Schemathesis generates the requests and validates every response. The script starts a temporary node on free ports and
seeds it with devices and a model. Exceptions for single routes are explained in api/schemathesis.toml and api/hooks.py.
Exits with 1 on any mismatch, and prints the request that reproduces it.
"""

import argparse
import json
import os
import pathlib
import subprocess
import sys
import time

from live.node import Node, temporary_node

EXAMPLES = """examples:
  python3 -m venv v && v/bin/pip install schemathesis && v/bin/python check_api.py --program .build/release/starling
  check_api.py --program .build/release/starling --examples 200
  STARLING_API_KEY=k check_api.py --program .build/release/starling --node-flag=--api-keys=k
"""

TOOLS = pathlib.Path(__file__).resolve().parent / "api"
DEVICES = 8
READINGS = 80


def feed(node: Node) -> None:
    """Creates devices with a history, and two versions of their metric's model."""
    now = int(time.time())
    lines = [
        json.dumps(
            {
                "device_id": f"device-{device:02}",
                "timestamp": now - 10 * (READINGS - index),
                "metrics": [{"type": "temperature", "value": 20 + (index * 7 + device) % 10 / 10}],
            }
        )
        for index in range(READINGS)
        for device in range(DEVICES)
    ]
    node.ask("POST", "/data", "\n".join(lines).encode(), "application/x-ndjson")
    node.wait_for("the metric has no model", "GET", "/models/temperature")
    node.wait_for("no second version", "POST", "/models/temperature/train?activate=false")


def schemathesis(node: Node, options: argparse.Namespace) -> int:
    command = [
        sys.executable,
        "-m",
        "schemathesis.cli",
        f"--config-file={TOOLS / 'schemathesis.toml'}",
        "run",
        f"{node.url}/openapi.json",
        f"--max-examples={options.examples}",
        "--no-color",
        "--generation-deterministic",
    ]
    command += [f"--header={name}:{value}" for name, value in node.headers.items()]
    # Schemathesis writes to its working directory, so it runs in the temporary folder and needs a path to the hooks.
    environment = os.environ | {"PYTHONPATH": str(TOOLS), "PYTHONDONTWRITEBYTECODE": "1"}
    return subprocess.run(command, cwd=node.folder, env=environment, stdin=subprocess.DEVNULL, check=False).returncode


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", metavar="FILE", required=True, help="the program")
    parser.add_argument("--examples", metavar="N", type=int, default=10, help="generated requests for each route (10)")
    parser.add_argument("--node-flag", metavar="FLAG", action="append", default=[], help="an extra flag for the node")
    options = parser.parse_args()
    with temporary_node(options.program, options.node_flag, os.environ.get("STARLING_API_KEY")) as node:
        feed(node)
        status = schemathesis(node, options)
        if node.process.poll() is not None:
            print(f"The node exited during the test:\n{node.log.read_text()[-4000:]}", file=sys.stderr)
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
