"""Stores images and serves them to the nodes with the pull endpoints of the OCI distribution specification.

The nodes use this registry as the mirror for every image name, so the cluster needs no internet access.
"""
import hashlib
import http.server
import json
import re
import sys
import urllib.parse

from . import layout
from .system import start_process, write_file

FOLDER = layout.STATE / "registry"
HOSTS_FOLDER = FOLDER / "hosts"
PORT = 5000
MANIFEST_TYPE = "application/vnd.oci.image.manifest.v1+json"


def start():
    url = f"http://{layout.lan_ipv4('cp')}:{PORT}"
    write_file(HOSTS_FOLDER / "_default/hosts.toml",
               f'server = "{url}"\n[host."{url}"]\n  capabilities = ["pull", "resolve"]\n')
    start_process("registry", "cp", [sys.executable, layout.PACKAGE.parent / "cluster", "serve-registry"])


def serve():
    http.server.ThreadingHTTPServer((layout.lan_ipv4("cp"), PORT), _RequestHandler).serve_forever()


def add_blob(data, media_type):
    """Stores a blob and returns its OCI descriptor."""
    digest = "sha256:" + hashlib.sha256(data).hexdigest()
    path = FOLDER / "blobs" / digest
    if not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
    return {"mediaType": media_type, "digest": digest, "size": len(data)}


def add_manifest(image_name, config, layers):
    """Stores the manifest of an image. The config and the layers are descriptors from add_blob."""
    manifest = {"schemaVersion": 2, "mediaType": MANIFEST_TYPE, "config": config, "layers": layers}
    descriptor = add_blob(json.dumps(manifest).encode(), MANIFEST_TYPE)
    repository, tag = _normalize_image_name(image_name).rsplit(":", 1)
    write_file(FOLDER / "tags" / repository / tag, descriptor["digest"])


def _normalize_image_name(name):
    """Adds the default registry, repository and tag, as container runtimes do."""
    if ":" not in name.rsplit("/", 1)[-1]:
        name += ":latest"
    if "/" not in name:
        return "docker.io/library/" + name
    first_part = name.split("/")[0]
    has_registry = "." in first_part or ":" in first_part or first_part == "localhost"
    return name if has_registry else "docker.io/" + name


class _RequestHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        match = re.fullmatch(r"/v2/(.+)/(manifests|blobs)/([^/]+)", url.path)
        if not match:
            self._respond(200 if url.path == "/v2/" else 404, b"{}", {})
            return

        repository, resource, reference = match.groups()
        # containerd sends the name of the original registry to a mirror in the "ns" parameter.
        original_registry = urllib.parse.parse_qs(url.query).get("ns", ["docker.io"])[0]
        try:
            digest = reference
            if not reference.startswith("sha256:"):
                digest = (FOLDER / "tags" / original_registry / repository / reference).read_text()
            data = (FOLDER / "blobs" / digest).read_bytes()
        except OSError:
            message = f"Image {repository}:{reference} not found. Push it with `cluster image`."
            self._respond(404, json.dumps({"errors": [{"code": "MANIFEST_UNKNOWN", "message": message}]}).encode(), {})
            return

        content_type = MANIFEST_TYPE if resource == "manifests" else "application/octet-stream"
        self._respond(200, data, {"Content-Type": content_type, "Docker-Content-Digest": digest})

    do_HEAD = do_GET

    def _respond(self, status, body, headers):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)
