"""Provides the builds of Clarion that the tests install."""
import os
import re
import shutil
from dataclasses import dataclass
from pathlib import Path

from testcluster import images, layout


@dataclass
class Build:
    """A build whose image is in the cluster's registry. Its folder has the CLI, the image archive and deploy/."""
    folder: Path
    image: str


def publish_current(tag="current"):
    return _publish(tag, layout.REPOSITORY, os.environ["CLARION_EXECUTABLE"], os.environ["CLARION_IMAGE"])


def publish_previous():
    return _publish("previous", Path(os.environ["CLARION_PREVIOUS_SOURCE"]),
                    os.environ["CLARION_PREVIOUS_EXECUTABLE"], os.environ["CLARION_PREVIOUS_IMAGE"])


def _publish(tag, source, executable, archive):
    folder = layout.STATE / "builds" / tag
    shutil.copytree(source / "deploy", folder / "deploy", ignore=shutil.ignore_patterns("generator"))
    shutil.copy(executable, folder / "clarion")
    shutil.copy(archive, folder / "clarion.tar")

    # Between releases, two builds can have the same version. Separate tags make the nodes pull both images.
    for path in [folder / "deploy/chart/Chart.yaml", *folder.glob("deploy/manifests/*.yaml")]:
        path.write_text(re.sub(r"(appVersion: |image: \S+:)\S+", rf"\g<1>{tag}", path.read_text()))
    image = re.search(r"image: (\S+)", (folder / "deploy/manifests/clarion.yaml").read_text())[1]
    images.push_archive(image, archive)
    return Build(folder, image)
