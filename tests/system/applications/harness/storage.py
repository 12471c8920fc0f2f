"""Defines the tests that WebDAV and S3 have in common."""
from .clients import HTTP1, HTTP2, rclone
from .testcase import FILE_NAMES, LONG_TRANSFER_BYTES, hash_file, hash_files, through_each_front


class RcloneTests:
    """A mixin for an ApplicationTestCase whose property `remote` is an unused folder in rclone's syntax."""

    @through_each_front(HTTP1, HTTP2)
    def test_rclone_copies_and_moves_unusual_names(self):
        for index, name in enumerate(FILE_NAMES):
            self.create_file(f"sent/{name}", index * 50_000)
        self.rclone("copy", self.folder / "sent", f"{self.remote}/old")
        self.rclone("move", f"{self.remote}/old", f"{self.remote}/new name")
        self.rclone("copy", f"{self.remote}/new name", self.folder / "received")
        self.assertEqual(hash_files(self.folder / "sent"), hash_files(self.folder / "received"))

    @through_each_front(HTTP1, HTTP2)
    def test_transfers_survive_a_configuration_change(self):
        self.copy_during(self.change_configuration)

    @through_each_front(HTTP1, HTTP2)
    def test_transfers_survive_a_proxy_replacement(self):
        self.copy_during(self.replace_proxy)

    def copy_during(self, event):
        sent = self.create_file("sent", LONG_TRANSFER_BYTES)
        received = self.folder / "received"
        self.rclone("copyto", sent, f"{self.remote}/download")
        self.transfer_during(event, upload=lambda: self.rclone("copyto", sent, f"{self.remote}/upload"),
                             download=lambda: self.rclone("copy", f"{self.remote}/download", received))
        self.rclone("copy", f"{self.remote}/upload", received)
        self.assertEqual({"upload": hash_file(sent), "download": hash_file(sent)}, hash_files(received))

    def rclone(self, *arguments):
        return rclone(self.version, *arguments)
