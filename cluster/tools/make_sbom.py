#!/usr/bin/env python3
"""Prints a CycloneDX 1.5 software bill of materials for a built program.

It lists the Swift runtime, the Swift packages that the build resolved, and the Debian packages of the libraries that
the program loads.
"""

import argparse
import json
import pathlib
import re
import subprocess
import urllib.parse
from collections.abc import Iterator

EXAMPLES = """examples:
  cluster/tools/make_sbom.py --program .build/release/starling > starling.cdx.json
"""
ROOT = pathlib.Path(__file__).resolve().parents[2]
CHART_PACKAGE = "libjs-chart.js"

Component = dict[str, str]


def output(*command: str) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def library(name: str, version: str, path: str) -> Component:
    url = f"pkg:{path}@{urllib.parse.quote(version, safe='')}"
    return {"type": "library", "name": name, "version": version, "purl": url, "bom-ref": url}


def swift_packages() -> Iterator[Component]:
    version = re.findall(r"Swift version (\S+)", output("swift", "--version"))[0]
    yield library("swift", version, "swift/github.com/swiftlang/swift")
    for pin in json.loads((ROOT / "Package.resolved").read_text())["pins"]:
        place = pin["location"].removeprefix("https://").removesuffix(".git")
        yield library(pin["identity"], pin["state"]["version"], f"swift/{place}")


def debian_packages(program: str) -> Iterator[Component]:
    # The search is by name, because dpkg may know a library under /lib or under /usr/lib.
    paths = [pathlib.Path(path) for path in re.findall(r"=> (/\S+)", output("ldd", program))]
    paths = [path for path in paths if path.parent.parts[-2:] != ("swift", "linux")]
    owners = output("dpkg-query", "--search", *(f"*/{path.parent.name}/{path.name}" for path in paths))
    names = sorted({line.split(": ")[0] for line in owners.splitlines()} | {CHART_PACKAGE})
    for line in output("dpkg-query", "--show", "--showformat=${Package} ${Version}\n", *names).splitlines():
        name, version = line.split()
        yield library(name, version, f"deb/debian/{urllib.parse.quote(name, safe='')}")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--program", metavar="FILE", required=True, help="the program")
    program = parser.parse_args().program
    starling = {"type": "application", "name": "starling", "version": output(program, "--version").strip()}
    bill = {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": starling | {"licenses": [{"license": {"id": "Apache-2.0"}}]}},
        "components": [*swift_packages(), *debian_packages(program)],
    }
    print(json.dumps(bill, indent=1))


if __name__ == "__main__":
    main()
