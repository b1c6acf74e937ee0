"""The checks of check_metrics.py."""

import csv
import functools
import http.server
import io
import itertools
import json
import logging
import pathlib
import subprocess
import threading
import urllib.parse
import urllib.request
from collections.abc import Iterable

from opentelemetry.exporter.otlp.proto.http import Compression
from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
from opentelemetry.metrics import CallbackOptions, Observation
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader
from opentelemetry.sdk.resources import Resource

from live.node import Node, free_port, temporary_node
from live.waiting import WAIT_SECONDS, expect, running, wait_until

ADMIN_KEY = "starling_of-the-script-that-counts-readings"
SENDER_KEY = "starling_of-prometheus-and-opentelemetry"
KILLS = 3
SERIES = 50


def stored(node: Node, device: str) -> dict[str, list[float]]:
    """The device's values by metric, oldest first, from the export of many series."""
    query = urllib.parse.urlencode({"devices": device, "format": "csv"})
    series: dict[str, list[float]] = {}
    for row in csv.DictReader(io.StringIO(node.ask("GET", f"/history?{query}").decode("utf-8-sig"))):
        series.setdefault(row["type"], []).append(float(row["value"]))
    return series


class Exporter(http.server.HTTPServer):
    """A target for Prometheus whose values are the number of the scrape. One series vanishes after the first."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Scrape)
        self.scrapes = 0


class Scrape(http.server.BaseHTTPRequestHandler):
    server: Exporter

    def do_GET(self) -> None:
        self.server.scrapes += 1
        lines = [f'level{{tank="t{number}"}} {self.server.scrapes}' for number in range(SERIES)]
        lines += [
            'wait{quantile="0.5"} NaN',
            'wait_bucket{le="1"} 3',
            *(["once 7"] if self.server.scrapes == 1 else []),
        ]
        body = "\n".join([*lines, ""]).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        pass


def agent_command(node: Node, target: Exporter, port: int) -> list[str]:
    job = {
        "job_name": "press",
        "static_configs": [{"targets": [f"127.0.0.1:{target.server_port}"], "labels": {"device_id": "press"}}],
    }
    write = {
        "url": node.url + "/api/v1/write",
        "authorization": {"credentials": SENDER_KEY},
        "queue_config": {"batch_send_deadline": "200ms", "max_backoff": "500ms"},
    }
    settings = {"global": {"scrape_interval": "1s"}, "scrape_configs": [job], "remote_write": [write]}
    pathlib.Path(node.folder, "agent.yml").write_text(json.dumps(settings))
    files = [f"--config.file={node.folder}/agent.yml", f"--storage.agent.path={node.folder}/agent"]
    return ["prometheus", "--enable-feature=agent", *files, f"--web.listen-address=127.0.0.1:{port}"]


class Meter:
    """The OpenTelemetry SDK with a gauge and a rising sum that both hold the number of the export."""

    def __init__(self, node: Node) -> None:
        self.exports = 0
        exporter = OTLPMetricExporter(
            node.url + "/v1/metrics",
            headers={"Authorization": f"Bearer {SENDER_KEY}"},
            timeout=WAIT_SECONDS,
            compression=Compression.Gzip,
        )
        reader = PeriodicExportingMetricReader(exporter, 200, export_timeout_millis=WAIT_SECONDS * 1000)
        self.provider = MeterProvider([reader], Resource.create({"host.name": "pi-4"}))
        meter = self.provider.get_meter("plant")
        self.parts = meter.create_counter("parts")
        self.cycle = meter.create_histogram("cycle.time")
        meter.create_observable_gauge("level", [self.observe])

    def observe(self, options: CallbackOptions) -> Iterable[Observation]:
        self.exports += 1
        self.parts.add(1)
        self.cycle.record(1.5)
        return [Observation(self.exports, {"tank": f"t{number}"}) for number in range(SERIES)]


def is_silent(node: Node, device: str) -> bool:
    alarms = json.loads(node.ask("GET", f"/anomalies?device_id={device}"))
    return any(alarm["kind"] == "silence" and alarm["end"] is None for alarm in alarms)


def has_levels(node: Node, device: str, count: int) -> bool:
    series = stored(node, device)
    return all(count in series.get(f"level[t{number}]", []) for number in range(SERIES))


def expect_levels(node: Node, device: str, count: int) -> dict[str, list[float]]:
    """Returns the device's other series."""
    wait_until(f"the last values of {device} are stored", lambda: has_levels(node, device, count))
    series = stored(node, device)
    for number in range(SERIES):
        expect(f"level[t{number}] of {device}", series.pop(f"level[t{number}]"), list(range(1, count + 1)))
    return series


