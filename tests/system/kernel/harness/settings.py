"""Defines the settings that tests/system/kernel/run passes to the guest."""
import dataclasses
import functools
import json
import os
from pathlib import Path

# The address at which the guest reaches the loopback interface of the machine that runs QEMU.
HOST_ADDRESS = "10.0.2.2"


@dataclasses.dataclass(frozen=True)
class Settings:
    executable: str
    tools: str
    credentials: str
    api_port: int
    metrics_port: int
    patterns: list


def get_output_folder():
    return Path(os.environ["GUEST_OUT"])


@functools.cache
def get_settings():
    return Settings(**json.loads((get_output_folder() / "settings.json").read_text()))
