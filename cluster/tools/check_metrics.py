#!/usr/bin/env python3
"""Tests a node with Prometheus as an agent and with the OpenTelemetry SDK.

Both send while the node is killed and started again; only their own retries bridge the gaps. Exits with 1 unless the
store holds every sample exactly once.
"""

import argparse
import shutil
import sys

EXAMPLES = """examples:
  .build/venv/bin/python cluster/tools/check_metrics.py --program .build/release/starling
"""


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", metavar="FILE", required=True, help="the program")
    options = parser.parse_args()
    if not shutil.which("prometheus"):
        sys.exit("Error: there is no program prometheus; install Debian's package of that name")
    try:
        from live import metrics
    except ModuleNotFoundError as missing:
        sys.exit(
            f"Error: this needs {missing.name}: pip install opentelemetry-sdk opentelemetry-exporter-otlp-proto-http"
        )
    metrics.check(options.program)


if __name__ == "__main__":
    main()
