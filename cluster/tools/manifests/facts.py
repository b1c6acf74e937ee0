"""Reads and parses the repository's files for the checks."""

import functools
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import yaml

# A parsed YAML or JSON object.
Document = dict[str, Any]
# File contents by path or name.
Texts = dict[str, str]
# A check yields one message for each problem.
Findings = Iterator[str]
Check = Callable[["Facts"], Findings]

ROOT = Path(__file__).resolve().parents[3]
COMPOSE = "cluster/compose.yaml"
IMAGE = "starling"
# Variables read by subcommands other than `node`; see Setting.otherVariables.
CLIENT_VARIABLES = {"STARLING_API_KEY_FILE", "STARLING_CA_FILE"}
WORKLOADS = ("Deployment", "StatefulSet")
TOOL_SECONDS = 60


def required(pattern: str, text: str, flags: int = 0) -> re.Match[str]:
    """Returns the first match of a pattern that the checks depend on. Exits if there is none."""
    return re.search(pattern, text, flags) or sys.exit(f"Error: nothing matches {pattern!r}; update the check")


def read_texts() -> Texts:
    """Returns every checked file by path. The self-check injects its faults into copies of this dictionary."""
    patterns = [
        "k8s/*",
        "k8s/optional/*",
        "cluster/Dockerfile",
        "cluster/compose.yaml",
        "cluster/nginx.conf",
        "cluster/init-database.sh",
        "cluster/lib.sh",
        "cluster/build.sh",
        "cluster/tools/make-secrets",
        "cluster/tools/apt_source.py",
        "cluster/observability/*",
        "Sources/starling/Assembly/NodeAssembly.swift",
        "Sources/**/*.swift",
    ]
    paths = {path for pattern in patterns for path in ROOT.glob(pattern) if path.is_file()}
    return {str(path.relative_to(ROOT)): path.read_text() for path in sorted(paths)}


class Facts:
    """The files, parsed once."""

    def __init__(self, texts: Texts, metrics: set[str] | None = None) -> None:
        self.texts = texts
        self.manifests: list[tuple[str, Document]] = [
            (path, document)
            for path, text in texts.items()
            if path.startswith("k8s/") and path.endswith(".yaml")
            for document in yaml.safe_load_all(text)
            if document
        ]
        self.compose = yaml.safe_load(texts[COMPOSE])
        self.settings, self.secret_settings = program_settings(texts)
        self.example_secrets = {
            name: set(keys) for name, keys in secret_texts(texts["k8s/10-secrets.yaml.example"]).items()
        }
        self.metrics = metrics or program_metrics(texts)

    def of_kind(self, *kinds: str) -> list[tuple[str, Document]]:
        return [(path, document) for path, document in self.manifests if document.get("kind") in kinds]

    def named(self, kind: str, name: str) -> Document | None:
        return next((d for _, d in self.of_kind(kind) if d["metadata"]["name"] == name), None)

    def pods(self) -> list[tuple[str, Document, Document]]:
        """Returns (path, workload, pod template) for every workload."""
        return [(path, document, document["spec"]["template"]) for path, document in self.of_kind(*WORKLOADS)]

    def pods_with(self, labels: Texts) -> list[Document]:
        return [pod for _, _, pod in self.pods() if labels.items() <= pod["metadata"].get("labels", {}).items()]


def program_settings(texts: Texts) -> tuple[set[str], set[str]]:
    """Returns the variables of all settings, and those that can be read from a file."""
    text = "".join(text for path, text in texts.items() if path.endswith(("/Setting.swift", "/SettingTable.swift")))
    rows = re.findall(r'= Setting\(\s*"([\w-]+)",(.*?)help:', text, re.DOTALL)
    variables = {"STARLING_" + key.upper().replace("-", "_"): row for key, row in rows}
    secrets = {variable for variable, row in variables.items() if "isSecret: true" in row}
    others = re.search(r"let otherVariables: .*?\]", text, re.DOTALL)
    if len(variables) < 20 or not secrets or not others or not all(f'"{v}"' in others[0] for v in CLIENT_VARIABLES):
        sys.exit("Error: cannot parse SettingTable.swift or Setting.swift; update program_settings in facts.py")
    return set(variables), secrets


