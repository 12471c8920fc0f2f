"""Builds images and pushes them to the cluster's registry."""
import io
import json
import platform
import re
import shutil
import tarfile
import tempfile
from pathlib import Path

from . import registry
from .system import ClusterError, run

PAUSE_IMAGE = "docker.io/test-cluster/pause:1"
ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}.get(platform.machine(), platform.machine())
CONFIG_TYPE = "application/vnd.oci.image.config.v1+json"
LAYER_TYPE = "application/vnd.oci.image.layer.v1.tar"


def push_pause_image(name=PAUSE_IMAGE):
    """Pushes the image of the container that holds a pod's namespaces."""
    with tempfile.TemporaryDirectory() as folder:
        sleep = shutil.which("sleep")
        copy_programs([sleep], folder)
        push_root_filesystem(name, folder, [sleep, "infinity"])


def copy_programs(paths, folder):
    """Copies executables and their shared libraries to the same paths in a root file system."""
    run("cp", "--parents", "--dereference", *paths, folder)
    copy_libraries(paths, folder)


def copy_libraries(executables, folder):
    for library in set(re.findall(r"(/\S+) \(0x", run("ldd", *executables, check=False))):
        run("cp", "--parents", "--dereference", library, folder)


def push_root_filesystem(name, folder, entrypoint):
    """Pushes an image with a single layer that contains the files of a folder."""
    if not Path(folder).is_dir():
        raise ClusterError(f"Folder {folder} not found. Pass the image's root file system to --rootfs.")
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        tar.add(folder, arcname=".", filter=_normalize_member)
    layer = registry.add_blob(archive.getvalue(), LAYER_TYPE)
    config = {
        "architecture": ARCHITECTURE,
        "os": "linux",
        "config": {"Entrypoint": entrypoint},
        "rootfs": {"type": "layers", "diff_ids": [layer["digest"]]},
    }
    registry.add_manifest(name, registry.add_blob(json.dumps(config).encode(), CONFIG_TYPE), [layer])


def push_archive(name, path):
    """Pushes an image from an OCI archive or from the output of `docker save`."""
    try:
        with tarfile.open(path) as tar:
            files = {member.name.removeprefix("./"): tar.extractfile(member).read()
                     for member in tar if member.isfile()}
    except (OSError, tarfile.TarError) as error:
        raise ClusterError(f"Cannot read {path}: {error}. Pass an OCI or Docker image archive.") from error

    if "index.json" in files:
        manifest = _find_manifest(files, json.loads(files["index.json"]))
        config = _read_blob(files, manifest["config"])
        layers = [registry.add_blob(_read_blob(files, layer), layer["mediaType"]) for layer in manifest["layers"]]
    elif "manifest.json" in files:
        manifest = json.loads(files["manifest.json"])[0]
        config = files[manifest["Config"]]
        layers = [registry.add_blob(files[layer], LAYER_TYPE) for layer in manifest["Layers"]]
    else:
        raise ClusterError(f"{path} has no index.json or manifest.json. Pass an OCI or Docker image archive.")
    registry.add_manifest(name, registry.add_blob(config, CONFIG_TYPE), layers)


def _find_manifest(files, document):
    """Follows nested image indexes to the manifest for this machine's architecture."""
    if "manifests" not in document:
        return document
    for descriptor in document["manifests"]:
        if descriptor.get("platform", {}).get("architecture", ARCHITECTURE) == ARCHITECTURE:
            return _find_manifest(files, json.loads(_read_blob(files, descriptor)))
    raise ClusterError(f"The archive has no image for {ARCHITECTURE}. Build it for linux/{ARCHITECTURE}.")


def _read_blob(files, descriptor):
    return files["blobs/" + descriptor["digest"].replace(":", "/")]


def _normalize_member(member):
    member.uid = 0
    member.gid = 0
    member.mtime = 0
    if member.isdir():
        member.mode |= 0o055
    return member
