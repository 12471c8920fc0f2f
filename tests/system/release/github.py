"""Serves ghcr.io and the release downloads of github.com on the client host, with nginx and a real registry."""
import json
import os
import shutil

from testcluster import layout, registry, system

FOLDER = layout.STATE / "github"
ADDRESS = layout.lan_ipv4("client")
CERTIFICATE = FOLDER / "tls.crt"
USER = "maintainer"
PASSWORD = "secret"

NGINX_CONFIGURATION = f"""
daemon off;
user root;
pid {FOLDER}/nginx.pid;
error_log stderr;
events {{}}
http {{
    access_log /dev/stdout;
    client_body_temp_path {FOLDER}/body;
    proxy_temp_path {FOLDER}/proxy;
    client_max_body_size 0;
    ssl_certificate {CERTIFICATE};
    ssl_certificate_key {FOLDER}/tls.key;
    server {{
        listen 443 ssl default_server;
        set $realm ghcr.io;
        if (-f {FOLDER}/public) {{ set $realm off; }}
        auth_basic $realm;
        auth_basic_user_file {FOLDER}/users;
        location / {{ proxy_pass http://127.0.0.1:5000; }}
    }}
    server {{
        listen 443 ssl;
        server_name github.com;
        root {FOLDER}/downloads;
    }}
}}
"""


def start():
    """Starts with private packages and no release. It changes /etc/hosts, so it needs tests/rigs/cluster/isolated."""
    system.write_file(FOLDER / "users", f"{USER}:{{PLAIN}}{PASSWORD}\n")
    system.run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-noenc", "-subj", "/CN=GitHub",
               "-addext", f"subjectAltName=DNS:ghcr.io,DNS:github.com,IP:{ADDRESS}",
               "-keyout", FOLDER / "tls.key", "-out", CERTIFICATE)
    os.environ.update(SSL_CERT_FILE=str(CERTIFICATE), CURL_CA_BUNDLE=str(CERTIFICATE))
    system.write_file(FOLDER / "hosts", f"127.0.0.1 localhost\n{ADDRESS} ghcr.io github.com\n")
    system.run("mount", "--bind", FOLDER / "hosts", "/etc/hosts")
    system.write_file(registry.HOSTS_FOLDER / "ghcr.io/hosts.toml",
                      f'[host."https://{ADDRESS}"]\nca = "{CERTIFICATE}"\n')

    settings = {"version": "0.1", "http": {"addr": "127.0.0.1:5000", "relativeurls": True},
                "storage": {"filesystem": {"rootdirectory": str(FOLDER / "registry")}}}
    system.write_file(FOLDER / "registry.yaml", json.dumps(settings))
    system.start_process("ghcr", "client", ["docker-registry", "serve", FOLDER / "registry.yaml"])
    system.write_file(FOLDER / "nginx.conf", NGINX_CONFIGURATION)
    system.start_process("github", "client", ["nginx", "-c", FOLDER / "nginx.conf"])


def make_packages_public():
    (FOLDER / "public").touch()


def create_release(version, files):
    """Replaces `build/release VERSION announce`, which needs GitHub's API."""
    releases = FOLDER / "downloads/clarion-lb/clarion/releases"
    shutil.copytree(files, releases / f"download/v{version}")
    (releases / "latest").mkdir()
    (releases / "latest/download").symlink_to(releases / f"download/v{version}")