def expect_no_failed_samples(port: int) -> None:
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=WAIT_SECONDS) as answer:
        counts = {
            line.split("{")[0]: float(line.split()[-1])
            for line in answer.read().decode().splitlines()
            if line.startswith("prometheus_remote")
        }
    for fate in ("failed", "dropped"):
        expect(
            f"the agent's count of {fate} samples", counts.get(f"prometheus_remote_storage_samples_{fate}_total", 0), 0
        )
    expect("whether the agent had to retry", counts["prometheus_remote_storage_samples_retried_total"] > 0, True)


def expect_a_valid_scrape(node: Node, exports: int) -> None:
    text = node.ask("GET", "/metrics/readings?devices=pi-*&types=level*&limit=10")
    subprocess.run(["promtool", "check", "metrics"], input=text, check=True)
    lines = text.decode().splitlines()
    expect("the number of scores", sum(line.startswith("starling_anomaly_score{") for line in lines), 10)
    for line in (
        f'starling_reading{{device="pi-4",type="level[t0]"}} {exports}',
        f"starling_scrape_series_omitted {SERIES - 10}",
    ):
        expect(f"whether the scrape has {line}", line in lines, True)


def check(program: str) -> None:
    logging.getLogger("opentelemetry").setLevel(logging.ERROR)
    flags = [f"--api-keys=admin:{ADMIN_KEY},ingest:{SENDER_KEY}"]
    port = free_port()
    with temporary_node(program, flags, ADMIN_KEY) as node, Exporter() as target:
        threading.Thread(target=target.serve_forever, daemon=True).start()
        with running(agent_command(node, target, port), f"{node.folder}/agent.log"):
            meter = Meter(node)
            for _ in range(KILLS):
                wait_until("both have delivered", functools.partial(has_levels, node, "press", target.scrapes + 1))
                wait_until("the SDK has delivered", functools.partial(has_levels, node, "pi-4", meter.exports + 1))
                node.process.kill()
                scrapes = target.scrapes
                wait_until("the agent has a backlog", lambda s=scrapes: target.scrapes >= s + 2)  # type: ignore[misc]
                node.kill_and_restart()
            meter.provider.shutdown()
            rest = expect_levels(node, "pi-4", meter.exports)
            expect_a_valid_scrape(node, meter.exports)
            target.shutdown()
            target.server_close()
            expect("the agent's other series", set(expect_levels(node, "press", target.scrapes)), {"once", "up"})
            wait_until("the target that is down counts as silent", lambda: is_silent(node, "press"))
            expect_no_failed_samples(port)
    expect("the SDK's other series", set(rest), {"parts", "parts_total"})
    steps = {later - earlier for earlier, later in itertools.pairwise(rest["parts_total"])}
    expect("the steps of the total", (steps, rest["parts_total"][-1] >= meter.exports - 1), ({1}, True))
    expect("whether all rates are positive", all(rate > 0 for rate in rest["parts"]), True)
    print(f"Prometheus as an agent: {SERIES * target.scrapes} samples through {KILLS} kills, each once")
    print(f"OpenTelemetry SDK: {SERIES * meter.exports} data points through {KILLS} kills, each once")
