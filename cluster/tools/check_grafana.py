#!/usr/bin/env python3
"""Runs every query of the dashboards in cluster/grafana against a real PostgreSQL and a real node.

The SQL runs as the role of reader.sql, and the requests carry a key that can only read. The script expands variables
and macros as Grafana's documentation describes; it does not start Grafana. Exits with 1 if a query fails, lacks a
column or finds nothing, if the role can write, or if the view point_readings differs from the node's exports.
"""

import argparse
import functools
import json
import pathlib
import re
import time
import urllib.parse
from collections.abc import Iterator
from typing import Any

from live.node import Node, temporary_node
from live.postgres import psql, temporary_postgres
from live.waiting import expect, wait_until

EXAMPLES = """examples:
  cluster/tools/check_grafana.py --program .build/release/starling
"""
FOLDER = pathlib.Path(__file__).parent.parent / "grafana"
ADMIN_KEY = "starling_of-the-script-that-sends-readings"
READ_KEY = "starling_of-the-data-source-of-grafana"
# Names that break a query which does not quote or encode them.
VARIABLES = {"device": "Anna's tank & co/3", "type": "milk[a'b,%]"}


def fill(node: Node) -> None:
    """Gives the device a name, a unit, readings and an alarm."""
    device, metric = (urllib.parse.quote(VARIABLES[name], safe="") for name in ("device", "type"))
    node.ask("PUT", "/limits/cold", json.dumps({"type": VARIABLES["type"], "high": 8, "for": "0s"}).encode())
    for value in (4, 5, 9):
        message = {"device_id": VARIABLES["device"], "metrics": [{"type": VARIABLES["type"], "value": value}]}
        node.ask("POST", "/data", json.dumps(message).encode())
    node.wait_for("the device was not stored", "PATCH", f"/devices/{device}", b'{"name":"Tank","place":"Barn"}')
    node.ask("PATCH", f"/devices/{device}/metrics/{metric}", b'{"unit":"C"}')
    wait_until("the alarm is listed", lambda: json.loads(node.ask("GET", "/alarms")))


def queries(name: str) -> Iterator[Any]:
    dashboard = json.loads((FOLDER / name).read_text())
    yield from (variable["query"] for variable in dashboard["templating"]["list"] if variable["type"] == "query")
    for panel in dashboard["panels"]:
        yield from panel["targets"]


def expanded(text: str) -> str:
    """See Grafana's pages on variable syntax and on the macros of the PostgreSQL data source."""
    start, end = int(time.time()) - 3_600, int(time.time()) + 60
    first, last = (time.strftime("'%Y-%m-%dT%H:%M:%SZ'", time.gmtime(second)) for second in (start, end))
    text = re.sub(r"\$__timeFilter\((.*?)\)", rf"\1 BETWEEN {first} AND {last}", text)
    text = re.sub(r"\$__timeGroupAlias\((.*?), \$__interval\)", r'floor(extract(epoch from \1)/30)*30 AS "time"', text)
    words = {"$__timeFrom()": first, "$__timeTo()": last, "${__from}": f"{start}000", "${__to}": f"{end}000"}
    for name, value in VARIABLES.items():
        words[f"${{{name}:sqlstring}}"] = "'" + value.replace("'", "''") + "'"
        words[f"${{{name}:percentencode}}"] = urllib.parse.quote(value, safe="")
    for word, value in words.items():
        text = text.replace(word, value)
    expect(f"whether {text!r} has an unknown variable", "$" in text, False)
    return text


def check_sql(place: str) -> int:
    for password in ("first", "second"):
        result = psql(f"postgres://postgres@{place}", f"--set=password={password}", f"--file={FOLDER}/reader.sql")
        expect("the errors of reader.sql", (result.returncode, result.stderr), (0, ""))
    reader = f"postgres://starling_reader@{place}"
    texts = [
        expanded(query if isinstance(query, str) else query["rawSql"]) for query in queries("devices-postgresql.json")
    ]

    def finds_rows(text: str) -> bool:
        result = psql(reader, "-c", text)
        expect(f"the errors of {text}", result.stderr, "")
        return bool(result.stdout.strip())

    wait_until("every query finds rows", lambda: all(map(finds_rows, texts)))
    for forbidden in ("DELETE FROM readings", "UPDATE devices SET hidden = true", "TABLE deliveries", "TABLE flock"):
        result = psql(reader, "-c", "SET default_transaction_read_only = off", "-c", forbidden)
        expect(f"whether the role is denied {forbidden}", "permission denied" in result.stderr, True)
    return len(texts)


