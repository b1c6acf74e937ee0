"""Assertions, waits and child processes for the checks that drive real programs."""

import contextlib
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

WAIT_SECONDS = 300
STOP_SECONDS = 15


def expect(what: str, found: object, wanted: object) -> None:
    if found != wanted:
        sys.exit(f"Error: {what} is {found!r}, not {wanted!r}")


def wait_until(what: str, holds: Callable[[], object]) -> None:
    """Waits until `holds` is true. A connection that fails counts as false."""
    end = time.monotonic() + WAIT_SECONDS
    while True:
        with contextlib.suppress(OSError):
            if holds():
                return
        if time.monotonic() > end:
            sys.exit(f"Error: waited {WAIT_SECONDS} s in vain until {what}")
        time.sleep(0.05)


@contextlib.contextmanager
def running(command: list[str], log: str) -> Iterator[subprocess.Popen[bytes]]:
    """Runs a server for the length of the block."""
    with open(log, "ab") as output:
        process = subprocess.Popen(command, stdout=output, stderr=output, stdin=subprocess.DEVNULL)
    try:
        yield process
    finally:
        process.terminate()
        try:
            process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
