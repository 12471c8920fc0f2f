"""Tests JupyterLab in Chromium: the login cookie, the assets, the REST API and the kernel's WebSocket."""
import json
from contextlib import closing

from harness.chromium import Chromium
from harness.clients import HTTP1, HTTP2
from harness.testcase import ApplicationTestCase, through_each_front
from testcluster.layout import TOOLS

# The cell prints until the test creates a file.
CELL = """
import os, time
while not os.path.exists("{file}"):
    print("running", flush=True)
    time.sleep(1)
print("result", 6 * 7)
"""
OUTPUT = "document.querySelector('.jp-OutputArea-output')?.textContent"


class JupyterTests(ApplicationTestCase):
    name = "jupyter"
    port = 8500
    ready_path = "/api"

    @classmethod
    def start_application(cls):
        cls.start(TOOLS / "jupyter-lab", "--allow-root", "--no-browser", "--ip=0.0.0.0", f"--port={cls.port}",
                  f"--notebook-dir={cls.data}", "--IdentityProvider.token=secret", "--ServerApp.trust_xheaders=True",
                  "--expose-app-in-browser", "--LabApp.extension_manager=readonly")

    # Loading the page takes most of the CPU time, so one test covers both events.
    @through_each_front(HTTP1, HTTP2)
    def test_running_cell_survives_a_change_and_a_replacement(self):
        with closing(Chromium(self.data.parent / self.unique_name, self.version)) as page:
            page.open(f"{self.url}/lab/workspaces/{self.unique_name}?token=secret")
            page.wait_for("window.jupyterapp")
            path = self.run_in_new_notebook(page, CELL.format(file=self.folder / "finish"))
            page.wait_for(f"{OUTPUT}?.includes('running')")

            self.change_configuration()
            self.replace_proxy()
            (self.folder / "finish").touch()

            page.wait_for(f"{OUTPUT}.includes('result 42') || statusChanges.length")
            self.assertEqual([], page.evaluate("return statusChanges"), "The kernel's WebSocket was interrupted.")
            page.evaluate("await notebook.context.save(); await notebook.sessionContext.shutdown()")
            protocols = page.evaluate("return performance.getEntries().map(e => e.nextHopProtocol).filter(Boolean)")
        self.assertIn("result 42", (self.data / path).read_text())
        self.assertEqual({"h2" if self.version == HTTP2 else "http/1.1"}, set(protocols))

    def run_in_new_notebook(self, page, code):
        page.evaluate("""
            await jupyterapp.restored;
            window.notebook = await jupyterapp.commands.execute('notebook:create-new', {kernelName: 'python3'});
            await notebook.context.ready;
            await notebook.sessionContext.ready;
            await notebook.sessionContext.session.kernel.info;""")
        return page.evaluate(f"""
            window.statusChanges = [];
            notebook.sessionContext.connectionStatusChanged.connect((_, status) => statusChanges.push(status));
            notebook.model.cells.get(0).sharedModel.setSource({json.dumps(code)});
            jupyterapp.commands.execute('notebook:run-all-cells');
            return notebook.context.path;""")
