"""Runs Argo CD's application controller and repository server, Redis and a chart registry on the host "cp"."""
import json
import os
from pathlib import Path

from installer_case import HELM_3, kubectl
from kubeadm_case import eventually
from testcluster import layout, system
from testcluster.control_plane import PKI

FOLDER = layout.STATE / "argo-cd"
REGISTRY = "localhost:5443"
CHARTS = f"{REGISTRY}/clarion-lb/charts"

ENVIRONMENT = [
    # Argo CD 3.4 ships with Helm 3.
    f"PATH={HELM_3.parent}:{os.environ['PATH']}",
    f"HOME={FOLDER}",
    f"TMPDIR={FOLDER}",
    f"SSL_CERT_FILE={PKI}/ca.crt",
    # Outside a pod, these two variables provide the cluster https://kubernetes.default.svc.
    f"KUBECONFIG={layout.ADMIN_KUBECONFIG}",
    "ARGOCD_FAKE_IN_CLUSTER=true",
    f"ARGOCD_ASK_PASS_SOCK={FOLDER}/ask-pass.sock",
    "ARGOCD_GPG_ENABLED=false",
]


def start():
    FOLDER.mkdir()
    _start_registry()
    system.start_process("redis", "cp", ["redis-server", "--bind", "127.0.0.1", "--save", "", "--dir", FOLDER])
    _start_component("argocd-repo-server")
    # The project can be created only after its CRD has been established.
    eventually(kubectl, "apply", "--filename", Path(__file__).with_name("argo-cd.yaml"))
    _start_component("argocd-application-controller", "--namespace=argocd", "--repo-server=localhost:8081")


def push_chart(build, version):
    _run_helm("package", build.folder / "deploy/chart", f"--version={version}", f"--destination={FOLDER}")
    eventually(_run_helm, "push", FOLDER / f"clarion-{version}.tgz", f"oci://{CHARTS}")


def _start_registry():
    # The API server's certificate is also valid for localhost.
    tls = {"certificate": f"{PKI}/api.crt", "key": f"{PKI}/api.key"}
    settings = {"version": "0.1", "http": {"addr": REGISTRY, "tls": tls},
                "storage": {"filesystem": {"rootdirectory": f"{FOLDER}/registry"}}}
    system.write_file(FOLDER / "registry.yaml", json.dumps(settings))
    system.start_process("chart-registry", "cp", ["docker-registry", "serve", FOLDER / "registry.yaml"])


def _start_component(name, *options):
    system.start_process(name, "cp", ["env", *ENVIRONMENT, f"ARGOCD_BINARY_NAME={name}", layout.TOOLS / "argocd",
                                      "--redis=localhost:6379", *options])


def _run_helm(*arguments):
    system.run(*system.enter_host("cp"), "env", *ENVIRONMENT, "helm", *arguments)
