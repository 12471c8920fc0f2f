"""Creates the sites of features.yaml, and checks that each one admits and rejects the right requests."""
import subprocess
import tempfile

from kubeadm_case import kubectl
from lifecycle_case import FOLDER
from testcluster import system

LOGIN = ["--user", "ann:secret"]

# Each row has the object with the IP, the URL, further options for curl, and the expected status.
REQUESTS = [
    ("ingress/web", "https://login.example.com/", [], 401),
    ("ingress/web", "https://login.example.com/", LOGIN, 200),
    ("ingress/web", "http://login.example.com/", LOGIN, 308),
    ("ingress/web", "http://snippets.example.com/app/page", [], 200),
    ("ingress/web", "http://snippets.example.com/app/private", [], 403),
    ("gateway/web", "http://login.example.com/", [], 401),
    ("gateway/web", "http://login.example.com/", LOGIN, 200),
]

# kube-proxy chooses a proxy at random for each connection.
REPETITIONS = 10


def create():
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "365", "-keyout", "key", "-out",
             "crt", "-subj", "/CN=login.example.com", "-addext", "subjectAltName=DNS:login.example.com"],
            cwd=folder, check=True, capture_output=True)
        kubectl("create", "secret", "tls", "site", f"--cert={folder}/crt", f"--key={folder}/key")
    kubectl("apply", "--filename", FOLDER / "features.yaml")


def verify(addresses):
    for site, url, options, status in REQUESTS:
        assert_status(addresses[site], url, options, status)


def assert_status(address, url, options, status):
    output = system.run(*system.enter_host("far"), "curl", "--silent", "--show-error", "--insecure", "--max-time", 20,
                        "--connect-to", f"::{address}:", "--header", "Connection: close", "--http1.1", *options,
                        "--output", "/dev/null", "--write-out", "%{http_code} ", f"{url}?[1-{REPETITIONS}]")
    assert output.split() == [str(status)] * REPETITIONS, f"{url} {options} returned {output}instead of {status}."
