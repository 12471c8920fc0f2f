"""Lets the real Argo CD manage the Application of the GitOps guide. Only the address of the registry is replaced."""
import json
import re

import argo_cd
import pages
from installer_case import InstallerTestCase, kubectl
from kubeadm_case import eventually, log

APPLICATION = ["--namespace=argocd", "application/clarion"]
REFRESH_ANNOTATION = "argocd.argoproj.io/refresh"
NEW_VERSION = "99.0.0"


class ArgoCdTests(InstallerTestCase):
    def test_Application_installs_without_drift_upgrades_and_keeps_the_pools_when_it_is_deleted(self):
        manifest = pages.get_manifest("gitops.md#argo-cd").replace("ghcr.io/clarion-lb/charts", argo_cd.CHARTS)
        old_version = re.search(r"targetRevision: (\S+)", manifest)[1]
        argo_cd.start()
        argo_cd.push_chart(self.old_build, old_version)
        argo_cd.push_chart(self.new_build, NEW_VERSION)

        log("Argo CD: installing")
        kubectl("apply", "--filename=-", input=manifest)
        eventually(self.assert_synced, old_version)
        self.create_objects()
        self.wait_until_serving(self.old_build)
        self.assert_no_drift([old_version])
        configuration = self.get_configuration()
        keys = self.get_generated_keys()

        log("Argo CD: upgrading")
        kubectl("apply", "--filename=-",
                input=manifest.replace(f"targetRevision: {old_version}", f"targetRevision: {NEW_VERSION}"))
        eventually(self.assert_synced, NEW_VERSION)
        self.wait_until_serving(self.new_build)
        self.assert_no_drift([old_version, NEW_VERSION])
        self.assertEqual(keys, self.get_generated_keys())

        log("Argo CD: deleting")
        # Argo CD's CLI and web interface add this finalizer, so that the deletion includes the Application's objects.
        kubectl("patch", *APPLICATION, "--type=merge",
                "--patch", "metadata: {finalizers: [resources-finalizer.argocd.argoproj.io]}")
        kubectl("delete", *APPLICATION, "--wait=false")
        eventually(lambda: self.assertEqual("", kubectl("get", *APPLICATION, "--ignore-not-found")))
        self.assert_only_configuration_remains(configuration)

    def get_application(self):
        return json.loads(kubectl("get", *APPLICATION, "--output=json"))

    def get_generated_keys(self):
        """Returns the data that the controllers have stored in the chart's empty Secrets."""
        secrets = json.loads(kubectl("get", "secrets", "--all-namespaces", "--selector=app=metallb", "--output=json"))
        keys = {secret["metadata"]["name"]: secret.get("data") for secret in secrets["items"]}
        self.assertTrue(keys["clarion-gateway-authority"])
        return keys

    def assert_synced(self, version):
        status = self.get_application().get("status", {})
        self.assertEqual([], status.get("conditions", []))
        operation = status.get("operationState", {})
        self.assertEqual("Succeeded", operation.get("phase"), operation.get("message"))
        self.assertEqual(version, operation["syncResult"]["revision"])
        self.assertEqual([], [item for item in status["resources"] if item.get("status") != "Synced"])
        self.assertEqual("Synced", status["sync"]["status"])
        self.assertEqual("Healthy", status["health"]["status"])

    def assert_no_drift(self, versions):
        """Renders the chart again, now that the controllers have filled the Secrets and the webhook's CA bundle."""
        kubectl("annotate", *APPLICATION, f"{REFRESH_ANNOTATION}=hard")
        eventually(lambda: self.assertNotIn(REFRESH_ANNOTATION, self.get_application()["metadata"]["annotations"]))
        self.assert_synced(versions[-1])
        self.assertEqual(versions, [entry["revision"] for entry in self.get_application()["status"]["history"]])
