#!/usr/bin/env python3
"""Runs three sites that are far apart, and checks what --copies promises there. Needs root and PostgreSQL's programs.

The store and the receiver of alarms are at the first site. Each site has a node, and a tank that reports to it four
times a second and is too warm once in every sixth of the run. The third site is cut off for the fourth sixth.
Exits with 1 if a reading is lost, an alarm is not told, or a node is taken for dead outside the cut.
"""

import argparse
import base64
import contextlib
import datetime
import functools
import http.client
import http.server
import json
import os
import pathlib
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, field

from live.sites import Sites

EXAMPLES = """examples:
  sudo cluster/tools/bench_sites.py --program .build/release/starling --minutes 30
"""
SITES, PARTS, CUT_PART = 3, 6, 3
HTTP_PORT, RECEIVER_PORT = 8080, 9000
PAUSE_SECONDS, WARM_SECONDS, START_SECONDS = 0.25, 15, 90
# Gossip needs a few seconds to see that the cut is over, and the cut-off node up to a minute to reach the store.
HEALING_SECONDS, SETTLING_SECONDS = 15, 120


@dataclass
class Record:
    accepted: int = 0
    refused: int = 0
    latencies: dict[bool, list[float]] = field(default_factory=lambda: {False: [], True: []})


def ask(host: str, method: str, path: str, body: object = None) -> tuple[int, bytes]:
    with contextlib.closing(http.client.HTTPConnection(host, HTTP_PORT, timeout=30)) as connection:
        connection.request(method, path, json.dumps(body) if body else None, {"Content-Type": "application/json"})
        answer = connection.getresponse()
        return answer.status, answer.read()


@contextlib.contextmanager
def process(command: list[str], log: pathlib.Path) -> Iterator[None]:
    with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output, cwd="/") as child:
        try:
            yield
        finally:
            child.send_signal(signal.SIGINT)


def start_flock(stack: contextlib.ExitStack, sites: Sites, program: str, folder: pathlib.Path) -> None:
    programs = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin"))
    data, user = folder / "postgres", ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]
    shutil.chown(folder, "postgres")
    subprocess.run([*user, programs / "initdb", "-D", data, "-A", "trust"], check=True, capture_output=True, cwd="/")
    (data / "pg_hba.conf").write_text("local all all trust\nhost all all samenet trust\n")
    server = [*user, str(programs / "postgres"), "-D", str(data), "-h", sites.addresses[0], "-k", str(folder)]
    stack.enter_context(process([*sites.prefix(0), *server], folder / "postgres.log"))
    key = base64.b64encode(os.urandom(32)).decode()
    for site, address in enumerate(sites.addresses):
        flags = [
            f"--name=n{site}",
            f"--zone=site{site}",
            f"--http={address}:{HTTP_PORT}",
            f"--gossip={address}:7946",
            "--join=" + ",".join(f"{other}:7946" for other in sites.addresses),
            f"--store=postgres://postgres@{sites.addresses[0]}/postgres",
            f"--lease=file:{folder}/lease",
            f"--data-dir={folder}/n{site}",
            f"--cluster-key={key}",
            f"--webhook=http://{sites.addresses[0]}:{RECEIVER_PORT}/",
            "--insecure-open",
        ]
        stack.enter_context(process([*sites.prefix(site), program, "node", *flags], folder / f"n{site}.log"))
    deadline = time.monotonic() + START_SECONDS
    while not is_ready(sites):
        if time.monotonic() > deadline:
            sys.exit("Error: the nodes do not start:\n" + (folder / "n2.log").read_text())
        time.sleep(1)


def is_ready(sites: Sites) -> bool:
    try:
        members = json.loads(ask(sites.addresses[0], "GET", "/cluster")[1])["members"]
        limit = ask(sites.addresses[0], "PUT", "/limits/warm", {"type": "t", "high": 8, "for": "5s"})[0]
        return (
            len(members) == SITES and limit < 300 and all(ask(a, "GET", "/readyz")[0] == 200 for a in sites.addresses)
        )
    except OSError:
        return False


def report(host: str, site: int, start: float, part_seconds: float, record: Record) -> None:
    while (elapsed := time.monotonic() - start) < PARTS * part_seconds:
        part, within = divmod(elapsed, part_seconds)
        value = 12 if 0 <= within - part_seconds / 2 < WARM_SECONDS else 4
        # Each part has its own tank, so that its alarm cannot be taken for the return of an earlier one.
        metrics = [{"type": "t", "value": value}]
        tanks = [{"device_id": f"tank-{site}-{int(part)}", "metrics": metrics}]
        tanks += [
            {"device_id": f"tank-{site}-{old}", "metrics": [{"type": "t", "value": 4}]} for old in range(int(part))
        ]
        sent = time.monotonic()
        if ask(host, "POST", "/data", tanks)[0] == 202:
            record.accepted += len(tanks)
            record.latencies[part == CUT_PART].append(time.monotonic() - sent)
        else:
            record.refused += len(tanks)
        time.sleep(PAUSE_SECONDS)


