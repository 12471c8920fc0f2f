"""Describes the load balancers that the scenarios compare."""

import os
from dataclasses import dataclass, replace

from testcluster.layout import REPOSITORY, TOOLS


@dataclass(frozen=True)
class Product:
    """The manifests provide the arguments and the environment of the executables, which are listed by component."""

    name: str
    manifests: list
    executables: dict
    failover_time: str = ""


CLARION = Product(
    "Clarion",
    [REPOSITORY / "deploy/manifests/namespace.yaml", REPOSITORY / "deploy/manifests/clarion.yaml"],
    dict.fromkeys(["controller", "speaker"], os.environ["CLARION_EXECUTABLE"]))
FAST_CLARION = replace(CLARION, name="Clarion, 500ms", failover_time="500ms")
METALLB = Product(
    "MetalLB",
    [TOOLS / "metallb-native.yaml"],
    {"controller": TOOLS / "metallb-controller", "speaker": TOOLS / "metallb-speaker"})
PRODUCTS = [CLARION, METALLB]


def add_metallb_version(recorder):
    recorder.add_version("MetalLB", "grep", "image:", METALLB.manifests[0])
