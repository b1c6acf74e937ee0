#!/usr/bin/env python3
"""Checks the deployment files: Dockerfile, compose file, Kubernetes manifests, Prometheus alerts, Grafana dashboard.

Selectors, ports, settings, secrets, network policies, timeouts and metric names must agree with each other and with the
program. Official schemas, nginx and promtool also validate the files if they are installed; --all requires them.
--self-check injects faults into in-memory copies, one at a time, and fails if any goes undetected.
"""

import argparse
import sys

EXAMPLES = """examples:
  check_manifests.py
  check_manifests.py --self-check
  python3 -m venv v && v/bin/pip install PyYAML kubernetes-validate check-jsonschema && v/bin/python check_manifests.py
  check_manifests.py --program .build/release/starling
"""


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--all", action="store_true", help="fail if a tool is not installed")
    parser.add_argument("--self-check", action="store_true", help="verify that injected faults are detected")
    parser.add_argument("--program", metavar="FILE", help="the program, to compare flags with")
    options = parser.parse_args()
    try:
        from manifests import breaks, facts, keys, kubernetes, outside, overlays, programs, tools
    except ModuleNotFoundError as missing:
        sys.exit(f"Error: this needs {missing.name}: apt-get install python3-yaml, or pip install PyYAML")

    checks = kubernetes.CHECKS + outside.CHECKS + keys.CHECKS + tools.CHECKS
    texts = facts.read_texts()
    found, absent = [finding for check in checks for finding in check(facts.Facts(texts))], []
    all_tools = list(programs.TOOLS)
    # Debian's kubectl is too old for Kustomize components, so --all cannot require one.
    if overlays.has_kustomize():
        all_tools.append(overlays.ask_kustomize)
    else:
        print("skipped, missing: kubectl 1.27 or newer, which renders cluster/overlays", file=sys.stderr)
    for tool in all_tools:
        try:
            found += tool(texts, options)
        except programs.Absent as error:
            absent.append(str(error))
    for finding in found:
        print(finding)
    for what in absent:
        print(f"{'missing' if options.all else 'skipped, missing'}: {what}", file=sys.stderr)
    print(f"{len(checks) + len(all_tools) - len(absent)} checks, {len(found)} findings")
    missed = []
    if options.self_check and not found:
        missed = list(breaks.unnoticed(checks, texts, options))
        for miss in missed:
            print(miss)
        print(f"{len(breaks.BREAKS) + len(breaks.TOOL_BREAKS)} breaks, {len(missed)} unnoticed")
    return 1 if found or missed or (options.all and absent) else 0


if __name__ == "__main__":
    sys.exit(main())
