"""Renders each Kustomize overlay, and runs the checks of the plain manifests on the result."""

import argparse
import re
import shutil

import yaml

from . import keys, kubernetes
from .facts import ROOT, Document, Facts, Findings, Texts, run
from .programs import ask_schemas

KUSTOMIZE_MIN = 5
# For each overlay, the objects that it must add and those that it must remove.
DATABASES = {"StatefulSet/starling-database", "Service/starling-database", "Service/starling-redis"}
CHANGES: dict[str, tuple[set[str], set[str]]] = {
    "autoscaler": ({"HorizontalPodAutoscaler/starling"}, set()),
    "ingress": ({"class nginx"}, set()),
    "no-ingress": (set(), {"Ingress/starling"}),
    "own-database": (set(), DATABASES),
    "production": ({"tls starling.example", "HorizontalPodAutoscaler/starling"}, DATABASES),
    "real-devices": (set(), {"Deployment/starling-simulator"}),
    "tls": ({"tls iot.k3s.local"}, set()),
}


def has_kustomize() -> bool:
    said = run(["kubectl", "version", "--client"]).stdout if shutil.which("kubectl") else ""
    return any(int(major) >= KUSTOMIZE_MIN for major in re.findall(r"Kustomize Version: v(\d+)", said))


def features(documents: list[Document]) -> set[str]:
    found = {f"{document['kind']}/{document['metadata']['name']}" for document in documents}
    for spec in (document["spec"] for document in documents if document["kind"] == "Ingress"):
        found.add(f"class {spec.get('ingressClassName')}")
        found |= {f"tls {host}" for entry in spec.get("tls", []) for host in entry["hosts"]}
    return found


def in_place_of_manifests(texts: Texts, documents: list[Document]) -> Texts:
    choices = [document for document in documents if document["kind"] == "HorizontalPodAutoscaler"]
    return {path: text for path, text in texts.items() if not (path.startswith("k8s/") and path.endswith(".yaml"))} | {
        "k8s/rendered.yaml": yaml.safe_dump_all(document for document in documents if document not in choices),
        kubernetes.OPTIONAL + "rendered.yaml": yaml.safe_dump_all(choices),
    }


def ask_kustomize(texts: Texts, options: argparse.Namespace) -> Findings:
    plain = Facts(texts)
    base = features([document for path, document in plain.manifests if not path.startswith(kubernetes.OPTIONAL)])
    # `check_copies` compares files, not objects.
    checks = [check for check in kubernetes.CHECKS + keys.CHECKS if check is not kubernetes.check_copies]
    for folder in sorted((ROOT / "cluster/overlays").iterdir()):
        name, result = folder.relative_to(ROOT), run(["kubectl", "kustomize", folder])
        if result.returncode:
            yield f"{name}: {result.stderr.strip()}"
            continue
        documents = list(yaml.safe_load_all(result.stdout))
        added, removed = CHANGES.get(folder.name, (set(), set()))
        if not (added <= features(documents) - base and removed <= base - features(documents)):
            yield f"{name}: it must add {sorted(added)} and remove {sorted(removed)}"
        rendered = in_place_of_manifests(texts, documents)
        facts = Facts(rendered, plain.metrics)
        found = [finding for check in checks for finding in check(facts)] + list(ask_schemas(rendered, options))
        yield from (f"{name}: {finding}" for finding in found)