def program_metrics(texts: Texts) -> set[str]:
    """Returns the metric names found in the sources, including the suffixed names of histograms."""
    metrics = set()
    for path, text in texts.items():
        if not path.startswith("Sources/") or "/CSimdjson/" in path:
            continue
        metrics |= set(re.findall(r'"(starling_[a-z_]+)":', text))
        metrics |= set(re.findall(r'(?:single|family)\(\s*"(starling_[a-z_]+)"', text))
        if 'single("starling_readings_\\(name)_total"' in text:
            counters = required(r"let counters.*?\]\n", text, re.DOTALL).group(0)
            metrics |= {f"starling_readings_{name}_total" for name in re.findall(r'\("(\w+)",', counters)}
    if len(metrics) < 20:
        sys.exit("Error: cannot parse the metrics in Sources; update program_metrics in facts.py")
    histograms = {name for name in metrics if name.endswith("_duration_seconds")}
    return metrics | {name + suffix for name in histograms for suffix in ("_bucket", "_sum", "_count")}


def secret_texts(text: str) -> dict[str, Texts]:
    return {document["metadata"]["name"]: document["stringData"] for document in yaml.safe_load_all(text) if document}


class MadeSecrets(NamedTuple):
    """The output of make-secrets. All fields but `kubernetes` hold the files in cluster/secrets."""

    compose: Texts
    kubernetes: dict[str, Texts]  # by Secret and key
    again: Texts  # after a second run
    upgraded: Texts  # after a run in a folder that predates API keys
    taken: Texts  # after the read key was deleted
    own: Texts  # with user-supplied passwords


# A user-supplied password, with characters that need escaping.
OWN_PASSWORD = """a%20b:c/d@e#f?g&h=i+j $HOME `k` "l" 'm' \\n é{}"""
READ_KEY, NODES_FOLDER = "read-key", "nodes"


@functools.cache
def made_secrets(text: str) -> MadeSecrets:
    """Runs the given source of make-secrets in a temporary folder."""
    with tempfile.TemporaryDirectory() as folder:
        tool, secrets = Path(folder, "cluster/tools/make-secrets"), Path(folder, "cluster/secrets")
        tool.parent.mkdir(parents=True)
        tool.write_text(text)

        def make() -> Texts:
            if run(["bash", str(tool), "compose"]).returncode:
                return {}
            return {str(path.relative_to(secrets)): path.read_text() for path in secrets.rglob("*") if path.is_file()}

        result = run(["bash", str(tool), "kubernetes"])
        kubernetes = secret_texts(result.stdout if result.returncode == 0 else "")
        compose, again = make(), make()
        shutil.rmtree(secrets / NODES_FOLDER, ignore_errors=True)
        Path(secrets, READ_KEY).unlink(missing_ok=True)
        upgraded = make()
        Path(secrets, READ_KEY).unlink(missing_ok=True)
        taken = make()
        for name in ("database-password", "redis-password"):
            Path(secrets, name).write_text(OWN_PASSWORD)
        return MadeSecrets(compose, kubernetes, again, upgraded, taken, make())


def mounted_secrets(pod: Document, container: Document) -> dict[str, list[str]]:
    """Names of the Secrets in each folder of a container that holds any."""
    volumes = {volume["name"]: secrets_of(volume) for volume in pod["spec"].get("volumes", [])}
    mounts = container.get("volumeMounts", [])
    return {mount["mountPath"]: volumes[mount["name"]] for mount in mounts if volumes.get(mount["name"])}


def secrets_of(volume: Document) -> list[str]:
    parts = [
        source["secret"]["name"] for source in volume.get("projected", {}).get("sources", []) if "secret" in source
    ]
    return parts + ([volume["secret"]["secretName"]] if "secret" in volume else [])


def seconds(text: object) -> int | None:
    match = re.fullmatch(r"(\d+)(s|m)", str(text))
    return int(match.group(1)) * {"s": 1, "m": 60}[match.group(2)] if match else None


def size(text: object) -> int | None:
    units = {"Ki": 10, "Mi": 20, "Gi": 30, "KiB": 10, "MiB": 20, "GiB": 30}
    match = re.fullmatch(r"(\d+)([KMG]iB?)", str(text))
    return int(match.group(1)) << units[match.group(2)] if match else None


def is_ours(image: str) -> bool:
    return image.split(":")[0].split("/")[-1] == IMAGE


def container_ports(pod: Document) -> dict[tuple[str | None, str], int]:
    return {
        (port.get("name"), port.get("protocol", "TCP")): port["containerPort"]
        for container in pod["spec"]["containers"]
        for port in container.get("ports", [])
    }


def run(command: Sequence[str | Path], **options: Any) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        command, capture_output=True, text=True, timeout=TOOL_SECONDS, stdin=subprocess.DEVNULL, **options
    )
