#!/usr/bin/env python3
"""Measures what a node costs at the pace of real sensors, which report every ten seconds, and at rest.

rows:
  gateway   bytes written a day for 200 series in one request, beside InfluxDB 1 (needs influxd); 34 minutes a run
  devices   the same from 50 devices, each at its own moment
  idle      the share of a core that a node at rest takes, beside InfluxDB 1 or the program of --former
  flock     the traffic of a member of three at rest; it counts all of loopback, so give it a network of its own
  postgres  WAL and updated rows for a reading of 10,000 devices, beside a bare COPY of the same readings;
            twelve minutes a run, on TimescaleDB if STARLING_TIMESCALE_BIN names the programs of such a server
"""

import argparse
import base64
import contextlib
import os
import pathlib
import statistics
import tempfile
import time
from collections.abc import Callable

from live.node import free_port, temporary_node
from live.postgres import psql, temporary_postgres
from live.steady import BEAT_SECONDS, Plant, Server, influx, starling

EXAMPLES = """examples:
  cluster/tools/bench_steady.py --program .build/release/starling --only gateway --only idle
  unshare --net sh -c 'ip link set lo up; cluster/tools/bench_steady.py --program .build/release/starling'
"""
DAY_SECONDS = 86_400
SMALL_PLANT, LARGE_PLANT = Plant(devices=50, metrics=4), Plant(devices=10_000, metrics=1)
# The readings of so many beats give each metric a model. The pause lets the work that they cause end.
WARM_BEATS, SETTLE_SECONDS = 150, 15
MEMBERS = 3
# PostgreSQL makes a checkpoint every five minutes, after which it writes each changed page whole.
CHECKPOINT_BEATS = 30
# A node saves its states every ten minutes, so a shorter run would leave out what that writes.
WRITING_BEATS_MIN = 66
# The embedded store also tidies its file once after the import that warms it, which would outweigh ten minutes.
EMBEDDED_BEATS_MIN = 198

# Figures by their names.
Figures = dict[str, float]


def written(server: Server) -> int:
    counts = dict(row.split(": ") for row in pathlib.Path(f"/proc/{server.pid}/io").read_text().splitlines())
    return int(counts["write_bytes"])


def processor_seconds(server: Server) -> float:
    threads = pathlib.Path(f"/proc/{server.pid}/task").glob("*/schedstat")
    return sum(int(thread.read_text().split()[0]) for thread in threads) / 1e9


def beside(
    program: str, count: Callable[[Server], float], work: Callable[[list[Server]], None], former: str | None = None
) -> list[float]:
    """Returns by how much a count of Starling and of its peer rises in a second, while both do the same work."""
    with starling(program, []) as ours, starling(former, []) if former else influx() as theirs:
        servers = [ours, theirs]
        SMALL_PLANT.warm(servers, WARM_BEATS)
        time.sleep(SETTLE_SECONDS)
        before, start = [count(server) for server in servers], time.monotonic()
        work(servers)
        seconds = time.monotonic() - start
        return [(count(server) - old) / seconds for server, old in zip(servers, before, strict=True)]


def writes(program: str, beats: int, requests: int) -> Figures:
    beats = max(beats, EMBEDDED_BEATS_MIN)
    ours, theirs = beside(program, written, lambda servers: SMALL_PLANT.report(servers, beats, requests))
    return {"GB a day": ours * DAY_SECONDS / 1e9, "InfluxDB": theirs * DAY_SECONDS / 1e9}


def idle(program: str, beats: int, former: str | None = None) -> Figures:
    ours, theirs = beside(program, processor_seconds, lambda _: time.sleep(beats * BEAT_SECONDS), former)
    return {"% of a core": 100 * ours, "former" if former else "InfluxDB": 100 * theirs, "ratio": ours / theirs}


def loopback_bytes() -> int:
    rows = (row.split() for row in pathlib.Path("/proc/net/dev").read_text().splitlines())
    return next(int(row[1]) for row in rows if row[0] == "lo:")


