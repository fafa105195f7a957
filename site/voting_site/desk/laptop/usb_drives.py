# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the USB drives that are mounted on this machine."""

from __future__ import annotations

import os
import plistlib
import subprocess
import sys
from pathlib import Path
from typing import Final
from xml.parsers.expat import ExpatError

from django.conf import settings

_ROOT: Final = Path("/")
_MOUNT_PATTERNS: Final = ("media/*", "media/*/*", "run/media/*/*", "Volumes/*")


def mounted_drives() -> list[Path]:
    """Return the folders of the mounted USB drives, sorted by path."""
    if settings.USB_DRIVES_FOLDER:
        found = [path for path in settings.USB_DRIVES_FOLDER.glob("[!.]*") if path.is_dir()]
    else:
        found = [path for pattern in _MOUNT_PATTERNS for path in _ROOT.glob(pattern) if os.path.ismount(path)]
        if sys.platform == "darwin":
            found = [path for path in found if _is_external_on_macos(path)]
    return [path for path in sorted(found) if os.access(path, os.R_OK | os.X_OK)]


def _is_external_on_macos(volume: Path) -> bool:
    """Tell whether a trustee can take a volume away; /Volumes also has partitions, disk images and network shares."""
    command = ["/usr/sbin/diskutil", "info", "-plist", str(volume)]
    try:
        disk = plistlib.loads(subprocess.run(command, capture_output=True, check=True, timeout=10).stdout)
    except (OSError, subprocess.SubprocessError, ValueError, ExpatError):  # a network share is no disk
        return False
    return bool(disk.get("RemovableMediaOrExternalDevice") and disk.get("BusProtocol") != "Disk Image")
