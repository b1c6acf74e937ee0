#!/usr/bin/env python3
"""Tries the packages as an operator would, in a clean Debian with systemd and without compiler or checkout.

It installs, sends readings, trains, backs up, removes, purges, restores, upgrades from the released version, runs
`starling setup`, and runs the archive. Needs root, debootstrap, systemd-container and curl. Exits with 1 at the first
step that fails.
"""

import argparse
import json
import lzma
import pathlib
import re
import shutil
import tempfile
import time

from live.debian import TOOLS, Machine, clean_machine, run
from live.waiting import expect, wait_until

EXAMPLES = """examples:
  sudo cluster/tools/check_package.py --deb .build/packages/*.deb --archive .build/packages/*.tar.gz
"""
ROOT = TOOLS.parents[1]
INSTALL = "apt-get install --yes --no-install-recommends"
INSTALL_SECONDS_MAX = 60
INSTALL_MEGABYTES_MAX = 150
EXPOSURE_MAX = 2.0
READINGS = 500
SETTINGS = "/etc/starling/starling.env"
BROKER = "/etc/mosquitto/conf.d/starling.conf"
STORE = "/var/lib/starling/starling.db"


def wait_for_node(machine: Machine) -> None:
    wait_until("the node is ready", lambda: machine.get("/readyz"))


def stored(machine: Machine, device: str) -> int:
    return int(
        sum(row["readings"] for row in json.loads(machine.get("/devices") or "[]") if row["device_id"] == device)
    )


def send(machine: Machine, device: str) -> None:
    start = int(time.time()) - READINGS
    metrics = [[{"type": "temperature", "value": 20 + n * 37 % 100 / 50}] for n in range(READINGS)]
    messages = [{"device_id": device, "timestamp": start + n, "metrics": one} for n, one in enumerate(metrics)]
    answer = machine.get("/data", "--header", "Content-Type: application/json", "--data-binary", json.dumps(messages))
    expect("whether the readings are accepted", bool(answer), True)
    wait_until(f"the readings of {device} are stored", lambda: stored(machine, device) == READINGS)


def check_page(machine: Machine) -> None:
    assets = set(re.findall(r'"(/assets/[^"]+)"', machine.get("/", "--header", "Accept: text/html")))
    expect("whether the page has assets", bool(assets), True)
    for asset in assets | {"/".join(min(assets).split("/")[:3]) + "/chart.js"}:
        expect(f"whether {asset} is served", bool(machine.get(asset)), True)


def check_installation(machine: Machine, download_seconds: float) -> None:
    before, begin = machine.megabytes(), time.monotonic()
    machine.sh(f"{INSTALL} /srv/new.deb")
    wait_for_node(machine)
    seconds, megabytes = download_seconds + time.monotonic() - begin, machine.megabytes() - before
    exposure = float(re.findall(r": (\d+\.\d) ", machine.sh("systemd-analyze security starling | tail -n 1"))[0])
    print(f"installed and ready in {seconds:.0f} s, {megabytes:.0f} MB with dependencies; exposure {exposure}")
    is_within = (seconds < INSTALL_SECONDS_MAX, megabytes < INSTALL_MEGABYTES_MAX, exposure <= EXPOSURE_MAX)
    expect("whether time, size and exposure are within their limits", is_within, (True, True, True))
    check_page(machine)
    send(machine, "first")
    expect("the store's owner", machine.sh(f"stat -c %U {STORE}"), "starling\n")
    machine.sh(f"starling node --config {SETTINGS} --check")
    machine.sh("starling train --type temperature --from store")
    machine.sh("starling models verify /srv/forest.json && starling models import humidity /srv/forest.json")
    models = machine.sh("starling models list")
    expect("whether both models are listed", ("temperature@" in models, "humidity@1" in models), (True, True))
    denials = re.findall(r".*(?:errno=|not permitted|denied).*", machine.sh("journalctl --unit=starling"))
    if not machine.sh("prlimit --nice=25 echo raised 2>/dev/null || true"):
        print("not checked: LimitNICE, because root may not raise limits on this host")
        denials = [line for line in denials if not re.search(r"thread priority .* errno=13$", line)]
    expect("what the unit denies the node", denials, [])
    machine.sh("systemctl kill --signal=KILL starling")
    wait_until("systemd has restarted the node", lambda: machine.sh("systemctl show -P NRestarts starling") == "1\n")
    wait_for_node(machine)
    print("page, readings, training, a scikit-learn forest, and a restart after a kill")


def check_removal(machine: Machine) -> None:
    machine.sh("starling backup /srv/backup && apt-get remove --yes starling")
    expect("the answer of a removed node", machine.get("/livez"), "")
    machine.sh(f"test -s {STORE} && test -s {SETTINGS} && {INSTALL} /srv/new.deb")
    wait_for_node(machine)
    expect("the readings after a removal", stored(machine, "first"), READINGS)
    machine.sh("apt-get purge --yes starling")
    expect("what a purge leaves", machine.sh("find /etc /usr /var/lib -name 'starling*'"), "")
    print("removing keeps data and settings; purging leaves nothing")


def check_restoring(machine: Machine) -> None:
    machine.sh(f"{INSTALL} /srv/new.deb")
    wait_for_node(machine)
    expect("the readings of an empty machine", stored(machine, "first"), 0)
    machine.sh("systemctl stop starling && starling restore /srv/backup --replace && systemctl start starling")
    wait_for_node(machine)
    expect("the restored readings", stored(machine, "first"), READINGS)
    send(machine, "after")
    machine.sh("apt-get purge --yes starling")
    print("a backup is restored into an empty machine")


