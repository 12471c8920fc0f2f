"""Tests the Docker registry with skopeo, which does not use HTTP/2."""
import json
import tarfile

from harness.clients import HTTP1, HTTP2, curl, run_client
from harness.testcase import LONG_TRANSFER_BYTES, ApplicationTestCase, hash_file, hash_files, through_each_front


class RegistryTests(ApplicationTestCase):
    name = "registry"
    port = 8300
    ready_path = "/v2/"

    @classmethod
    def start_application(cls):
        storage = {"filesystem": {"rootdirectory": str(cls.data)}}
        configuration = cls.data / "config.yaml"
        configuration.write_text(json.dumps({"version": "0.1", "storage": storage, "http": {"addr": f":{cls.port}"}}))
        cls.start("docker-registry", "serve", configuration)

    @through_each_front(HTTP1)
    def test_skopeo_pushes_and_pulls(self):
        layer = self.create_layer("image")
        self.push(layer)
        self.pull(layer)
        self.check_version_in_control("skopeo")

    @through_each_front(HTTP2)
    def test_curl_pushes_and_pulls_a_blob(self):
        blob = self.create_file("sent", 4_000_000)
        digest = f"sha256:{hash_file(blob)}"
        blobs = f"{self.url}/v2/{self.unique_name}/blobs"
        status, headers = curl(self.version, "--include", "--request", "POST", f"{blobs}/uploads/")
        self.assertEqual(202, status)
        location = headers.split("location: ")[1].split()[0]
        self.assertEqual((201, ""), curl(self.version, "--upload-file", blob, f"{location}&digest={digest}"))
        curl(self.version, "--output", self.folder / "received", f"{blobs}/{digest}")
        self.assertEqual(hash_file(blob), hash_file(self.folder / "received"))

    @through_each_front(HTTP1)
    def test_transfers_survive_a_configuration_change(self):
        self.copy_during(self.change_configuration)

    @through_each_front(HTTP1)
    def test_transfers_survive_a_proxy_replacement(self):
        self.copy_during(self.replace_proxy)

    def copy_during(self, event):
        old = self.create_layer("old")
        new = self.create_layer("new")
        self.push(old)
        self.transfer_during(event, upload=lambda: self.push(new), download=lambda: self.pull(old))
        self.pull(new)

    def create_layer(self, name):
        with tarfile.open(self.folder / name, "w:gz", compresslevel=0) as archive:
            archive.add(self.create_file("content", LONG_TRANSFER_BYTES), "content")
        return self.folder / name

    def push(self, layer):
        self.copy(f"tarball:{layer}", self.get_reference(layer))

    def pull(self, layer):
        image = layer.with_suffix(".pulled")
        self.copy(self.get_reference(layer), f"dir:{image}")
        self.assertIn(hash_file(layer), hash_files(image).values())

    def get_reference(self, layer):
        return f"docker://{self.hostname}/{self.unique_name}:{layer.name}"

    def copy(self, source, destination):
        run_client("skopeo", "--insecure-policy", "copy", source, destination)
