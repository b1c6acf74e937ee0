#!/usr/bin/env python3
"""Tests a node with the official clients of InfluxDB 1, 2 and 3, and with `influx -import`.

The script starts a temporary node that requires a key. Each Python client pings it and writes, with and without gzip.
Then all of them write batches while the node is killed and started again; only their own retries bridge the gaps.
Exits with 1 unless the store holds every reading exactly once.
"""

import argparse
import shutil
import sys

EXAMPLES = """examples:
  .build/venv/bin/python cluster/tools/check_influx.py --program .build/release/starling
  .build/venv/bin/python cluster/tools/check_influx.py --program .build/debug/starling --import-lines 20000
"""


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", metavar="FILE", required=True, help="the program")
    parser.add_argument("--import-lines", metavar="N", type=int, default=1_000_000, help="lines to import (1000000)")
    options = parser.parse_args()
    if not shutil.which("influx"):
        sys.exit("Error: there is no program influx; install Debian's package influxdb-client")
    try:
        from live import influx
    except ModuleNotFoundError as missing:
        sys.exit(f"Error: this needs {missing.name}: pip install influxdb influxdb-client influxdb3-python")
    influx.check(options.program, options.import_lines)


if __name__ == "__main__":
    main()
