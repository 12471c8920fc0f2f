"""Extracts the commands of the installation, upgrade and uninstall pages."""
import re

from testcluster.layout import REPOSITORY


def get_script(link):
    """Returns all shell blocks between a heading and the next heading. The link has the form PAGE.md#ANCHOR."""
    blocks = re.findall(r"^```sh\n(.*?)^```$", _get_section(link), re.MULTILINE | re.DOTALL)
    assert blocks, f"{link} has no shell block."
    return "".join(blocks)


def get_values(link):
    """Returns the blocks that a section adds to the values file."""
    return re.findall(r"^```yaml\n# values\.yaml\n(.*?)^```$", _get_section(link), re.MULTILINE | re.DOTALL)


def get_manifest(link):
    """Returns the only YAML block of a section."""
    [block] = re.findall(r"^```yaml\n(.*?)^```$", _get_section(link), re.MULTILINE | re.DOTALL)
    return block


def _get_section(link):
    name, anchor = link.split("#")
    [page] = (REPOSITORY / "docs").rglob(name)
    sections = re.split(r"^##+ ", page.read_text(), flags=re.MULTILINE)
    [section] = [text for text in sections if text.split("\n")[0].lower().replace(" ", "-") == anchor]
    return section