def check_upgrade(machine: Machine) -> None:
    machine.sh(f"{INSTALL} /srv/old.deb && echo STARLING_NAME=mine >> {SETTINGS} && systemctl restart starling")
    wait_for_node(machine)
    send(machine, "old")
    machine.sh(f"{INSTALL} /srv/new.deb")
    wait_for_node(machine)
    machine.sh("cmp /proc/$(systemctl show -P MainPID starling)/exe /usr/lib/starling/starling")
    expect("whether the settings are kept", '"mine"' in machine.get("/cluster"), True)
    expect("the readings after an upgrade", stored(machine, "old"), READINGS)
    send(machine, "new")
    machine.sh("apt-get purge --yes starling")
    print("an upgrade from the released version keeps data and settings")


def check_setup(machine: Machine) -> None:
    machine.sh(f"{INSTALL} /srv/new.deb")
    wait_for_node(machine)
    said = machine.sh("starling setup --name Jo --no-network --broker 2>&1")
    link = re.findall(r"(/invitation/\S+)", said)[0]
    expect("whether the link leads to its page", "Choose a password" in machine.get(link), True)
    expect("the answer without a key", machine.get("/devices"), "")
    jar = str(machine.root / "srv/cookies")
    cookies = ("--cookie", jar, "--cookie-jar", jar)
    machine.get(link, *cookies, "--data", "password=a+long+password")
    wait_until("the node reads the new broker", lambda: '"connected":true' in machine.get("/mqtt", *cookies))
    expect("whether the manual is served", "<h1" in machine.get("/manual/getting-started.md", *cookies), True)
    fresh = machine.sh(f"cat {BROKER}")
    machine.sh(f"sed -i '/^upgrade_/d; s/_changes false/_changes true/; s/_interval .*/_interval 100/' {BROKER}")
    machine.sh("dpkg --install /srv/new.deb && systemctl is-active mosquitto")
    expect("the settings of 0.3's broker after an upgrade", machine.sh(f"cat {BROKER}"), fresh)
    machine.sh("apt-get purge --yes starling mosquitto")
    print("setup installs a broker, restarts the node, and lets the first administrator in")


def check_archive(machine: Machine) -> None:
    machine.sh("apt-get purge --yes 'libsimdjson*' 'libhiredis*' 'libsnappy*' libjs-chart.js")
    machine.sh("tar -C /opt -xzf /srv/new.tar.gz && ln -s /opt/starling-*/starling /usr/local/bin/")
    machine.sh("systemd-run --working-directory=/tmp starling node")
    wait_for_node(machine)
    check_page(machine)
    send(machine, "unpacked")
    print("the archive runs without Debian's versions of its libraries")


def newest_program(released: pathlib.Path) -> pathlib.Path:
    """The names begin with the release's number, and r10 comes after r9."""
    return max(released.glob("r*-starling.xz"), key=lambda path: int(path.name[1:].partition("-")[0]))


def pack_released(released: pathlib.Path, deb: pathlib.Path, target: pathlib.Path) -> None:
    """Packs the released program, and runs the checks of compatibility on the program of `deb`."""
    with tempfile.TemporaryDirectory() as folder:
        run("dpkg-deb", "--extract", deb, folder)
        program = pathlib.Path(folder, "usr/lib/starling/starling")
        for check in ("interface_kept.py", "open_stored.py"):
            print(run("python3", released / check, program).strip())
        program.write_bytes(lzma.decompress(newest_program(released).read_bytes()))
        run(ROOT / "cluster/package", "deb", "--program", program, "--revision", "0", "--out", f"{folder}/out")
        shutil.move(next(pathlib.Path(folder, "out").iterdir()), target)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--deb", metavar="FILE", type=pathlib.Path, required=True, help="the package")
    parser.add_argument("--archive", metavar="FILE", type=pathlib.Path, required=True, help="the archive")
    parser.add_argument("--released", metavar="FOLDER", type=pathlib.Path, help="the released program and its checks")
    options = parser.parse_args()
    with clean_machine() as machine:
        files = machine.root / "srv"
        shutil.copy(options.deb, files / "new.deb")
        shutil.copy(options.archive, files / "new.tar.gz")
        shutil.copy(ROOT / "Tests/FormatsTests/Models/Parity/d1.json", files / "forest.json")
        if options.released:
            pack_released(options.released.resolve(), options.deb.resolve(), files / "old.deb")
        # The booted machine has no network, so the dependencies are fetched before.
        run("chroot", machine.root, "apt-get", "update")
        begin = time.monotonic()
        run("chroot", machine.root, *INSTALL.split(), "--download-only", "/srv/new.deb")
        download_seconds = time.monotonic() - begin
        if options.released:
            run("chroot", machine.root, *INSTALL.split(), "--download-only", "/srv/old.deb")
        run("chroot", machine.root, "apt-get", "install", "--yes", "--download-only", "mosquitto")
        with machine.booted():
            check_installation(machine, download_seconds)
            check_removal(machine)
            check_restoring(machine)
            if options.released:
                check_upgrade(machine)
            check_setup(machine)
            check_archive(machine)


if __name__ == "__main__":
    main()
