"""Boots a clean Debian with systemd in a container that has only loopback."""

import contextlib
import pathlib
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator

from live.waiting import running, wait_until

RELEASE = "bookworm"
TOOLS = pathlib.Path(__file__).resolve().parents[1]
CACHE = TOOLS.parents[1] / ".build/clean-debian"
COMMAND_SECONDS = 900
ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND": "noninteractive"}


def run(*command: str | pathlib.Path, cwd: str = "/") -> str:
    """Returns the command's output, and exits if it fails."""
    result = subprocess.run(
        command, capture_output=True, text=True, timeout=COMMAND_SECONDS, stdin=subprocess.DEVNULL, cwd=cwd
    )
    if result.returncode:
        sys.exit(f"Error: {' '.join(map(str, command))} failed:\n{(result.stdout + result.stderr)[-4000:]}")
    return result.stdout


def minimal_root() -> pathlib.Path:
    """The smallest Debian that boots, made once."""
    if not CACHE.exists():
        mirror, *keys = run(TOOLS / "apt_source.py", RELEASE).split()
        partial = CACHE.with_suffix(".partial")
        shutil.rmtree(partial, ignore_errors=True)
        partial.parent.mkdir(exist_ok=True)
        options = ["--variant=minbase", "--include=systemd,dbus", *(f"--keyring={key}" for key in keys)]
        run("debootstrap", *options, RELEASE, partial, mirror)
        run("chroot", partial, "apt-get", "clean")
        partial.rename(CACHE)
    return CACHE


class Machine:
    def __init__(self, root: pathlib.Path) -> None:
        self.root = root
        self.init = ""

    def sh(self, script: str) -> str:
        variables = [f"{name}={value}" for name, value in ENVIRONMENT.items()]
        return run("nsenter", "--all", f"--target={self.init}", "env", "-i", *variables, "sh", "-ec", script)

    def get(self, path: str, *options: str) -> str:
        """Asks the machine's node with the host's curl. Returns empty text if the request fails."""
        curl = ["curl", "--silent", "--fail", "--noproxy", "*", *options, f"http://127.0.0.1:8080{path}"]
        command = ["nsenter", "--net", f"--target={self.init}", *curl]
        return subprocess.run(command, capture_output=True, text=True, timeout=COMMAND_SECONDS).stdout

    def megabytes(self) -> float:
        """Leaves out apt's downloads, the journal and the files that the check brought."""
        others = [f"--exclude={self.root}/{path}" for path in ("var/cache", "var/log", "srv")]
        return int(run("du", "-sx", "--block-size=1", *others, self.root).split()[0]) / 1e6

    @contextlib.contextmanager
    def booted(self) -> Iterator[None]:
        options = ["--boot", "--private-network", "--register=no", "--keep-unit", "--console=pipe", "--quiet"]
        with running(["systemd-nspawn", f"--directory={self.root}", *options], f"{self.root}.log") as container:

            def has_booted() -> bool:
                if container.poll() is not None:
                    sys.exit(f"Error: Debian did not boot:\n{pathlib.Path(f'{self.root}.log').read_text()}")
                self.init = pathlib.Path(f"/proc/{container.pid}/task/{container.pid}/children").read_text().strip()
                return pathlib.Path(f"/proc/{self.init}/root/run/dbus/system_bus_socket").exists()

            wait_until("Debian has booted", has_booted)
            yield


@contextlib.contextmanager
def clean_machine() -> Iterator[Machine]:
    base = minimal_root()
    with tempfile.TemporaryDirectory(prefix="starling-debian-") as folder:
        root = pathlib.Path(folder, "starling-check")
        run("cp", "-a", base, root)
        yield Machine(root)
