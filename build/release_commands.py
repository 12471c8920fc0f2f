"""Makes the commands on the documentation site use the released chart and manifests instead of those in a clone.

The Markdown files use the paths in the repository, which work for every commit. The site is published only with a
release. MkDocs loads this file as a hook, and the release suite runs the converted commands.
"""
import re
from pathlib import Path

CHART_FILE = Path(__file__).resolve().parents[1] / "deploy/chart/Chart.yaml"
VERSION = re.search(r"^version: (.+)$", CHART_FILE.read_text(), re.MULTILINE)[1]
CHART = f"oci://ghcr.io/clarion-lb/charts/clarion --version {VERSION}"
REPOSITORY = "https://github.com/clarion-lb/clarion"
DOWNLOADS = f"{REPOSITORY}/releases/download/v{VERSION}"
EXTRACT_DEPLOY_FOLDER = (f"curl -fsSL {REPOSITORY}/archive/refs/tags/v{VERSION}.tar.gz"
                         f" | tar -xz --strip-components=1 clarion-{VERSION}/deploy")


def convert(text):
    text = re.sub(r"(helm (?:upgrade(?: --install)?|template) \w+) deploy/chart(?= )", rf"\1 {CHART}", text)
    text = re.sub(r"(?m)^(?=.*(?:apply -k |cp -r |--from-file=)deploy/)", f"{EXTRACT_DEPLOY_FOLDER}\n", text)
    text = re.sub(r"(sed '[^']*') deploy/manifests/(\S+)", rf"curl -fsSL {DOWNLOADS}/\2 | \1", text)
    text = re.sub(r"`deploy/(?:manifests/([\w-]+\.yaml)|chart/(clarion-crds\.yaml))`", rf"<{DOWNLOADS}/\1\2>", text)
    text = re.sub(r"(?<!\[)`(deploy/[\w./-]+)`", rf"[`\1`]({REPOSITORY}/tree/v{VERSION}/\1)", text)
    return re.sub(r"-f deploy/(?:manifests|chart)/([\w-]+\.yaml)", rf"-f {DOWNLOADS}/\1", text)


def on_page_markdown(markdown, **_):
    return convert(markdown)
