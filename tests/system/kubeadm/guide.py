"""Extracts the commands of the guide, with an address of the test network as the virtual IP (VIP)."""
import re

from testcluster.layout import REPOSITORY

VIP = "10.89.0.5"
PAGE = (REPOSITORY / "docs/guides/control-plane-vip.md").read_text().replace("192.168.1.5", VIP)


def get_blocks(heading):
    """Returns the shell blocks between a heading and the next heading."""
    return re.findall(r"^```sh\n(.*?)^```$", _get_section(heading), re.MULTILINE | re.DOTALL)


def get_inline_command(heading, prefix):
    """Returns the only inline code of a section that starts with the prefix."""
    [command] = re.findall(f"`({re.escape(prefix)}[^`]*)`", _get_section(heading))
    return command


def _get_section(heading):
    [section] = [text for text in re.split(r"^##+ ", PAGE, flags=re.MULTILINE) if text.startswith(heading + "\n")]
    return section
