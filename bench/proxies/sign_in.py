"""Runs an OpenID Connect provider that signs in every visitor, and obtains a session from the proxy."""

import base64
import http.client
import http.server
import json
import socket
import ssl
import subprocess
import threading
import time
from urllib.parse import parse_qs, urlencode, urlsplit

from largecluster.api import Api
from largecluster.lan import inside
from testcluster.layout import STATE, lan_ipv4
from testcluster.system import run

from .products import HTTPS_PORT, create_policy

SITE = "private.example.com"
TOKEN_SITE = "api.example.com"
GROUP = "admins"

# The proxy never connects to its own addresses, so the provider runs on another host.
_HOST = "router"
_ADDRESS = (lan_ipv4(_HOST), 9000)
_ISSUER = f"https://{_ADDRESS[0]}:{_ADDRESS[1]}"
_CLIENT_ID = "bench"
_KEY = STATE / "provider.key"
_CERTIFICATE = STATE / "provider.pem"
_USER = {"sub": "5f0c2a9e-7b1d-4c3a-9e55-0d6f8a41b7c2", "email": "ann@example.com", "email_verified": True,
         "preferred_username": "ann", "groups": ["staff", "developers", GROUP]}


class _Provider(http.server.BaseHTTPRequestHandler):
    """Accepts the nonce as the code. One document is both the metadata and the key set."""

    def do_GET(self) -> None:
        endpoints = dict.fromkeys(["authorization_endpoint", "token_endpoint", "jwks_uri"], _ISSUER)
        self._send({"issuer": _ISSUER, **endpoints, **_create_key_set()})

    def do_POST(self) -> None:
        [nonce] = parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())["code"]
        self._send({"id_token": _create_token(nonce=nonce)})

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        pass

    def _send(self, document: dict[str, object]) -> None:
        body = json.dumps(document).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def start_provider(api: Api) -> None:
    """Starts the provider in a thread, and declares it for the Ingress of SITE."""
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", _KEY, "-out", _CERTIFICATE,
        "-subj", "/CN=provider", "-addext", f"subjectAltName=IP:{_ADDRESS[0]}")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(_CERTIFICATE, _KEY)
    with inside(_HOST):
        server = http.server.ThreadingHTTPServer(_ADDRESS, _Provider)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    metadata = {"name": "provider"}
    api.create("/api/v1/namespaces/default/secrets",
               {"metadata": metadata, "stringData": {"client-id": _CLIENT_ID, "client-secret": "secret"}})
    api.create("/api/v1/namespaces/default/configmaps",
               {"metadata": metadata, "data": {"ca.crt": _CERTIFICATE.read_text()}})
    provider = {"issuer": _ISSUER, "clientRef": metadata, "caCertificateRef": {**metadata, "key": "ca.crt"}}
    create_policy(api, SITE, {"identityProvider": provider})


def require_token(api: Api) -> str:
    """Makes the Ingress of TOKEN_SITE require a JWT of the provider, and returns one."""
    keys = {"metadata": {"name": "keys"}, "data": {"jwks": json.dumps(_create_key_set())}}
    api.create("/api/v1/namespaces/default/configmaps", keys)
    reference = {"name": "keys", "key": "jwks"}
    create_policy(api, TOKEN_SITE, {"jwt": {"issuer": _ISSUER, "jwks": {"configMapRef": reference}}})
    return _create_token()


def obtain_session() -> str | None:
    """Returns the session's cookie as NAME=VALUE, or None if the site does not offer a sign-in yet."""
    start = _open("/", {})
    if start.status != 302:
        return None
    query = parse_qs(urlsplit(start.headers["Location"]).query)
    parameters = urlencode({"code": query["nonce"][0], "state": query["state"][0]})
    end = _open(f"/.clarion/callback?{parameters}", {"Cookie": start.headers["Set-Cookie"].split(";")[0]})
    return max((line.split(";")[0] for line in end.headers.get_all("Set-Cookie", [])), key=len)


def _open(target: str, headers: dict[str, str]) -> http.client.HTTPResponse:
    """Does not verify the certificate, which is that of the open site."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    connection = http.client.HTTPConnection(SITE)
    connection.sock = context.wrap_socket(socket.create_connection(("127.0.0.1", HTTPS_PORT)), server_hostname=SITE)
    connection.request("GET", target, headers={"Host": SITE, "Accept": "text/html", "Connection": "close", **headers})
    return connection.getresponse()


def _create_key_set() -> dict[str, object]:
    modulus = bytes.fromhex(run("openssl", "rsa", "-in", _KEY, "-noout", "-modulus").split("=")[1])
    return {"keys": [{"kty": "RSA", "e": "AQAB", "n": _encode(modulus)}]}


def _create_token(**further_claims: str) -> str:
    claims = {**_USER, "iss": _ISSUER, "aud": _CLIENT_ID, "exp": int(time.time()) + 3_600, **further_claims}
    content = ".".join(_encode(json.dumps(part).encode()) for part in [{"alg": "RS256"}, claims])
    signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", _KEY], input=content.encode())
    return f"{content}.{_encode(signature)}"


def _encode(content: bytes) -> str:
    return base64.urlsafe_b64encode(content).decode().rstrip("=")