def false_deaths(folder: pathlib.Path, site: int, cut: tuple[float, float]) -> Iterator[str]:
    for line in (folder / f"n{site}.log").read_text().splitlines():
        if '"a member is dead"' in line:
            entry = json.loads(line)
            member, moment = entry["metadata"]["member"], datetime.datetime.fromisoformat(entry["time"]).timestamp()
            if not (cut[0] <= moment <= cut[1] and f"n{SITES - 1}" in (member, f"n{site}")):
                yield f"{member} for n{site} at {entry['time']}"


def listen(address: str, told: set[str]) -> None:
    class Receiver(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            alert = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            if alert["event"] == "start" and alert["kind"] == "anomaly":
                told.add(alert["device_id"])
            self.send_response(204)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    http.server.ThreadingHTTPServer((address, RECEIVER_PORT), Receiver).serve_forever()


def run(sites: Sites, folder: pathlib.Path, part_seconds: float, told: set[str]) -> bool:
    start, records = time.monotonic(), [Record() for _ in range(SITES)]
    threads = [
        sites.start(site, functools.partial(report, sites.addresses[site], site, start, part_seconds, records[site]))
        for site in range(SITES)
    ]
    time.sleep(CUT_PART * part_seconds)
    sites.cut_off, cut_from = SITES - 1, time.time()
    time.sleep(part_seconds)
    sites.cut_off, cut = None, (cut_from, time.time() + HEALING_SECONDS)
    for thread in threads:
        thread.join()
    accepted, deadline = sum(record.accepted for record in records), time.monotonic() + SETTLING_SECONDS
    alarms = {f"tank-{site}-{part}" for site in range(SITES) for part in range(PARTS)}
    count = ["psql", "-h", str(folder), "-U", "postgres", "-Atc", "SELECT count(*) FROM readings"]
    while (stored := int(subprocess.check_output(count))) < accepted or alarms - told:
        if time.monotonic() > deadline:
            break
        time.sleep(1)
    for site, record in enumerate(records):
        for is_cut, times in record.latencies.items():
            cuts = statistics.quantiles(times, n=100)
            figures = f"median {1000 * cuts[49]:.0f} ms, p99 {1000 * cuts[98]:.0f} ms, worst {1000 * max(times):.0f} ms"
            print(f"POST at site {site}, {'during' if is_cut else 'outside'} the cut: {figures}")
        ledger = json.loads(ask(sites.addresses[site], "GET", "/cluster")[1])["ledger"]
        print(f"  refused {record.refused}, single copy {ledger['single_copy']}, duplicates {ledger['duplicates']}")
    deaths = [death for site in range(SITES) for death in false_deaths(folder, site, cut)]
    print(f"false deaths {deaths}")
    print(f"accepted {accepted}, stored {stored}; alarms {len(alarms)}, untold {sorted(alarms - told)}")
    return stored == accepted and alarms <= told and not deaths


def keep_evidence(sites: Sites, folder: pathlib.Path) -> pathlib.Path:
    kept = pathlib.Path(tempfile.mkdtemp(prefix="starling-sites-"))
    (kept / "alarms.json").write_bytes(ask(sites.addresses[0], "GET", "/alarms?state=all")[1])
    for log in folder.glob("*.log"):
        shutil.copy(log, kept)
    return kept


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", required=True, type=os.path.abspath, help="the starling program")
    parser.add_argument("--minutes", type=float, default=30, help="the length of the run, at least 4 (default: 30)")
    parser.add_argument("--round-trip", type=float, default=100, help="between two sites, in ms (default: 100)")
    parser.add_argument("--loss", type=float, default=1, help="of packets, in percent (default: 1)")
    options = parser.parse_args()
    sites = Sites(SITES, options.round_trip / 1000, options.loss / 100)
    told: set[str] = set()
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        stack.enter_context(sites.running())
        sites.enter(0)
        sites.start(0, functools.partial(listen, sites.addresses[0], told))
        start_flock(stack, sites, options.program, folder)
        is_good = run(sites, folder, options.minutes * 60 / PARTS, told)
        if not is_good:
            print("The nodes' logs and alarms are in", keep_evidence(sites, folder))
    sys.exit(0 if is_good else 1)


if __name__ == "__main__":
    main()
