"""Tests SeaweedFS with signed S3 requests, which fail if a proxy changes the path, the query or a signed header."""
import json

from harness.clients import HTTP1, HTTP2, curl
from harness.machine import wait_until
from harness.storage import RcloneTests
from harness.testcase import ApplicationTestCase, hash_file, through_each_front
from testcluster.layout import TOOLS
from testcluster.system import run

IDENTITY = {"name": "test", "credentials": [{"accessKey": "test", "secretKey": "secret"}], "actions": ["Admin"]}


class S3Tests(RcloneTests, ApplicationTestCase):
    name = "s3"
    port = 8400
    ready_path = "/status"

    @classmethod
    def start_application(cls):
        (cls.data / "s3.json").write_text(json.dumps({"identities": [IDENTITY]}))
        # By default, the first write creates seven volumes, and waits for further volume servers.
        cls.start("env", "WEED_MASTER_VOLUME_GROWTH_COPY_1=1",
                  TOOLS / "weed", "-logtostderr", "server", f"-dir={cls.data}", "-ip=127.0.0.1", "-ip.bind=0.0.0.0",
                  "-master.peers=none", "-master.volumeSizeLimitMB=1000", "-volume.max=20",
                  "-s3", f"-s3.port={cls.port}", f"-s3.config={cls.data}/s3.json",
                  f"-s3.localSocket={cls.data}/s3.sock", f"-filer.localSocket={cls.data}/filer.sock")
        # Writes can fail until the bucket has a volume.
        wait_until("SeaweedFS has stored a file", lambda: run(
            "curl", "--fail", "--upload-file", __file__, "http://127.0.0.1:8888/buckets/bucket/first", check=False))

    @property
    def remote(self):
        credentials = "access_key_id=test,secret_access_key=secret"
        return f":s3,provider=SeaweedFS,endpoint='{self.url}',{credentials}:bucket/{self.unique_name}"

    @through_each_front(HTTP1, HTTP2)
    def test_multipart_upload_is_readable_with_a_presigned_url(self):
        sent = self.create_file("sent", 6_000_000)
        key = f"{self.remote}/a b+c%2F.bin"
        self.rclone("copyto", "--s3-upload-cutoff=0", "--s3-chunk-size=5Mi", sent, key)
        url = self.rclone("link", "--expire=1h", key).strip()
        curl(self.version, "--output", self.folder / "received", url)
        self.assertEqual(hash_file(sent), hash_file(self.folder / "received"))

        # The tests would prove nothing about signatures if the server did not verify them.
        status, body = curl(self.version, url.replace(".bin", ".other"))
        self.assertEqual(403, status)
        self.assertIn("SignatureDoesNotMatch", body)
