# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting site, accounts included, resumes after failover from an unresponsive database server."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from pathlib import Path

import httpx
import pytest
from benchmarks.site import CONTEST, vote
from sqlalchemy.engine import make_url

from evote.box import BallotBox
from support.ports import reserved_port
from support.postgres import url_of
from support.waiting import wait_until
from support.web_api import EXAMPLES
from voting_site.demo import HEADER, make_election

ROOT = EXAMPLES.parent
SECONDS_TO_GO_ON = 30


def services(folder: Path, hosts: str, ports: str) -> str:
    """Write where the accounts are, as the site's page says."""
    path = folder / "services"
    path.write_text(
        f"[site]\nhost={hosts}\nport={ports}\nuser=site\npassword=its own\ndbname=site\ntarget_session_attrs=read-write\n"
    )
    return str(path)


@pytest.mark.timing
def test_site_sign_in_and_voting_resume_soon_after_failover(tmp_path, servers, machine) -> None:
    primary = servers.new("primary", machine=machine)
    primary.sql("CREATE ROLE site LOGIN PASSWORD 'its own'")
    primary.sql("CREATE DATABASE site OWNER site")
    databases = [make_url(url) for url in primary.fresh_urls()]
    standby = servers.standby_of(primary)
    urls = tuple(url_of(url.username, url.database, primary, standby) for url in databases)
    folder, texts, voters = tmp_path / "election", tmp_path / "texts", tmp_path / "voters.csv"
    texts.mkdir()
    rows = [HEADER, *(f"{n},VOTER{n},{10_000 + n},Voter {n},+336{n:08},,,{CONTEST}" for n in range(3))]
    voters.write_text("\n".join(rows))
    make_election(folder, "toy-512", "\n".join(rows), stores=urls)
    port = reserved_port()
    environment = os.environ | {
        "PYTHONPATH": os.pathsep.join(map(str, (ROOT, ROOT / "src", EXAMPLES, ROOT / "tests"))),
        "ELECTIONS": str(folder),
        "HOST": f"localhost:{port}",
        "PORT": str(port),
        "SECRET": "of this test",
        "SITE_POSTGRESQL": "site",
        "PGSERVICEFILE": services(
            tmp_path, f"{primary.address},{standby.address}", f"{primary.port},{standby.port}"
        ),
        "DJANGO_SETTINGS_MODULE": "voting_site.settings",
        "WITHOUT_TLS": "1",
        "SEND_TEXT": "benchmarks.site.to_file",
        "TEXTS": str(texts),
    }
    for command in (["migrate", "--verbosity", "0"], ["load_accounts", str(voters)]):
        subprocess.run([sys.executable, "-m", "django", *command], env=environment, check=True)
    said = tmp_path / "said.log"
    with said.open("wb") as log:
        site = subprocess.Popen(
            [sys.executable, "-m", "voting_site.serve"], env=environment, stdout=log, stderr=log
        )
    address = f"http://localhost:{port}"

    def votes(number: int) -> bool:
        try:
            vote(address, folder, texts, number)
        except (httpx.HTTPError, TypeError):  # an answer that is no page of the site
            return False
        return True

    try:
        wait_until(lambda: votes(0), said.read_text)
        machine.cut()
        standby.promote()
        promoted = time.monotonic()
        wait_until(lambda: votes(1), said.read_text)
        assert time.monotonic() - promoted < SECONDS_TO_GO_ON
        assert votes(2)
    finally:
        site.terminate()
        site.wait()
        print(said.read_text())
    with BallotBox.open(folder) as box:
        assert box.turnout()[CONTEST] == 3
