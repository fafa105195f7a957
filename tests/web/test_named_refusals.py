# SPDX-License-Identifier: GPL-3.0-or-later
"""What `Elections.create` refuses in a folder and in a database alike, naming the value."""

from __future__ import annotations

import secrets
from collections.abc import Iterator

import pytest

from evote import Choice, Contest, KeyPolicy, ParameterError
from evote.office.readers.roll.reading import read_roll
from evote.testing import Sandbox
from evote.web import Elections, Vote
from support.real_hosts import choir_draft

VOTERS = {f"m{number}": f"Member {number}" for number in range(10)}


@pytest.fixture(params=["folder", "database"])
def votes(request, tmp_path) -> Iterator[Elections]:
    place = tmp_path / "votes" if request.param == "folder" else f"sqlite:///{tmp_path}/votes.db"
    votes = Elections(place, key=secrets.token_hex(32), url="https://example.org/votes", sign_in="/login")
    with Sandbox(votes):
        yield votes


def test_origin_of_another_real_vote_is_refused_until_that_is_deleted(votes: Elections) -> None:
    first = votes.create("first", choir_draft(), voters=VOTERS)
    for draft in (choir_draft(), first.draft):
        with pytest.raises(ParameterError, match=r"first .* choir\.example\.net/tour") as refusal:
            votes.create("second", draft, voters=VOTERS)
        assert (refusal.value.argument, list(votes)) == ("origin", ["first"])
    votes.delete("first")
    votes.create("second", choir_draft(), voters=VOTERS)


def test_closed_file_keeps_its_origin(votes: Elections) -> None:
    with Sandbox(votes) as sandbox:
        first = votes.create("first", choir_draft(), voters=VOTERS)
        sandbox.open("first")
        sandbox.count("first")
        first.close_file(by="Ada")
        with pytest.raises(ParameterError, match="origin"):
            votes.create("second", choir_draft(), voters=VOTERS)


@pytest.mark.parametrize("votes", ["folder"], indirect=True)
def test_change_cannot_take_another_votes_origin(votes: Elections) -> None:
    votes.create("first", choir_draft(), voters=VOTERS)
    second = votes.create("second", choir_draft().replace(origin="choir.example.net/2030"), voters=VOTERS)
    with pytest.raises(ParameterError, match="origin"):
        second.change(draft=choir_draft(), reason="A mistake.")
    assert second.draft.origin == "choir.example.net/2030"


def test_two_trustees_of_one_name_are_named(votes: Elections) -> None:
    namesakes = KeyPolicy.of({"1": "Ada Roy", "2": "Ada Roy", "3": "Cy Lam"}, threshold=2)
    with pytest.raises(ParameterError, match="Ada Roy") as refusal:
        votes.create("tour", choir_draft(namesakes), voters=VOTERS)
    assert (refusal.value.check, refusal.value.argument) == ("DKG-1", "draft")


def test_roll_that_prepare_has_numbered_is_refused(votes: Elections) -> None:
    def prepare(vote: Vote) -> None:
        table = "\n".join(["name", *(f"{first} Roy" for first in ("Ann", "Ben", "Cat"))]).encode()
        vote.office.import_roll(read_roll(table, vote.office.draft, numbering=True))

    with pytest.raises(ParameterError, match="made up") as refusal:
        votes.create("tour", choir_draft(accept_small=True), voters=VOTERS, prepare=prepare)
    assert refusal.value.argument == "voters"


@pytest.mark.parametrize(("seats", "shown"), [(0, "0"), ("two", "'two'"), (10**5000, "…")], ids=range(3))
def test_wrong_number_of_seats_is_named(seats, shown) -> None:
    with pytest.raises(ParameterError, match=f"seats .* not {shown}"):
        Contest.of_lists("Council", {"Blue": ["Ann"]}, seats=seats)


def test_id_as_long_as_openid_connect_allows_votes_and_is_counted(votes: Elections) -> None:
    voters = {f"{number}".rjust(255, "é"): name for number, name in enumerate(VOTERS.values())}
    with pytest.raises(ParameterError, match="more than 255"):
        votes.create("long", choir_draft(), voters=voters | {"x" * 256: "Ada"})
    with Sandbox(votes) as sandbox:
        vote = votes.create("long", choir_draft(), voters=voters)
        sandbox.open("long")
        for voter in voters:
            sandbox.cast("long", voter, Choice.blank())
        sandbox.count("long")
        attendance = vote.export_attendance(reason="Check")
    assert all(voter.encode() in attendance for voter in voters)


def test_sandbox_keeps_the_minimum_of_a_template_that_was_made_real(votes: Elections) -> None:
    draft = choir_draft()
    draft = draft.replace(contests=[contest.replace(accept_small=None) for contest in draft.contests])
    made = votes.create("tour", draft, voters=VOTERS).draft
    assert not any(map(made.accepts_small, made.contests))
