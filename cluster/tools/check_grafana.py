#!/usr/bin/env python3
"""Runs every query of the dashboards in cluster/grafana against a real PostgreSQL and a real node.

The SQL runs as the role of reader.sql, and the requests carry a key that can only read. The script expands variables
and macros as Grafana's documentation describes; it does not start Grafana. Exits with 1 if a query fails, lacks a
column or finds nothing, or if the role can write.
"""

import argparse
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
            print(f"Grafana: {check_sql(place)} queries and {check_requests(node)} requests found their rows")


if __name__ == "__main__":
    main()
