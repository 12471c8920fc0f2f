"""Provides a kubeadm cluster with a BGP router, on which tests follow the installation, upgrade and uninstall pages."""
import os
import re
from pathlib import Path

import guide
import pages
from kubeadm_case import COMMAND_TIMEOUT_SECONDS, KubeadmTestCase, eventually, kubectl, log, shell
from testcluster import images, kubeadm, layout, system

FOLDER = Path(__file__).parent
SITES = ["service/layer2", "service/bgp", "ingress/web", "gateway/web"]
REGISTRY = f"{layout.lan_ipv4('client')}:5000"

# The only changes to the documented commands. The cluster has no internet access, and the image is already built.
SUBSTITUTIONS = {
    r"https://github.com/kubernetes-sigs/\S+/standard-install.yaml": str(layout.TOOLS / "gateway-api/standard.yaml"),
    r"--registry registry.example/clarion": f"--registry {REGISTRY}/clarion --insecure-registry --archive clarion.tar",
}


class LifecycleTestCase(KubeadmTestCase):
    def create_cluster(self, build):
        """Makes each node a control-plane node that also runs workloads, and selects the build for later commands."""
        self.build = build
        self.values = []
        self.executable = build.folder / "clarion"
        self.archive = build.folder / "clarion.tar"
        log("initializing n1")
        self.prepare("n1")
        shell("n1", *guide.get_blocks("New kubeadm cluster"))
        self.control_plane.append("n1")
        for name in self.nodes[1:]:
            self.add_node(name)
        kubectl("taint", "nodes", "--all", "node-role.kubernetes.io/control-plane-")
        kubectl("label", "nodes", "--all", "node.kubernetes.io/exclude-from-external-load-balancers-")

        system.run(layout.REPOSITORY / "tests/rigs/cluster/router-frr")
        scripts = layout.REPOSITORY / "tests/rigs/testing/Clusters"
        system.run(scripts / "script-image", "whoami:1", scripts / "whoami.pl", layout.STATE / "whoami.tar")
        images.push_archive("whoami:1", layout.STATE / "whoami.tar")

    def follow(self, link):
        """Runs all commands of a section. LifecyclePageTests checks that every section has such a call."""
        log(link)
        script = self.adapt(pages.get_script(link))
        # Helm merges the additions to the values file, which a user would make in an editor.
        self.values += pages.get_values(link)
        (self.build.folder / "values.yaml").touch()
        options = "--values values.yaml"
        for index, values in enumerate(self.values):
            (self.build.folder / f"values-{index}.yaml").write_text(values)
            options += f" --values values-{index}.yaml"
        self.run_as_administrator(re.sub(r"(-f|--values) values\.yaml", options, script))

    def adapt(self, script):
        for pattern, replacement in SUBSTITUTIONS.items():
            script = re.sub(pattern, replacement, script)
        return script

    def run_as_administrator(self, script):
        """Runs a script on the client host, in the build's folder. If it fails, the error has all of its output."""
        kubeconfig = kubeadm.find_admin_kubeconfig()
        self.run_on_client(self.build.folder, f"exec >&2\nexport KUBECONFIG={kubeconfig} PATH=$PWD:$PATH\n{script}")

    def run_on_client(self, folder, script):
        """Runs a script on the client host with the test tools, and returns its standard output."""
        path = f"{kubeadm.TOOLS}:{layout.TOOLS}:{os.environ['PATH']}"
        return system.run(*system.enter_host("client"), "env", f"--chdir={folder}", f"PATH={path}",
                          f"HOME={layout.STATE}", "timeout", COMMAND_TIMEOUT_SECONDS,
                          "bash", "-e", "-o", "pipefail", "-c", script)

    def apply(self, name):
        kubectl("apply", "--filename", FOLDER / name)

    def wait_for_sites(self, sites=SITES):
        """Waits until a client behind the router gets a response from each site, and returns the sites' IPs."""
        return {site: eventually(self._request_site, site) for site in sites}

    def get_pod_images(self, selector="app=metallb"):
        return set(kubectl("get", "pods", "--all-namespaces", f"--selector={selector}",
                           "--output=jsonpath={.items[*].spec.containers[*].image}").split())

    def _request_site(self, site):
        address = kubectl("get", site, "--output=jsonpath={.status.loadBalancer..ip}{.status.addresses..value}")
        self.assertTrue(address, f"{site} has no IP.")
        body = system.run(*system.enter_host("far"), "curl", "--silent", "--show-error", "--max-time", 5,
                          "--header", "Host: www.example.com", f"http://{address}")
        self.assertIn("Hostname: web-", body, site)
        return address
