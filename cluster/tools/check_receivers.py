#!/usr/bin/env python3
"""Tests the alerts of a node against Alertmanager, an SMTP server, and stand-ins for chat and paging services.

The stand-ins refuse what their service's documentation forbids. They also fail, hang and answer 429 while the node is
killed and started again. Exits with 1 unless every receiver gets exactly its messages.
"""

import argparse
import shutil
import signal
import sys

EXAMPLES = """examples:
  .build/venv/bin/python cluster/tools/check_receivers.py --program .build/release/starling
  .build/venv/bin/python cluster/tools/check_receivers.py --program .build/release/starling --hold 7200
"""


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", metavar="FILE", required=True, help="the program")
    parser.add_argument(
        "--hold", metavar="S", type=float, default=5, help="seconds that Alertmanager's alarm lasts (5)"
    )
    options = parser.parse_args()
    if not shutil.which("prometheus-alertmanager"):
        sys.exit("Error: there is no program prometheus-alertmanager; install Debian's package of that name")
    try:
        from live import receivers
    except ModuleNotFoundError as missing:
        sys.exit(f"Error: this needs {missing.name}: pip install aiosmtpd")
    # Turn SIGTERM into an exit, so that the servers are stopped too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    receivers.check(options.program, options.hold)


if __name__ == "__main__":
    main()
