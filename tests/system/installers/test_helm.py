"""Runs the Helm commands of the installation, upgrade and uninstall pages unchanged, with both major versions."""
import os

import pages
from installer_case import HELM_3, HELM_4, InstallerTestCase
from kubeadm_case import COMMAND_TIMEOUT_SECONDS, log
from testcluster import layout, system


class HelmTests:
    """A subclass sets `helm` to the path of the executable, and `version` to the start of its version."""

    def test_chart_installs_upgrades_passes_its_test_rolls_back_and_uninstalls(self):
        self.values = ""
        self.assertRegex(self.run_script(self.old_build, "helm version --short"), f"^{self.version}")

        self.follow(self.old_build, "installation.md#install-with-helm")
        self.follow(self.old_build, "installation.md#ingress-with-helm")
        self.create_objects()
        self.wait_until_serving(self.old_build)
        configuration = self.get_configuration()

        output = self.follow(self.new_build, "upgrades.md#upgrade-with-helm")
        self.assertRegex(output, r"Phase: +Succeeded")
        self.assertIn("POD LOGS: clarion-status", output)
        self.wait_until_serving(self.new_build)

        self.follow(self.new_build, "upgrades.md#roll-back")
        self.wait_until_serving(self.old_build)

        self.follow(self.old_build, "uninstall.md#uninstall-with-helm")
        self.assert_only_configuration_remains(configuration)

    def follow(self, build, link):
        """Adds the values of a section to the values file, runs the section's commands, and returns their output."""
        log(f"Helm {self.version}: {link}")
        self.values += "".join(pages.get_values(link))
        (build.folder / "values.yaml").write_text(self.values)
        return self.run_script(build, pages.get_script(link))

    def run_script(self, build, script):
        """Returns the output of a script. If the script fails, the error has all of its output."""
        path = f"{self.helm.parent}:{os.environ['PATH']}"
        return system.run("env", f"--chdir={build.folder}", f"PATH={path}", f"HOME={layout.STATE}",
                          f"KUBECONFIG={layout.ADMIN_KUBECONFIG}", "timeout", COMMAND_TIMEOUT_SECONDS,
                          "bash", "-e", "-o", "pipefail", "-c", f"{{\n{script}\n}} | tee /dev/stderr")


class Helm3Tests(HelmTests, InstallerTestCase):
    helm = HELM_3
    version = "v3"


class Helm4Tests(HelmTests, InstallerTestCase):
    helm = HELM_4
    version = "v4"
