#!/usr/bin/env python3
"""Backs up both kinds of store while a node takes readings, and restores each backup into an empty place.

The restored node must have every reading that was stored before the backup, and accept new ones. A backup of the wrong
kind, a cut-off one, and a store that is in use or not empty must be refused. Exits with 1 otherwise.
"""

import argparse
import itertools
import json
import os
import pathlib
import subprocess
import tempfile
import threading
import time

from live.node import Node, temporary_node
from live.postgres import psql, temporary_postgres
from live.waiting import expect, wait_until

EXAMPLES = """examples:
  cluster/tools/check_backup.py --program .build/release/starling
"""
READINGS = 5_000
COMMAND_SECONDS = 300


def starling(program: str, *arguments: str, refusal: str = "") -> None:
    """Runs a command that must succeed, or else fail with the text of `refusal`."""
    result = subprocess.run([program, *arguments], capture_output=True, text=True, timeout=COMMAND_SECONDS)
    found = (result.returncode, refusal if refusal in result.stderr and result.returncode else result.stderr)
    expect(f"the end of {arguments}", found, (1 if refusal else 0, refusal))


def send(node: Node, device: str) -> None:
    start = int(time.time()) - READINGS
    lines = "\n".join(f"level,device={device} value={number % 97} {start + number}" for number in range(READINGS))
    node.wait_for("the readings were not accepted", "POST", "/write?precision=s", lines.encode())


def store(node: Node, device: str) -> bytes:
    """Sends readings and returns their export once all are stored."""
    send(node, device)
    wait_until("the readings are stored", lambda: counts(node).get(device) == READINGS)
    return export(node, device)


def counts(node: Node) -> dict[str, int]:
    return {row["device_id"]: row["readings"] for row in json.loads(node.ask("GET", "/devices"))}


def export(node: Node, device: str) -> bytes:
    return node.ask("GET", f"/history?device_id={device}&type=level&from=0", accept="text/csv")


def check(program: str, source: str, target: str, backup: str) -> None:
    with temporary_node(program, [f"--store={source}"], None) as node:
        before = store(node, "before")
        expect("the rows of the export", before.count(b"\n"), READINGS + 1)
        node.ask("PATCH", "/devices/before", b'{"name":"Tank"}')
        done = threading.Event()

        def keep_sending() -> None:
            for number in itertools.takewhile(lambda _: not done.is_set(), range(100)):
                store(node, f"during-{number}")

        sender = threading.Thread(target=keep_sending)
        sender.start()
        try:
            starling(program, "backup", backup, f"--store={source}")
        finally:
            done.set()
            sender.join()
        before = export(node, "before")
        expect("the backup's mode", os.stat(backup).st_mode & 0o777, 0o600)
        starling(program, "backup", backup, f"--store={source}", refusal="exists")
        in_use = "stop it first" if source.startswith("sqlite:") else "Create an empty database"
        starling(program, "restore", backup, f"--store={source}", "--replace", refusal=in_use)
    whole = pathlib.Path(backup).read_bytes()
    pathlib.Path(backup + ".cut").write_bytes(whole[: len(whole) * 3 // 4])
    starling(program, "restore", backup + ".cut", f"--store={target}", refusal="Error")
    if source.startswith("sqlite:"):
        pathlib.Path(backup + ".cut").write_bytes(whole[:-1])
        starling(program, "restore", backup + ".cut", f"--store={target}", refusal="cut off")
    starling(program, "restore", backup, f"--store={target}")
    with temporary_node(program, [f"--store={target}"], None) as node:
        expect("the restored readings", export(node, "before"), before)
        expect("whether the name is restored", b'"Tank"' in node.ask("GET", "/devices"), True)
        store(node, "after")
    print(f"{source.split(':')[0]}: {READINGS} readings and a name are restored; the node stores new ones")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", metavar="FILE", required=True, help="the program")
    program = os.path.abspath(parser.parse_args().program)
    with tempfile.TemporaryDirectory() as folder, temporary_postgres() as old, temporary_postgres() as new:
        check(program, f"sqlite:{folder}/old.db", f"sqlite:{folder}/empty/new.db", f"{folder}/file")
        # The new server has another role, which is no superuser.
        made = psql(f"postgres://postgres@{new}", "-c", "CREATE USER plain", "-c", "CREATE DATABASE own OWNER plain")
        expect("the errors of psql", made.stderr, "")
        target = f"postgres://plain@{new.removesuffix('postgres')}own"
        check(program, f"postgres://postgres@{old}", target, f"{folder}/dump")
        starling(program, "restore", f"{folder}/file", f"--store={target}", refusal="embedded store")
        starling(program, "restore", f"{folder}/dump", f"--store=sqlite:{folder}/x.db", refusal="of PostgreSQL")
        starling(program, "restore", f"{folder}/file", f"--store=sqlite:{folder}/old.db", refusal="--replace")
        starling(program, "restore", f"{folder}/file", f"--store=sqlite:{folder}/empty", "--replace", refusal="folder")
        link = pathlib.Path(folder, "link.db")
        link.symlink_to("old.db")
        for _ in range(2):
            starling(program, "restore", f"{folder}/file", f"--store=sqlite:{link}", "--replace")
        kept = list(pathlib.Path(folder).glob("old.db.replaced-*[0-9]"))
        expect("whether the link remains, and the stores that were kept", (link.is_symlink(), len(kept)), (True, 2))
        expect("the partial files", list(pathlib.Path(folder).rglob("*.partial*")), [])


if __name__ == "__main__":
    main()
