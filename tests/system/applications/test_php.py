"""Tests uploads with curl to PHP-FPM behind Apache. PHP silently ignores a large body that has no Content-Length."""
from pathlib import Path

from harness.apache import start_apache
from harness.clients import HTTP1, HTTP2, curl
from harness.testcase import ApplicationTestCase, hash_file, through_each_front

UPLOAD_BYTES = 4_000_000
SCRIPT = """<?php
$body = file_get_contents($_FILES["file"]["tmp_name"] ?? "php://input");
echo strlen($body), " bytes, ", hash("sha256", $body);
"""
FPM_CONFIGURATION = """
[global]
error_log = /dev/stderr
[www]
user = www-data
listen = 127.0.0.1:9000
pm = static
pm.max_children = 2
php_admin_value[upload_max_filesize] = 8M
"""


class PhpTests(ApplicationTestCase):
    name = "php"
    port = 8200
    ready_path = "/upload.php"

    @classmethod
    def start_application(cls):
        (cls.data / "fpm.conf").write_text(FPM_CONFIGURATION)
        cls.start(max(Path("/usr/sbin").glob("php-fpm*")), "-n", "--nodaemonize", "--fpm-config", cls.data / "fpm.conf")
        start_apache(cls, ["proxy", "proxy_fcgi"], ["SetHandler proxy:fcgi://127.0.0.1:9000"])
        (cls.data / "www/upload.php").write_text(SCRIPT)

    @through_each_front(HTTP1, HTTP2)
    def test_form_upload_arrives(self):
        file = self.create_file("sent", UPLOAD_BYTES)
        self.assert_arrives(file, "--form", f"file=@{file}")

    @through_each_front(HTTP1, HTTP2)
    def test_chunked_upload_arrives(self):
        file = self.create_file("sent", UPLOAD_BYTES)
        # HTTP/2 has no chunks, so curl only omits the length there.
        self.assert_arrives(file, "--upload-file", file, "-H", "Transfer-Encoding: chunked", "-H", "Content-Length:")

    def assert_arrives(self, file, *options):
        response = curl(self.version, *options, f"{self.url}/upload.php")
        self.assertEqual((200, f"{UPLOAD_BYTES} bytes, {hash_file(file)}"), response)