def flock(program: str, beats: int) -> Figures:
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        key, gossip = base64.b64encode(os.urandom(32)).decode(), [f"127.0.0.1:{free_port()}" for _ in range(MEMBERS)]
        shared = [f"--store=sqlite:{folder}/store", f"--lease=file:{folder}/lease", f"--cluster-key={key}"]
        for index, address in enumerate(gossip):
            own = [f"--name=n{index}", f"--gossip={address}", f"--join={gossip[0]}"]
            stack.enter_context(temporary_node(program, shared + own, None))
        time.sleep(SETTLE_SECONDS)
        before = loopback_bytes()
        time.sleep(beats * BEAT_SECONDS)
        return {"MB sent a day": (loopback_bytes() - before) / MEMBERS / (beats * BEAT_SECONDS) * DAY_SECONDS / 1e6}


def number(url: str, query: str) -> int:
    answer = psql(url, "-c", query)
    answer.check_returncode()
    return int(answer.stdout)


def wal(url: str) -> int:
    return number(url, "SELECT pg_current_wal_insert_lsn() - '0/0'")


def updates(url: str) -> int:
    return number(url, "SELECT sum(n_tup_upd) FROM pg_stat_user_tables")


def bare_wal(url: str, beats: int) -> int:
    """Copies the readings of each beat into a table with the columns and indexes of Starling's."""
    psql(url, "-c", "CREATE TABLE bare (LIKE readings INCLUDING ALL)").check_returncode()
    with tempfile.NamedTemporaryFile() as rows:
        newest = f"SELECT * FROM readings ORDER BY time DESC LIMIT {2 * beats * LARGE_PLANT.series}"
        psql(url, "-c", rf"\copy (SELECT * FROM ({newest}) AS newest ORDER BY time) TO {rows.name}").check_returncode()
        lines = pathlib.Path(rows.name).read_text().splitlines(keepends=True)
        counts = []
        # The first half gives the index its shape.
        for start in range(0, len(lines), LARGE_PLANT.series):
            counts.append(wal(url))
            if len(counts) % CHECKPOINT_BEATS == 0:
                psql(url, "-c", "CHECKPOINT").check_returncode()
            pathlib.Path(rows.name).write_text("".join(lines[start : start + LARGE_PLANT.series]))
            psql(url, "-c", rf"\copy bare FROM {rows.name}").check_returncode()
    return wal(url) - counts[beats]


def postgres(program: str, beats: int) -> Figures:
    beats = max(beats, WRITING_BEATS_MIN)
    with temporary_postgres(prefers_timescale=True) as place:
        url, readings = f"postgres://postgres@{place}", beats * LARGE_PLANT.series
        with starling(program, [f"--store={url}"]) as node:
            LARGE_PLANT.warm([node], beats)
            time.sleep(SETTLE_SECONDS)
            before = wal(url), updates(url)
            LARGE_PLANT.report([node], beats, requests=BEAT_SECONDS)
            # PostgreSQL publishes its counts up to ten seconds late.
            time.sleep(SETTLE_SECONDS)
            spent, updated = wal(url) - before[0], updates(url) - before[1]
        return {
            "bytes of WAL": spent / readings,
            "COPY": bare_wal(url, beats) / readings,
            "rows updated": updated / readings,
        }


ROWS: dict[str, Callable[[str, int], Figures]] = {
    "gateway": lambda program, beats: writes(program, beats, requests=1),
    "devices": lambda program, beats: writes(program, beats, requests=SMALL_PLANT.devices),
    "idle": idle,
    "flock": flock,
    "postgres": postgres,
}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", metavar="FILE", required=True, help="the program")
    parser.add_argument("--former", metavar="FILE", help="an earlier release, as the peer of the row idle")
    parser.add_argument("--only", metavar="ROW", choices=ROWS, action="append", help="a row to measure (default: all)")
    parser.add_argument("--beats", metavar="N", type=int, default=6, help="ten seconds each, for one run (default: 6)")
    parser.add_argument("--runs", metavar="N", type=int, default=3, help="each figure is their median (default: 3)")
    options = parser.parse_args()
    if min(options.beats, options.runs) < 1:
        parser.error("--beats and --runs must be at least 1")
    rows = ROWS | {"idle": lambda program, beats: idle(program, beats, options.former)}
    for row in options.only or rows:
        runs = [rows[row](options.program, options.beats) for _ in range(options.runs)]
        medians = (f"{name} {statistics.median(run[name] for run in runs):.4g}" for name in runs[0])
        print(f"{row}: {', '.join(medians)}", flush=True)


if __name__ == "__main__":
    main()
