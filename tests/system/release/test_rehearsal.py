"""Publishes artifacts/release with a test key, and then follows the README and the site as a user without a clone."""
import json
import re
import shutil

import github
import guide
import pages
import release_commands
from builds import Build
from kubeadm_case import eventually, kubectl, log, shell
from lifecycle_case import LifecycleTestCase
from release_commands import VERSION
from testcluster import images, kubeadm, layout, system

CLONE = layout.STATE / "clone"
RELEASE = CLONE / "artifacts/release"
USER_FOLDER = layout.STATE / "user"


class RehearsalTests(LifecycleTestCase):
    def test_published_release_installs_serves_HTTPS_upgrades_rolls_back_and_uninstalls(self):
        self.start_nodes(1)
        self.publish()
        values, install_chart, install_cli, create_service = self.get_readme_blocks_of_a_release()

        USER_FOLDER.mkdir()
        (USER_FOLDER / "values.yaml").write_text(values)
        self.build = Build(USER_FOLDER, self.get_pinned_image())
        self.run_on_client(USER_FOLDER, install_cli)
        self.create_cluster(self.build)
        images.push_archive("nginx", layout.STATE / "whoami.tar")
        for script in [install_chart, create_service]:
            self.run_as_administrator(script)
        self.wait_for_sites(["service/web"])
        eventually(lambda: self.follow("installation.md#verification"))

        self.follow("upgrades.md#save-the-values")
        # The README has enabled Ingress, so this only checks that the command works without a clone.
        self.follow("first-ingress.md#enable-ingress")
        self.follow("first-ingress.md#create-an-ingress")
        self.add_certificate()
        self.verify_site()
        for link in ["upgrades.md#upgrade-with-helm", "upgrades.md#change-a-value", "upgrades.md#roll-back"]:
            self.follow(link)
            self.verify_site()

        for section in ["uninstall-with-helm", "clear-the-addresses", "delete-the-configuration"]:
            self.follow(f"uninstall.md#{section}")
        self.assertEqual(set(), self.get_pod_images())
        self.assertNotIn("10.89.0.2", kubectl("get", "services,ingresses"))

        self.follow("installation.md#install-with-manifests")
        self.follow("installation.md#ingress-with-manifests")
        eventually(self.follow, "first-service.md#create-an-address-pool")
        self.verify_site()

    def publish(self):
        log("publishing")
        system.run("git", "clone", "--quiet", layout.REPOSITORY, CLONE)
        shutil.copytree(layout.REPOSITORY / "artifacts/release", RELEASE)
        github.start()
        eventually(self.run_as_maintainer, f"cosign login ghcr.io -u {github.USER} -p {github.PASSWORD}\n"
                                           f"curl --fail --user {github.USER}:{github.PASSWORD} https://ghcr.io/v2/")
        self.run_as_maintainer("cosign generate-key-pair --output-key-prefix artifacts/test")
        push = f"build/release {VERSION} push --test-key {CLONE}/artifacts/test.key"

        with self.assertRaisesRegex(system.ClusterError, "without credentials. If access was denied"):
            self.run_as_maintainer(push)
        github.make_packages_public()
        self.run_as_maintainer(push)
        github.create_release(VERSION, RELEASE)
        with self.assertRaisesRegex(system.ClusterError, f"Version {VERSION} is already released"):
            self.run_as_maintainer(push)

    def get_readme_blocks_of_a_release(self):
        self.run_as_maintainer(pages.get_script("development.md#first-release"))
        readme = (CLONE / "README.md").read_text()
        self.assertNotRegex(readme, "deploy/install|<!--|-->")
        for page in ["index.md", "getting-started/installation.md"]:
            self.assertNotIn("RELEASED", (CLONE / "docs" / page).read_text())
        blocks = re.findall(r"^```(?:sh|yaml)\n(.*?)^```$", readme, re.MULTILINE | re.DOTALL)
        # The lab and the tests need a clone.
        return [block for block in blocks if not block.startswith("./")]

    def get_pinned_image(self):
        tag = f"ghcr.io/clarion-lb/clarion:{VERSION}"
        return f"{tag}@{json.loads(self.run_on_client(CLONE, f'skopeo inspect docker://{tag}'))['Digest']}"

    def prepare(self, name):
        """Prepares the virtual IP as the guide describes for a release: the node pulls the image."""
        home = kubeadm.get_home(name)
        shutil.copy(self.executable, home)
        (home / "clarion-vip.key").write_text(self.key)
        shell(name, re.sub("ctr .*", "", "".join(guide.get_blocks("Prepare each node"))))

    def add_certificate(self):
        self.run_as_administrator("""
            openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=www -addext subjectAltName=DNS:www.example.com \
                -keyout tls.key -out tls.crt
            kubectl create secret tls www --cert=tls.crt --key=tls.key
            kubectl patch ingress www --patch 'spec: {tls: [{hosts: [www.example.com], secretName: www}]}'""")

    def verify_site(self):
        eventually(self.run_as_administrator, """
            address=$(kubectl get ingress www --output 'jsonpath={.status.loadBalancer.ingress[0].ip}')
            curl --fail --max-time 5 --cacert tls.crt --resolve "www.example.com:443:$address" https://www.example.com |
                grep 'Hostname: web-'
            clarion status""")
        self.assertEqual({self.build.image}, self.get_pod_images())

    def adapt(self, script):
        # The cluster has no Gateway API CRDs.
        return release_commands.convert(script).replace(",gateways ", " ")

    def run_as_maintainer(self, script):
        # The maintainer's credentials are in a separate home folder, so that the user has none.
        self.run_on_client(CLONE, f"exec >&2\nexport HOME={CLONE}/artifacts COSIGN_PASSWORD=\n{script}")
