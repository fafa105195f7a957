# SPDX-License-Identifier: GPL-3.0-or-later
"""Several elections of one event on one site."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

from voting_site.demo import VOTERS, make_election

PROGRAM = """
import sys, django
django.setup()
from django.contrib.auth.models import User
from django.core.management import call_command
from django.test import Client
from voting_site.box import places
call_command("migrate", verbosity=0)
call_command("load_accounts", sys.argv[1])
voter = Client(HTTP_HOST="localhost")
voter.force_login(User.objects.get(username="1001"))
page = voter.get("/scrutins/").content.decode()
for place in places():
    for contest in ("cspm-1", "csn"):
        path = f"/scrutins/{place.name}/{contest}/"
        assert path in page and voter.get(path).status_code == 200, path
    assert voter.get(f"/scrutins/{place.name}/cspm-2/").status_code == 404
print(len(places()))
"""


def test_voters_see_the_elections_of_an_event_together(tmp_path: Path) -> None:
    folders = [tmp_path / "one", tmp_path / "another"]
    for folder in folders:
        make_election(folder, "toy-512")
    (tmp_path / "voters.csv").write_text(VOTERS, encoding="utf-8")
    settings = {
        "DJANGO_SETTINGS_MODULE": "voting_site.settings",
        "ELECTIONS": os.pathsep.join(map(str, folders)),
        "HOST": "localhost",
        "SECRET": "of a test",
        "SITE_DATABASE": str(tmp_path / "site.db"),
        "WITHOUT_TLS": "1",
    }
    command = [sys.executable, "-c", PROGRAM, str(tmp_path / "voters.csv")]
    done = subprocess.run(command, env=os.environ | settings, capture_output=True, text=True, check=False)
    assert done.stdout.splitlines()[-1:] == ["2"], done.stderr
