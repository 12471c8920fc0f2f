"""Provides an empty two-node cluster, two builds of Clarion, and the checks that the tests share."""
import shutil
import unittest
from pathlib import Path

import builds
from kubeadm_case import cluster, eventually
from testcluster import images, layout, system

OBJECTS = Path(__file__).with_name("objects.yaml")
DIAGNOSTICS = layout.REPOSITORY / "artifacts/test/installers"
HELM_3 = layout.TOOLS / "helm3/helm"
HELM_4 = layout.TOOLS / "helm"

# The first IP of the documented pool, and the documented IP for Ingress.
SITES = {"service/web": "10.89.0.200", "ingress/web": "10.89.0.250"}


def kubectl(*arguments, input=None):
    return cluster("kubectl", "--request-timeout=30s", *arguments, input=input)


class InstallerTestCase(unittest.TestCase):
    def setUp(self):
        self.addCleanup(cluster, "down")
        self.addCleanup(self._save_logs)
        cluster("up", "--nodes", 2)
        scripts = layout.REPOSITORY / "tests/rigs/testing/Clusters"
        system.run(scripts / "script-image", "whoami:1", scripts / "whoami.pl", layout.STATE / "whoami.tar")
        images.push_archive("whoami:1", layout.STATE / "whoami.tar")

        # The builds differ only in their tags, which is enough to replace every pod.
        self.old_build = builds.publish_current("old")
        self.new_build = builds.publish_current("new")

    def create_objects(self):
        kubectl("apply", "--filename", OBJECTS)

    def wait_until_serving(self, build):
        """Waits until all of Clarion's pods belong to a build, and a client gets responses at the expected IPs."""
        eventually(lambda: self.assertEqual({build.image}, self._get_pod_images()))
        for site, ip in SITES.items():
            eventually(self._request_site, site, ip)

    def get_configuration(self):
        """Returns the identity and the spec of each object that must outlive the installation."""
        return kubectl("get", "ipaddresspools,l2advertisements,trafficpolicies", "--all-namespaces",
                       "--output=jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.uid} "
                       '{.metadata.deletionTimestamp} {.spec}{"\\n"}{end}')

    def assert_only_configuration_remains(self, configuration):
        self.assertIn("IPAddressPool/clarion ", configuration)
        eventually(lambda: self.assertEqual(set(), self._get_pod_images()))
        self.assertEqual("", kubectl("get", "validatingwebhookconfigurations,ingressclasses", "--output=name"))
        self.assertEqual(configuration, self.get_configuration())
        # A namespace that is being deleted would take the objects with it.
        self.assertEqual("Active Active", kubectl("get", "namespaces", "metallb-system", "clarion-gateway",
                                                  "--output=jsonpath={.items[*].status.phase}"))

    def _get_pod_images(self):
        return set(kubectl("get", "pods", "--all-namespaces", "--selector=app=metallb",
                           "--output=jsonpath={.items[*].spec.containers[*].image}").split())

    def _request_site(self, site, ip):
        self.assertEqual(ip, kubectl("get", site, "--output=jsonpath={.status.loadBalancer..ip}"), site)
        body = system.run(*system.enter_host("client"), "curl", "--silent", "--show-error", "--max-time", 5,
                          "--header", "Host: www.example.com", f"http://{ip}")
        self.assertIn("Hostname: web-", body, site)

    def _save_logs(self):
        folder = DIAGNOSTICS / type(self).__name__
        shutil.rmtree(folder, ignore_errors=True)
        shutil.copytree(layout.LOGS, folder)
        for pods in layout.STATE.glob("node/*/disk/var/log/pods"):
            system.run("cp", "--recursive", pods, folder, check=False)
