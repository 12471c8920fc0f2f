"""Extracts the commands of the installation, upgrade and uninstall pages."""
import re

from testcluster.layout import REPOSITORY


def get_script(link):
    """Returns all shell blocks between a heading and the next heading. The link has the form PAGE.md#ANCHOR."""
    name, anchor = link.split("#")
    [page] = (REPOSITORY / "docs").rglob(name)
    sections = re.split(r"^##+ ", page.read_text(), flags=re.MULTILINE)
    [section] = [text for text in sections if text.split("\n")[0].lower().replace(" ", "-") == anchor]
    blocks = re.findall(r"^```sh\n(.*?)^```$", section, re.MULTILINE | re.DOTALL)
    assert blocks, f"{link} has no shell block."
    return "".join(blocks)
