"""Plays the edge node dairy/line1 and its device tank with pysparkplug, until it is killed.

It sends its births at the start and on request. Each line that is appended to the file of orders is a new level,
which it sends by alias alone, or the word `death` for the tank's.
"""

import argparse
import itertools
import time
from pathlib import Path

import pysparkplug as psp

GROUP, EDGE, DEVICE = "dairy", "line1", "tank"
SESSION = 3
LEVEL_ALIAS = 11
LOOK_PERIOD = 0.05


def metric(name: str | None, datatype: psp.DataType, value: float | str, alias: int | None = None) -> psp.Metric:
    return psp.Metric(timestamp=psp.get_current_timestamp(), name=name, datatype=datatype, value=value, alias=alias)


def message(
    kind: psp.MessageType, payload: psp.NBirth | psp.NDeath | psp.DBirth | psp.DData | psp.DDeath
) -> psp.Message:
    device = DEVICE if kind.name.startswith("D") else None
    topic = psp.Topic(message_type=kind, group_id=GROUP, edge_node_id=EDGE, device_id=device)
    return psp.Message(topic=topic, payload=payload, qos=psp.QoS.AT_MOST_ONCE, retain=False)


class Edge:
    def __init__(self) -> None:
        self.client = psp.Client()
        self.seq = itertools.count()
        self.level = -5

    def connect(self, port: int) -> None:
        death = psp.NDeath(timestamp=None, bd_seq_metric=metric("bdSeq", psp.DataType.INT64, SESSION))
        self.client.set_will(message(psp.MessageType.NDEATH, death))
        commands = psp.Topic(message_type=psp.MessageType.NCMD, group_id=GROUP, edge_node_id=EDGE)
        self.client.subscribe(commands, psp.QoS.AT_LEAST_ONCE, self.obey)
        self.client.connect("127.0.0.1", port=port, callback=lambda _: self.send_births())

    def obey(self, _: psp.Client, command: psp.Message) -> None:
        asked = [(one.name, one.value) for one in getattr(command.payload, "metrics", ())]
        print("command", asked, flush=True)
        if asked == [("Node Control/Rebirth", True)]:
            self.send_births()

    def send_births(self) -> None:
        self.seq, now = itertools.count(), psp.get_current_timestamp()
        own = (metric("bdSeq", psp.DataType.INT64, SESSION), metric("load", psp.DataType.DOUBLE, 0.25, alias=1))
        tank = (
            metric("level", psp.DataType.INT16, self.level, alias=LEVEL_ALIAS),
            metric("Inputs/volts", psp.DataType.FLOAT, 229.01, alias=12),
            metric("pump", psp.DataType.BOOLEAN, value=True, alias=13),
            metric("mode", psp.DataType.STRING, "defrost", alias=14),
        )
        self.client.publish(message(psp.MessageType.NBIRTH, psp.NBirth(now, next(self.seq), own)), include_dtypes=True)
        self.client.publish(message(psp.MessageType.DBIRTH, psp.DBirth(now, next(self.seq), tank)), include_dtypes=True)
        print("born", flush=True)

    def follow(self, order: str) -> None:
        now, seq = psp.get_current_timestamp(), next(self.seq) % 256
        if order == "death":
            self.client.publish(message(psp.MessageType.DDEATH, psp.DDeath(now, seq)))
            return
        self.level = int(order)
        changes = (metric(None, psp.DataType.INT16, self.level, alias=LEVEL_ALIAS),)
        self.client.publish(message(psp.MessageType.DDATA, psp.DData(now, seq, changes)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--orders", type=Path, required=True)
    arguments = parser.parse_args()
    edge = Edge()
    edge.connect(arguments.port)
    with arguments.orders.open() as orders:
        while True:
            if order := orders.readline().strip():
                edge.follow(order)
            else:
                time.sleep(LOOK_PERIOD)


if __name__ == "__main__":
    main()
