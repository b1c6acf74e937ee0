"""Sites on a slow, lossy network: namespaces whose packets all pass through this process. Needs root."""

import collections
import contextlib
import ctypes
import fcntl
import os
import random
import select
import struct
import subprocess
import threading
import time
from collections.abc import Callable, Iterator

TUNSETIFF, IFF_TUN_NO_PI, CLONE_NEWNET = 0x400454CA, 0x1001, 0x40000000
PACKET_BYTES = 2048
LAST_DESTINATION_BYTE = 19


class Sites:
    """Site i has the address 10.78.0.(i + 1)."""

    def __init__(self, count: int, round_trip: float, loss: float) -> None:
        self.names = [f"sites{os.getpid()}n{index}" for index in range(count)]
        self.addresses = [f"10.78.0.{index + 1}" for index in range(count)]
        self.cut_off: int | None = None
        self.delay, self.loss = round_trip / 2, loss
        self.devices: list[int] = []

    def prefix(self, site: int) -> list[str]:
        return ["ip", "netns", "exec", self.names[site]]

    def enter(self, site: int) -> None:
        """Moves the calling thread, and the threads that it starts, to a site."""
        with open(f"/var/run/netns/{self.names[site]}") as namespace:
            if ctypes.CDLL(None).setns(namespace.fileno(), CLONE_NEWNET) != 0:
                raise OSError(f"cannot enter {self.names[site]}")

    def start(self, site: int, work: Callable[[], None]) -> threading.Thread:
        def run() -> None:
            self.enter(site)
            work()

        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        return thread

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        try:
            for site, name in enumerate(self.names):
                subprocess.run(["ip", "netns", "add", name], check=True)
                self.start(site, self.make_device).join()
                for words in (f"addr add {self.addresses[site]}/24 dev wan", "link set wan up", "link set lo up"):
                    subprocess.run(["ip", "-n", name, *words.split()], check=True)
            threading.Thread(target=self.route, daemon=True).start()
            yield
        finally:
            for name in self.names:
                subprocess.run(["ip", "netns", "del", name], check=False)

    def make_device(self) -> None:
        self.devices.append(os.open("/dev/net/tun", os.O_RDWR))
        fcntl.ioctl(self.devices[-1], TUNSETIFF, struct.pack("16sH22x", b"wan", IFF_TUN_NO_PI))

    def route(self) -> None:
        under_way: collections.deque[tuple[float, int, bytes]] = collections.deque()
        while True:
            pause = max(0.0, under_way[0][0] - time.monotonic()) if under_way else None
            for device in select.select(self.devices, [], [], pause)[0]:
                packet = os.read(device, PACKET_BYTES)
                source, target = self.devices.index(device), packet[LAST_DESTINATION_BYTE] - 1
                is_for_a_site = packet[0] >> 4 == 4 and 0 <= target < len(self.devices)
                if is_for_a_site and self.cut_off not in (source, target) and random.random() >= self.loss:
                    under_way.append((time.monotonic() + self.delay, target, packet))
            while under_way and under_way[0][0] <= time.monotonic():
                _, target, packet = under_way.popleft()
                os.write(self.devices[target], packet)
