"""Serves Modbus units with pymodbus, and prints when it is ready and when a client comes or goes.

Holding registers 0 to 7 hold `PATTERN`. Input register N of unit U holds 100 * U + N + 1, but for `MISSING`, which is
refused. Every third coil and every second discrete input is on.
"""

import argparse
import asyncio
import functools
import time
from pathlib import Path

from pymodbus import FramerType
from pymodbus.server import ModbusSerialServer, ModbusTcpServer
from pymodbus.simulator import DataType, SimData, SimDevice

PATTERN = [0x4365, 0x028F, 0xC1A4, 0x8001, 0xBF42, 0x3EC3, 0x4051, 0xC8BE]
MISSING = 60
REGISTERS_COUNT = 100


async def hesitate(folder: Path, unit: int, *_: object) -> None:
    """Delays an answer by the seconds in the file `delay-UNIT`, if there is one."""
    try:
        seconds = float((folder / f"delay-{unit}").read_text())
    except (OSError, ValueError):
        return
    await asyncio.sleep(seconds)


def device(unit: int, folder: Path) -> SimDevice:
    def bits(step: int) -> list[SimData]:
        return [SimData(0, values=[index % step == 0 for index in range(32)], datatype=DataType.BITS)]

    inputs = [
        SimData(address, values=100 * unit + address + 1, datatype=DataType.REGISTERS)
        for address in range(REGISTERS_COUNT)
        if address != MISSING
    ]
    holding = [SimData(0, values=PATTERN, datatype=DataType.REGISTERS)]
    return SimDevice(
        unit, simdata=(bits(3), bits(2), holding, inputs), action=functools.partial(hesitate, folder, unit)
    )


def tell_connection(is_open: bool) -> None:
    print("opened" if is_open else "closed", time.time(), flush=True)


async def serve(arguments: argparse.Namespace) -> None:
    devices = [device(unit, arguments.folder) for unit in range(1, arguments.units + 1)]
    server: ModbusSerialServer | ModbusTcpServer
    if arguments.line:
        server = ModbusSerialServer(devices, port=arguments.line, baudrate=9600, ignore_missing_devices=True)
    else:
        server = ModbusTcpServer(
            devices,
            framer=FramerType.RTU if arguments.rtu else FramerType.SOCKET,
            address=("127.0.0.1", arguments.port),
            ignore_missing_devices=True,
            trace_connect=tell_connection,
        )
    await server.serve_forever(background=True)
    print("ready", flush=True)
    await server.serving


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--folder", type=Path, required=True)
    parser.add_argument("--units", type=int, default=1)
    parser.add_argument("--port", type=int)
    parser.add_argument("--rtu", action="store_true", help="send RTU frames over TCP")
    parser.add_argument("--line", help="the path of a serial line")
    asyncio.run(serve(parser.parse_args()))
