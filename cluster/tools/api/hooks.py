"""Schemathesis hooks for constraints that a schema cannot express: byte lengths, times, durations and lines."""

import datetime
import json
import re
import time
from collections.abc import Iterator
from typing import Any

import schemathesis
from hypothesis import strategies

NAME_BYTES_MAX = 64
LINE_PATHS = ("/write", "/api/v2/write", "/api/v3/write_lp")
STATE_BYTES_MAX = 32
EARLIEST = 946_684_800
UNITS = {"s": 1, "m": 60, "h": 3_600, "d": 86_400}
LONGEST = {"/mute": 3_650 * UNITS["d"], "/alarms/{id}/shelve": 7 * UNITS["d"], "/limits/{id}": 7 * UNITS["d"]}

schemathesis.serializer.alias("application/x-protobuf", "application/octet-stream")


def rfc3339(seconds: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


# Readings need a time between 2000 and now. All other `date-time` fields accept that range too.
schemathesis.openapi.format("date-time", strategies.integers(EARLIEST, int(time.time())).map(rfc3339))


def strings(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, dict):
        for item in [*value, *value.values()]:
            yield from strings(item)
    elif isinstance(value, list):
        for item in value:
            yield from strings(item)


def is_good(case: schemathesis.Case[Any]) -> bool:
    return case.meta is None or case.meta.generation.mode.is_positive


def lasts_too_long(case: schemathesis.Case[Any]) -> bool:
    length = case.body.get("for") if isinstance(case.body, dict) and case.operation.path in LONGEST else None
    if not isinstance(length, str):
        return False
    seconds = sum(int(count) * UNITS[unit] for count, unit in re.findall("([0-9]+)([smhd])", length))
    return seconds > LONGEST[case.operation.path]


def is_empty_limit(case: schemathesis.Case[Any]) -> bool:
    """Whether a limit has neither bounds nor states, or both, or bounds that no value lies between."""
    if case.operation.path != "/limits/{id}" or not isinstance(case.body, dict):
        return False
    limit: dict[str, Any] = case.body
    low, high = limit.get("low"), limit.get("high")
    if (low is None and high is None) == (limit.get("is") is None):
        return True
    return low is not None and high is not None and low >= high


def has_long_state(value: object) -> bool:
    if isinstance(value, dict):
        words = strings([value.get("is"), value.get("state")])
        is_long = any(len(word.encode("utf-8", "replace")) > STATE_BYTES_MAX for word in words)
        return is_long or has_long_state(value.get("metrics"))
    return isinstance(value, list) and any(has_long_state(item) for item in value)


@schemathesis.hook
def filter_case(context: schemathesis.HookContext, case: schemathesis.Case[Any]) -> bool:
    """Drops cases that fit the schema but are invalid: names over the byte limit, long durations, empty limits."""
    if not is_good(case):
        return True
    # A schema cannot require `since` to be in the past, and to come with a reason.
    if case.operation.path == "/limits/{id}" and "since" in (case.query or {}):
        return False
    if lasts_too_long(case) or is_empty_limit(case) or has_long_state(case.body):
        return False
    parts = [case.path_parameters, case.query, case.body if isinstance(case.body, (dict, list)) else None]
    return all(len(text.encode("utf-8", "replace")) <= NAME_BYTES_MAX for part in parts for text in strings(part))


def in_time(message: object) -> None:
    """Moves a message's timestamp between 2000 and now. Not all timestamps come from the format registered above."""
    if not isinstance(message, dict):
        return
    stamp = message.get("timestamp")
    now = int(time.time())
    if isinstance(stamp, (int, float)) and not isinstance(stamp, bool):
        message["timestamp"] = EARLIEST + abs(stamp) % (now - EARLIEST)
    elif isinstance(stamp, str):
        try:
            seconds = datetime.datetime.fromisoformat(stamp).timestamp()
        except ValueError:
            return
        if not EARLIEST <= seconds <= now:
            message["timestamp"] = rfc3339(now)


def end_soon(shelving: object) -> None:
    """Moves a shelving's `until` into the next week, and drops the `for` that it excludes."""
    if isinstance(shelving, dict) and shelving.get("until") is not None:
        shelving["until"] = rfc3339(int(time.time()) + UNITS["d"])
        shelving.pop("for", None)


def keep_local(case: schemathesis.Case[Any]) -> None:
    """The node calls the address of a receiver or a broker, so a generated one is replaced by the node's own."""
    if isinstance(case.body, dict) and isinstance(address := case.body.get("address"), str):
        own = case.operation.schema.get_base_url().rstrip("/")
        is_broker = case.operation.path == "/broker"
        case.body["address"] = own.replace("http", "mqtt", 1) if is_broker else f"{own}/health?{len(address)}"


@schemathesis.hook
def before_call(context: schemathesis.HookContext, case: schemathesis.Case[Any], kwargs: dict[str, Any]) -> None:
    if case.operation.path in LINE_PATHS and is_good(case):
        # The schema describes lines as any string, so send the string as a field of a valid line.
        case.body = f"temperature,device=device-00 value=20,note={json.dumps(str(case.body))}"
    is_otlp_json = case.operation.path == "/v1/metrics" and case.media_type == "application/json"
    if is_otlp_json and is_good(case) and not isinstance(case.body, dict):
        # Only protobuf can be empty, and OTLP always needs a Content-Type. A schema can require neither.
        case.body = {}
    if case.media_type == "application/x-protobuf" and is_good(case):
        # The schema describes a message as any bytes, so substitute a valid one without samples.
        case.body = "\x00" if case.operation.path == "/api/v1/write" else "\x0a\x00"
    if case.operation.label == "POST /names" and is_good(case):
        # The schema describes a sheet as any string, so substitute a valid one.
        case.body = "device_id,name\ndevice-00,Milk tank\n"
    if case.operation.path.startswith("/ingest/") and is_good(case):
        # The schema describes a payload as any JSON, but it needs a device from itself or from the query.
        case.query = {"device": "device-00", **(case.query or {})}
        case.body = {"tempf": "41.5", "note": str(case.body)}
    if case.operation.label in ("PUT /receivers/{name}", "PUT /broker"):
        keep_local(case)
    if case.operation.path == "/alarms/{id}/shelve" and is_good(case):
        end_soon(case.body)
    if case.operation.path != "/data" or not is_good(case):
        return
    if case.media_type == "application/x-ndjson":
        # The schema describes an NDJSON body as any string, so substitute a valid message.
        line = {"device_id": "device-00", "metrics": [{"type": "temperature", "value": 20}], "note": str(case.body)}
        case.body = json.dumps(line)
    else:
        for message in case.body if isinstance(case.body, list) else [case.body]:
            in_time(message)