def edit_history(node: Node, start: int) -> None:
    """Replaces a sensor by one with another unit, and strikes out readings of both and of a formula's operand."""

    def send(device: str, metric: str, readings: dict[int, float]) -> None:
        messages = [
            {"device_id": device, "timestamp": start + second, "metrics": [{"type": metric, "value": value}]}
            for second, value in readings.items()
        ]
        node.ask("POST", "/data", json.dumps(messages).encode())
        wait_until("the store has them", lambda: json.loads(node.ask("GET", "/cluster"))["ledger"]["pending"] == 0)

    def strike(device: str, metric: str, first: int, last: int) -> Any:
        body = {"device_id": device, "type": metric, "from": start + first, "to": start + last, "reason": "Loose"}
        return json.loads(node.ask("POST", "/history/strike", json.dumps(body).encode()))["id"]

    send("old", "f", {second: 40 + second % 7 / 3 for second in range(0, 400, 10)})
    send("new", "c", {second: 4 + second % 3 for second in range(300, 600, 10)})
    node.ask("PATCH", "/devices/old/metrics/f", '{"unit":"°F"}'.encode())
    node.ask("PATCH", "/devices/new/metrics/c", '{"unit":"°C"}'.encode())
    replacement = {"by": "new", "at": start + 350, "metrics": {"f": "c"}}
    node.ask("POST", "/devices/old/replace", json.dumps(replacement).encode())
    strike("old", "f", 20, 50)
    strike("new", "c", 320, 400)
    node.ask("DELETE", f"/history/strike/{strike('new', 'c', 500, 550)}")
    send("new", "c", {360: 17, 365: 18})
    for metric in ("set", "t"):
        send("room", metric, {-20: 1})
    node.ask("PATCH", "/devices/room/metrics/set", b'{"holds_for":"change"}')
    node.ask("PATCH", "/devices/room/metrics/error", b'{"formula":{"operation":"difference","of":["t","set"]}}')
    for second in (0, 100, 200):
        send("room", "set", {second: second})
        send("room", "t", {second + 10: 21, second + 50: 22})
    strike("room", "set", 100, 100)
    strike("room", "t", 210, 210)
    send("room", "t", {210: 23})
    for metric in ("a", "b", "c"):
        send("tank", metric, {-20: 1})
    node.ask("PATCH", "/devices/tank/metrics/sum", b'{"formula":{"operation":"sum","of":["a","b"]}}')
    for metric in ("a", "b", "c"):
        send("tank", metric, {10: 2})
    strike("tank", "c", 10, 10)
    node.ask("PATCH", "/devices/tank/metrics/sum", b'{"formula":{"operation":"sum","of":["a","c"]}}')


def check_view(node: Node, place: str) -> None:
    """Compares `point_readings` with the node's exports."""
    start = int(time.time()) - 700
    edit_history(node, start)

    def agrees(device: str, metric: str) -> bool:
        export = node.ask("GET", f"/history?device_id={device}&type={metric}&from={start - 60}&format=csv").decode()
        rows = [line.split(",") for line in export.splitlines()[1:]]
        query = f"""SELECT to_char(time AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') || ',' || value
            FROM point_readings WHERE device = '{device}' AND metric = '{metric}' ORDER BY time, value"""
        result = psql(f"postgres://starling_reader@{place}", "-At", "-c", query)
        expect("the errors of the view", result.stderr, "")
        viewed = [line.split(",") for line in result.stdout.split()]
        return bool(rows) and [(row[0], float(row[1])) for row in rows] == [(at, float(value)) for at, value in viewed]

    for series in (("new", "c"), ("old", "f"), ("room", "set"), ("room", "error"), ("room", "t"), ("tank", "sum")):
        wait_until(f"the view has the export of {series}", functools.partial(agrees, *series))


def check_requests(node: Node) -> int:
    node.headers = {"Authorization": f"Bearer {READ_KEY}"}
    requests = [query.get("infinityQuery", query) for query in queries("devices-api.json")]
    for request in requests:
        answer = json.loads(node.ask("GET", expanded(request["url"])))
        rows = answer if isinstance(answer, list) else [answer]
        # In JSONata, a field name selects that field of each element and joins the lists.
        if request["root_selector"]:
            rows = [row for element in rows for row in element[request["root_selector"]]]
        expect(f"whether {request['url']} finds rows", bool(rows), True)
        for column in request["columns"]:
            kind = (int, float) if column["type"] == "number" else str
            expect(f"whether {request['url']} has {column}", isinstance(rows[0].get(column["selector"]), kind), True)
    return len(requests)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", metavar="FILE", required=True, help="the program")
    options = parser.parse_args()
    with temporary_postgres() as place:
        flags = [f"--store=postgres://postgres@{place}", f"--api-keys=admin:{ADMIN_KEY},read:{READ_KEY}"]
        with temporary_node(options.program, flags, ADMIN_KEY) as node:
            fill(node)
            count = check_sql(place)
            check_view(node, place)
            print(f"Grafana: {count} queries and {check_requests(node)} requests found their rows")


if __name__ == "__main__":
    main()
