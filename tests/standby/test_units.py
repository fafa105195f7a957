# SPDX-License-Identifier: GPL-3.0-or-later
"""The systemd files of etcd and Patroni, as systemd reads them."""

import os
import re
import subprocess
from pathlib import Path

import pytest

from support.standby.sandbox import EXAMPLES, GUIDE, require

pytestmark = pytest.mark.e2e


@pytest.mark.parametrize(("unit", "file"), [("etcd", "etcd-unit.conf"), ("patroni", "patroni.service")])
def test_service_starts_after_the_private_network_and_always_restarts(
    tmp_path: Path, unit: str, file: str
) -> None:
    text = (EXAMPLES / file).read_text(encoding="utf-8")
    (target,) = re.findall(
        rf"install .* {file} /etc/systemd/system/?(\S*)", GUIDE.read_text(encoding="utf-8")
    )
    installed = tmp_path / (target or file)
    installed.parent.mkdir(exist_ok=True)
    installed.write_text(text.replace("/opt/patroni/bin/patroni", require(unit)), encoding="utf-8")

    done = subprocess.run(
        [require("systemd-analyze"), "verify", "--man=no", f"{unit}.service"],
        env=os.environ
        | {"SYSTEMD_UNIT_PATH": f"{tmp_path}:", "SYSTEMD_LOG_LEVEL": "debug"},  # which lists the unit
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert not re.findall(rf"{re.escape(str(installed))}:\d+: .*", done.stderr)  # lines that it ignores
    for setting in ("After: network-online.target", "After: wg-quick@wg0.service", "Restart: always"):
        assert setting in done.stdout
