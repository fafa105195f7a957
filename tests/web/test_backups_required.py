# SPDX-License-Identifier: GPL-3.0-or-later
"""A real vote of `Elections` needs backups, a standby, or the host's word that it has none (BAK-43)."""

from __future__ import annotations

from hashlib import sha256
from pathlib import Path

import pytest

from evote import ParameterError, StateError
from evote.web import Elections
from support.embedded import hosting
from support.hosted import START
from support.real_hosts import SINGERS, choir_draft

KEY = sha256(b"backup").hexdigest()


def settings(root: Path, *names: str) -> dict[str, object]:
    for name in names:
        (root / name).mkdir(exist_ok=True)
    return {name: root / name for name in names} | ({"backup_key": KEY} if "backup_to" in names else {})


@pytest.mark.parametrize("given", [(), ("spare",), ("backup_to",)])
def test_refusal_names_both_ways_out(tmp_path: Path, given: tuple[str, ...]) -> None:
    with hosting(tmp_path / "votes", **settings(tmp_path, *given)) as host:
        with pytest.raises(StateError, match=r"backup_to=.*spare=.*backups=False") as refusal:
            host.votes.create("tour", choir_draft(), voters=SINGERS)
        assert (refusal.value.check, refusal.value.argument, list(host.votes)) == ("BAK-43", "backups", [])


def test_mistyped_folder_is_no_backup(tmp_path: Path) -> None:
    given = settings(tmp_path, "backup_to", "spare") | {"spare": tmp_path / "spaer"}
    with hosting(tmp_path / "votes", **given) as host, pytest.raises(StateError, match="spaer is none"):
        host.votes.create("tour", choir_draft(), voters=SINGERS)


def test_backups_a_declaration_localhost_and_a_standby_are_each_enough(tmp_path: Path, monkeypatch) -> None:
    def create(name: str, url: str = "https://choir.example.net/v", **options: object) -> Elections:
        votes = Elections(tmp_path / name, url=url, sign_in="/in", clock=lambda: START, **options)
        assert votes.create("tour", choir_draft(), voters=SINGERS).status().frozen
        return votes

    create("backed-up", **settings(tmp_path, "backup_to", "spare"))
    assert not any("backup" in line for line in create("declined", backups=False).check())
    create("trial", "http://localhost:8000/v")
    monkeypatch.setattr("evote.web.elections.settings.SharedFolder", type("Shared", (), {"find": bool}))
    create("shared")


def test_submitted_vote_goes_on_but_a_trial_cannot_become_real(tmp_path: Path) -> None:
    with hosting(tmp_path / "votes", backups=False) as earlier:
        earlier.votes.create("tour", choir_draft(), voters=SINGERS)
    with hosting(tmp_path / "votes") as host:
        host.votes["tour"].change(voters=SINGERS | {"new": "Di Li"}, reason="A new member.")
        real = choir_draft().replace(origin="choir.example.net/trial")
        trial = host.votes.create("trial", real.replace(mode="TEST"), voters=SINGERS)
        with pytest.raises(StateError, match="backups=False"):
            trial.change(draft=real, reason="It is real.")


def test_backups_cannot_be_both_given_and_declined(tmp_path: Path) -> None:
    for options in (settings(tmp_path, "backup_to") | {"backups": False}, {"backups": "no"}):
        with pytest.raises(ParameterError, match="backups"):
            Elections(tmp_path / "votes", url="http://localhost/v", sign_in="/in", **options)
