#!/usr/bin/env python3
"""Runs the suites of a Swift Testing bundle, each in a process of its own, chosen by tag and by target.

Tests that drive processes block their threads, so within one process only as many run as there are cores. Swift 6.3
cannot filter by tag either, so this reads the tags from the bundle's list of tests.

Each suite's output goes to LOGS/NAME.log, and a line with its result to LOGS/suites.tsv. Exits with 1 if a suite fails,
if one does not end in time or does not run all its tests, or if none is chosen.
"""

import argparse
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

EXAMPLES = """examples:
  cluster/tools/run_suites.py .build/debug/starlingPackageTests.xctest --tag waits --jobs 6
  cluster/tools/run_suites.py .build/debug/starlingPackageTests.xctest --without waits,alone --targets ProgramTests
"""
# The stable versions of the event stream leave the tags out.
LISTING = ["--list-tests", "--event-stream-version", "0", "--event-stream-output-path"]
# A test's own time limit only cancels its task, which a stuck test may ignore.
SUITE_SECONDS_MAX = 900
# SIGQUIT makes Swift print a backtrace; SIGKILL follows after this time.
BACKTRACE_SECONDS_MAX = 30
# The lines of a failed suite that are printed; its log has all.
FAILURE_LINES_MAX = 40
FAILURE = re.compile(
    r"^(✘ Test .* recorded|↳ (?!///|Testing|Target)|Fatal error|.*: Fatal error|\*\*\* Program crashed|timeout: )"
)


@dataclass
class Suite:
    """The tests that one type declares itself. A nested type is a suite of its own."""

    name: str
    tags: set[str]
    tests: list[str] = field(default_factory=list)

    @property
    def target(self) -> str:
        return self.name.partition(".")[0]


def command(bundle: str, *arguments: str) -> list[str]:
    return [bundle, "--testing-library", "swift-testing", *arguments]


def list_suites(bundle: str) -> list[Suite]:
    with tempfile.NamedTemporaryFile() as stream:
        environment = os.environ | {"SWT_EXPERIMENTAL_EVENT_STREAM_FIELDS_ENABLED": "1"}
        subprocess.run(command(bundle, *LISTING, stream.name), env=environment, check=True, stdout=subprocess.DEVNULL)
        records = [json.loads(line) for line in stream]
    tests = [record["payload"] for record in records if record["kind"] == "test"]
    tags = {test["id"]: {tag.removeprefix(".") for tag in test.get("_tags", [])} for test in tests}
    suites: dict[str, Suite] = {}
    for test in tests:
        if test["kind"] != "function":
            continue
        # An id is Target.Type/Nested/function()/File.swift:line:column, or Target.function()/… outside any type.
        path = test["id"].rsplit("/", 1)[0]
        name = path.rsplit("/", 1)[0] if "/" in path else path.partition(".")[0]
        suites.setdefault(name, Suite(name, tags.get(name, set()))).tests.append(test["id"])
    # Large suites start first, so that none of them runs alone at the end.
    return sorted(suites.values(), key=lambda suite: (-len(suite.tests), suite.name))


def limited(seconds: int) -> list[str]:
    return ["timeout", "--verbose", "--foreground", "-s", "QUIT", "-k", str(BACKTRACE_SECONDS_MAX), str(seconds)]


def run(suite: Suite, bundle: str, logs: pathlib.Path, seconds_max: int) -> bool:
    name = suite.name.replace("/", ".").replace(".Serial.", ".")
    log = logs / f"{name}.log"
    filters = [part for test in suite.tests for part in ("--filter", f"^{re.escape(test)}$")]
    begin = time.monotonic()
    with log.open("wb") as output:
        process = subprocess.Popen(
            limited(seconds_max) + command(bundle, *filters),
            stdout=output,
            stderr=subprocess.STDOUT,
            env=os.environ | {"NO_COLOR": "1"},
        )
        _, status, usage = os.wait4(process.pid, 0)
    seconds, processor = time.monotonic() - begin, usage.ru_utime + usage.ru_stime
    text = log.read_text(errors="replace")
    passed = status == 0 and re.search(rf"Test run with {len(suite.tests)} tests? .*passed", text) is not None
    result = "passed" if passed else "FAILED"
    skipped = len(re.findall(r"^➜ Test .* skipped", text, re.MULTILINE))
    with (logs / "suites.tsv").open("a") as table:
        table.write(f"{result}\t{seconds:.0f}\t{processor:.0f}\t{len(suite.tests)}\t{name}\t{skipped}\n")
    if not passed:
        lines = [line for line in text.splitlines() if FAILURE.match(line)] or text.splitlines()[-FAILURE_LINES_MAX:]
        print(f"FAILED: {name}; its output is in {log}", *lines[:FAILURE_LINES_MAX], sep="\n", flush=True)
    return passed


def names(text: str) -> set[str]:
    return set(text.split(","))


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("bundle", help="the built tests")
    parser.add_argument("--tag", help="only suites with this tag")
    parser.add_argument("--without", metavar="TAGS", type=names, default=set(), help="no suite with one of these tags")
    parser.add_argument("--targets", metavar="NAMES", type=names, help="only suites of these test targets")
    parser.add_argument("--except-targets", metavar="NAMES", type=names, default=set(), help="no suite of these")
    parser.add_argument("--or-none", action="store_true", help="succeed if the bundle has only other suites")
    parser.add_argument("--jobs", metavar="N", type=int, default=1, help="suites that run at once (1)")
    parser.add_argument(
        "--seconds", metavar="N", type=int, default=SUITE_SECONDS_MAX, help="a suite fails after them (%(default)s)"
    )
    parser.add_argument("--logs", metavar="FOLDER", type=pathlib.Path, default=pathlib.Path(".build/test-logs/suites"))
    options = parser.parse_args()
    listed = list_suites(options.bundle)
    chosen = [
        suite
        for suite in listed
        if (options.tag is None or options.tag in suite.tags)
        and not suite.tags & options.without
        and (options.targets is None or suite.target in options.targets)
        and suite.target not in options.except_targets
    ]
    if not (listed if options.or_none else chosen):
        print("No suite of the bundle matches.", file=sys.stderr)
        return 1
    options.logs.mkdir(parents=True, exist_ok=True)
    with ThreadPoolExecutor(options.jobs) as pool:
        results = list(pool.map(lambda suite: run(suite, options.bundle, options.logs, options.seconds), chosen))
    tests = sum(len(suite.tests) for suite in chosen)
    print(f"{tests} tests in {len(chosen)} suites; {results.count(False)} suites failed.")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
