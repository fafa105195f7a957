# SPDX-License-Identifier: GPL-3.0-or-later
"""KEY-16: a machine, a stick or a copy that has seen a key replaced signs nothing under it."""

from __future__ import annotations

import errno
import os
import shutil
from contextlib import suppress
from pathlib import Path

import pytest

from evote import Office
from evote.errors import CouldNotCheck, StateError
from evote.office import RemoteElection
from evote.office.ceremony.dealer_key_generation import RandomCodes
from evote.office.ceremony.share_handover import hand_over, read_share_files, write_share
from evote.office.trustee.announcement import announce_end
from evote.office.trustee.api import Trustee
from evote.office.trustee.preparation import prepare_duty
from evote.storage.election.unsealed_key_record_reader import SUPERSEDED
from support.hosted import CODE, HostedElection
from support.remote_in_process import answering_with


class Committee:
    """An office whose first key has passed its drill and awaits the seal's signatures; `kept` is a copy of that."""

    def __init__(self, root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.root = root
        self._monkeypatch = monkeypatch
        self.office = HostedElection.create(root).office
        self.codes = RandomCodes(self.office.draft)
        self.first = self.deal()
        self.office.drill(self.trustees(self.first))
        self.kept = Office(shutil.copytree(self.office.folder, root / "kept"), clock=self.office.clock)
        propose_seal(self.kept)

    def deal(self) -> dict[str, Path]:
        def to_stick(file):
            return write_share(file, self.root / "sticks" / file.header.trustee)

        return dict(self.office.deal_keys(self.codes, to_stick, again=True))

    def trustees(self, files: dict[str, Path]) -> list[Trustee]:
        return [self.open(self.office, file, trustee) for trustee, file in files.items()]

    def open(self, office: Office, file: Path, trustee: str = "alice") -> Trustee:
        return Trustee.open(office.folder, file, self.codes[trustee], clock=office.clock)

    def use_machine(self, name: str) -> None:
        self._monkeypatch.setenv("EVOTE_STATE_HOME", str(self.root / name))

    def sign(self, office: Office, file: Path, act: str = "seal", trustee: str = "alice") -> None:
        task = prepare_duty(office.folder, act, None, clock=office.clock)
        self.open(office, file, trustee).perform(task)

    def refusal(self, file: Path) -> str:
        with pytest.raises(StateError) as caught:
            self.sign(self.kept, file)
        assert caught.value.check == "KEY-16"
        assert not list(self.kept.folder.glob("inbox/*/sign-*"))
        return str(caught.value)


def propose_seal(office: Office) -> None:
    with suppress(StateError):  # it awaits signatures
        Office(office.folder, signed=True, clock=office.clock).seal()


def remove_named_files(refusal: str) -> None:
    for name in refusal.rpartition("remove: ")[2].split(", "):
        Path(name).unlink()


@pytest.fixture
def committee(tmp_path, monkeypatch) -> Committee:
    return Committee(tmp_path, monkeypatch)


def test_machine_that_saw_the_new_key_pass_refuses_a_copy_of_the_old_share(committee, tmp_path):
    spare = Path(shutil.copy(committee.first["alice"], tmp_path / "spare.share"))
    new = committee.deal()
    committee.use_machine("elsewhere")
    for trustee in committee.trustees(new) * 2:
        trustee.drill()
    committee.use_machine("office")
    committee.office.drill()
    assert "remove" not in committee.refusal(spare)
    propose_seal(committee.office)
    committee.sign(committee.office, new["alice"])


@pytest.mark.parametrize("hides_first_key", [False, True])
def test_stick_refuses_the_old_key_on_a_machine_that_has_seen_nothing(committee, hides_first_key):
    new = committee.deal()
    if hides_first_key:
        (committee.office.folder / "ceremony" / SUPERSEDED).unlink()
    committee.office.drill(committee.trustees(new))
    committee.use_machine("home")
    committee.refusal(committee.first["alice"])
    with pytest.raises(StateError) as caught:  # or the old key would replace the new one in turn
        committee.open(committee.kept, committee.first["alice"]).drill()
    assert caught.value.check == "KEY-16"
    propose_seal(committee.office)
    committee.sign(committee.office, new["alice"])


def test_machine_that_cannot_read_its_notes_signs_nothing(committee, monkeypatch):
    stat = os.stat

    def closed_to_this_user(path, **options):
        if "replaced-keys" in str(path):
            raise PermissionError(errno.EACCES, "Permission denied")
        return stat(path, **options)

    monkeypatch.setattr(os, "stat", closed_to_this_user)
    with pytest.raises(CouldNotCheck, match=r"replaced-keys.*Permission denied"):
        committee.sign(committee.kept, committee.first["alice"])
    assert not list(committee.kept.folder.glob("inbox/*/sign-*"))


def test_notes_follow_a_share_that_is_handed_over(committee, tmp_path):
    new = committee.deal()
    committee.office.drill(committee.trustees(new))
    old = Path(shutil.copy(committee.first["alice"], (tmp_path / "own").mkdir() or tmp_path / "own"))
    hand_over(new["alice"], dict(read_share_files(new["alice"].parent))[new["alice"]], old.parent)
    committee.use_machine("home")
    committee.refusal(old)


def test_new_key_that_is_given_up_in_the_first_round_leaves_the_old_one_usable(committee):
    for trustee in committee.trustees(committee.deal())[:-1]:
        trustee.drill()
    committee.sign(committee.kept, committee.first["alice"])


def test_new_key_that_is_given_up_in_the_second_round_yields_as_the_refusal_says(committee):
    trustees = committee.trustees(committee.deal())
    for trustee in (*trustees, trustees[0]):
        trustee.drill()
    with pytest.raises(StateError) as caught:
        prepare_duty(committee.kept.folder, "seal", committee.first["alice"], clock=committee.kept.clock)
    remove_named_files(str(caught.value))
    committee.sign(committee.kept, committee.first["alice"])


def test_other_election_on_the_same_sticks_replaces_no_key(committee, tmp_path):
    committee.office = Office.create(tmp_path / "other", committee.office.draft.replace(title="Board"))
    committee.office.drill(committee.trustees(committee.deal()))
    committee.sign(committee.kept, committee.first["alice"])


def test_vote_that_was_opened_under_the_replaced_key_is_closed_only_as_the_refusal_says(tmp_path):
    hosted = HostedElection.create(tmp_path / "site").run_until("scheduled")
    kept = hosted.copy_to(tmp_path / "kept")
    hosted.deal_on_laptop()
    hosted.run_until("seal")
    kept.run_until("closing")
    with pytest.raises(StateError) as caught:
        kept.play("alice")
    assert caught.value.check == "KEY-16"
    remove_named_files(str(caught.value))
    assert kept.play("alice")


def test_vote_that_others_counted_under_the_replaced_key_is_announced_with_a_reservation(
    tmp_path, monkeypatch
):
    hosted = HostedElection.create(tmp_path / "site").run_until("scheduled")
    kept = hosted.copy_to(tmp_path / "kept")
    hosted.deal_on_laptop()
    hosted.run_until("seal")
    with monkeypatch.context() as elsewhere:
        elsewhere.setenv("EVOTE_STATE_HOME", str(tmp_path / "elsewhere"))
        kept.run_until("ended")
        assert not announce_end(kept.folder).lacking
    assert "KEY-16" in announce_end(kept.folder).text


def test_copy_from_a_server_refuses_the_old_key_wherever_it_is_taken(tmp_path, monkeypatch):
    hosted = HostedElection.create(tmp_path / "site").run_until("seal")
    token = hosted.token("station")
    kept = hosted.copy_to(tmp_path / "kept")
    copy = tmp_path / "copy"

    def sync(site: HostedElection, token: str) -> None:
        with answering_with(site.app):
            RemoteElection(f"https://vote.test/#{token}").sync(copy)

    sync(hosted, token)
    hosted.deal_on_laptop()
    (hosted.folder / "ceremony" / SUPERSEDED).unlink()
    hosted.run_until("seal")
    sync(hosted, hosted.exchange.issue_token("station"))
    monkeypatch.setenv("EVOTE_STATE_HOME", str(tmp_path / "another machine"))
    task = prepare_duty(copy, "seal", None, clock=hosted.clock)
    Trustee.open(copy, hosted.share_file("alice"), CODE, out=tmp_path / "out", clock=hosted.clock).perform(
        task
    )
    sync(kept, token)
    monkeypatch.setenv("EVOTE_STATE_HOME", str(tmp_path / "a third"))
    with pytest.raises(StateError) as caught:
        prepare_duty(copy, "seal", None, clock=hosted.clock)
    assert caught.value.check == "KEY-16"
