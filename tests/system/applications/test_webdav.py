"""Tests Apache's WebDAV module with litmus and rclone."""
import re

from harness.apache import start_apache
from harness.clients import HTTP1, run_client
from harness.storage import RcloneTests
from harness.testcase import ApplicationTestCase, through_each_front


class WebDavTests(RcloneTests, ApplicationTestCase):
    name = "webdav"
    port = 8100
    ready_path = "/ready"

    @classmethod
    def start_application(cls):
        start_apache(cls, ["dav", "dav_fs"], ["DavLockDB locks", "<Directory />", "Dav On", "</Directory>"])
        (cls.data / "www/ready").touch()

    @property
    def remote(self):
        return f":webdav,url='{self.url}':{self.unique_name}"

    # litmus does not support HTTP/2.
    @through_each_front(HTTP1)
    def test_litmus_passes(self):
        self.rclone("mkdir", self.remote)
        output = run_client("litmus", f"{self.url}/{self.unique_name}/").stdout
        passed = re.findall(r"summary for `(\w+)': of [1-9]\d* tests run: \d+ passed, 0 failed", output)
        self.assertEqual(["basic", "copymove", "props", "locks", "http"], passed, output)
        self.check_version_in_control("litmus")
