# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections.create`, `Vote.change` and `Vote.second_round` (RMT-15, BOX-21)."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from contextlib import suppress
from datetime import timedelta
from itertools import count
from pathlib import Path

import pytest
from sqlalchemy import make_url

from evote import Draft, EvoteError, KeyPolicy, ParameterError, StateError
from evote.errors import TooEarly
from evote.manifest import Contest
from evote.office.remote.stored_state import is_opening_held
from evote.storage import read_files
from evote.verify.parallel.cache import state_folder
from evote.web import Vote
from support.dying import Died, Dying, SimulatedDying
from support.embedded import MEMBERS, URL, Host, hosting
from support.folders import copy_folder
from support.hosted import CLOSES, OPENS, START, TRUSTEES, hosted_draft
from support.postgres import Cluster

DRAFT = hosted_draft(KeyPolicy.server_held("The club"))
DRAFTS = {"server": DRAFT, "trustees": hosted_draft()}
PAST = hosted_draft(DRAFT.policy, opens=START - 10**7)
CORRECTED = MEMBERS | {"2": "Bob Leduc", "5": "Eve Noy"}
WRITES = ("after replace", "after rename", "after unlink", "after commit")
STRIDES = [11, pytest.param(1, marks=pytest.mark.exhaustive)]


@pytest.fixture
def host(tmp_path: Path) -> Iterator[Host]:
    with hosting(tmp_path / "votes", backups=False) as made:
        yield made


def prepare(vote: Vote) -> None:
    vote.office.draw_by_hand("council", ["renewal", "together"], witnesses=["Ada Roy"])
    vote.office.allow_proxies(1)
    vote.office.add_proxy("1", "2")


def create(host: Host, holder: str = "server") -> Vote:
    return host.votes.create("agm", DRAFTS[holder], voters=MEMBERS, prepare=prepare)


def assert_complete(host: Host, voters: dict[str, str]) -> None:
    vote = host.votes["agm"]
    assert {voter.id: voter.name for voter in vote.office.voters()} == voters
    assert vote.office.proxies() == {"1": "2"}
    assert vote.draft.question("council")[1].ids == ("renewal", "together")
    assert vote.status().frozen
    assert not list(host.folder.glob("staging/*"))


def files(host: Host) -> dict[str, bytes]:
    return {name: data for name, data in read_files(host.folder).items() if not name.endswith(".lock")}


class DyingAfterWrites(SimulatedDying):
    """Counts only the steps that change what a later process reads."""

    def step(self, what: str, last: Callable[[], object] | None = None) -> None:
        if self.died_at or what.startswith(WRITES):
            super().step(what, last)


def is_killed(place: int, call: Callable[..., object], *arguments: object, **named: object) -> bool:
    with pytest.MonkeyPatch.context() as patch, suppress(Died):
        (dying := DyingAfterWrites(place, "")).watch(patch.setattr)
        call(*arguments, **named)
    return bool(dying.died_at)


def test_vote_is_hidden_until_complete_and_then_opens_by_itself(host: Host) -> None:
    seen = []
    rows = ({"voter_id": number} for number in range(1, 5))
    vote = host.votes.create("agm", DRAFT, voters=rows, prepare=lambda _: seen.append(list(host.votes)))
    assert seen == [[]]
    assert (vote.name, vote.url, repr(vote)) == ("agm", f"{URL}/agm/", "<Vote agm>")
    assert (vote.opens.timestamp(), vote.closes.timestamp()) == (OPENS, CLOSES)
    host.at(OPENS)
    host.cast("1", "together")
    with pytest.raises(StateError, match="has opened"):
        vote.change(voters=CORRECTED, reason="Too late.")
    (vote.office.folder / "manifest.json").unlink()
    with pytest.raises(StateError, match="already a vote"):
        create(host)


BAD_VOTERS = ({}, {"'ada": "Ada"}, {" 1": ""}, MEMBERS | {"": ""}, {"1": {"weight": 2}}, ["1"], "roll.csv", 3)
MISTAKES = [
    ("draft", {"draft": "x"}),
    ("closes", {"draft": PAST}),
    *(("voters", {"voters": bad}) for bad in BAD_VOTERS),
]


def test_refused_creation_names_the_argument_and_leaves_nothing(host: Host) -> None:
    for argument, mistake in [*MISTAKES, ("name", {"name": "../x"})]:
        with pytest.raises(EvoteError) as refusal:
            host.votes.create(**{"name": "agm", "draft": DRAFT, "voters": MEMBERS} | mistake)
        assert refusal.value.argument == argument, mistake
    with pytest.raises(ZeroDivisionError):
        host.votes.create("agm", DRAFT, voters=MEMBERS, prepare=lambda _: 1 / 0)
    assert files(host) == {}


def test_names_by_id_for_several_contests_are_refused_with_the_way_out(host: Host) -> None:
    contests = [Contest.of_lists(name, {"A": [name], "B": ["Di"]}, seats=1) for name in ("Council", "Board")]
    with pytest.raises(ParameterError, match="several contests, so give one dictionary for each voter"):
        host.votes.create("agm", hosted_draft(contests=contests), voters=MEMBERS)


def test_refused_or_empty_change_alters_no_file(host: Host) -> None:
    vote = create(host)
    host.votes["agm"].advance()
    before = files(host)
    other = hosted_draft(DRAFT.policy, contests=[Contest.of_lists("Board", {"A": ["Ann"]}, seats=1)])
    for argument, mistake in [
        *MISTAKES,
        ("reason", {"reason": " "}),
        ("reason", {"reason": "a\0b"}),
        ("voters", {"draft": other}),
        ("voters", {"voters": {"1": "Ada Roy", "4": "Di Li"}}),  # without the proxy's holder
    ]:
        with pytest.raises(EvoteError) as refusal:
            vote.change(**{"reason": "A mistake."} | mistake)
        assert refusal.value.argument == argument, mistake
    vote.change(draft=DRAFT, voters=MEMBERS, reason="Nothing new.")
    assert files(host) == before


def test_proxy_does_not_pass_to_whoever_gets_its_givers_id(host: Host) -> None:
    vote = create(host)
    with pytest.raises(StateError, match="could pass to somebody else"):
        vote.change(voters=MEMBERS | {"1": MEMBERS["4"], "4": MEMBERS["1"]}, reason="Other ids.")
    assert_complete(host, MEMBERS)


def test_change_keeps_an_extension(host: Host) -> None:
    vote = create(host)
    host.at(START)
    vote.office.extend_vote(CLOSES + 600, reason="A holiday.")
    with pytest.raises(StateError, match="decision awaits"):
        vote.change(voters=CORRECTED, reason="A new member.")
    host.at(START)
    vote.change(voters=CORRECTED, reason="A new member.")
    host.at(OPENS)
    assert (vote.closes.timestamp(), vote.office.election.seal.reason) == (CLOSES + 600, "A new member.")
    host.cast("5", "together")


def test_new_lists_are_drawn_in_prepare(host: Host) -> None:
    vote = create(host)
    contest = Contest.of_lists("Council", {"A": ["Ann"], "B": ["Ben"]}, seats=1)
    vote.change(
        draft=DRAFT.replace(contests=[contest]),
        reason="Other lists.",
        prepare=lambda trial: trial.office.draw_by_hand("council", ["b", "a"], witnesses=["Ada Roy"]),
    )
    host.at(OPENS)
    assert vote.office.election.manifest.question("council")[1].ids == ("b", "a")


def test_change_does_not_overwrite_a_proxy_given_meanwhile(host: Host) -> None:
    vote = create(host)
    with pytest.raises(StateError, match="meanwhile"):
        vote.change(
            voters=CORRECTED, reason="A new member.", prepare=lambda _: vote.office.add_proxy("3", "4")
        )
    assert len(vote.office.proxies()) == 2


def test_key_meeting_restarts_for_a_new_trustee_but_not_for_a_new_voter(host: Host) -> None:
    vote = create(host, "trustees")
    host.at(START)
    attempt = vote.status().attempt
    vote.change(voters=CORRECTED, reason="A new member.")
    assert vote.status().attempt == attempt
    vote.change(
        draft=hosted_draft(KeyPolicy.of(TRUSTEES | {"dan": "Dan Roy"}, threshold=3)), reason="A trustee."
    )
    assert b"Dan Roy" in vote.seat("dan").invitation()


def test_second_round_opens_at_the_chosen_hour_with_the_same_voters(host: Host) -> None:
    contest = Contest.of_lists("Council", {"Together": ["First"]}, seats=2)
    first = host.votes.create("agm", DRAFT.replace(contests=[contest]), voters=MEMBERS)
    host.at(OPENS)
    host.cast("1", "together")
    with pytest.raises(TooEarly):
        first.second_round("again")
    host.count()
    opens = first.closes + timedelta(days=1)
    with pytest.raises(EvoteError) as refusal:
        first.second_round("again", opens=opens, closes=first.closes)
    assert refusal.value.argument == "closes"

    def name_candidate(vote: Vote) -> None:
        again = Contest.of_lists("Council", {"Renewal": ["Third"]}, seats=1)
        vote.change(draft=vote.draft.replace(contests=[again]), reason="A new list.")

    second = first.second_round("again", opens=opens, prepare=name_candidate)
    assert second.closes.timestamp() == opens.timestamp() + CLOSES - OPENS
    host.at(opens.timestamp())
    host.cast("1", "renewal", "again")


@pytest.mark.parametrize("stride", STRIDES)
@pytest.mark.parametrize("holder", DRAFTS)
def test_killed_creation_is_complete_or_can_be_repeated(host: Host, holder: str, stride: int) -> None:
    for place in count(stride, stride):
        if not is_killed(place, create, host, holder):
            break
        if "agm" not in host.votes:
            assert "interrupted call" in " ".join(host.votes.check())
            create(host, holder)
        assert_complete(host, MEMBERS)
        host.votes.delete("agm")
    assert place > 14


@pytest.mark.e2e
@pytest.mark.parametrize("stride", STRIDES)
def test_killed_creation_leaves_no_schema(tmp_path: Path, postgres: Cluster, stride: int) -> None:
    urls = postgres.fresh_urls()

    def schemas() -> list[int]:
        query = "SELECT nspname FROM pg_namespace WHERE nspname !~ '^pg_'"
        return [len(postgres.sql(query, database=make_url(url).database)) for url in urls]

    one_more = [number + 1 for number in schemas()]
    with hosting(tmp_path, databases=urls) as host:
        for place in count(stride, stride):
            if not is_killed(place, create, host):
                break
            if "agm" not in host.votes:
                create(host)
            assert schemas() == one_more, place
            host.votes.delete("agm")
        host.at(START)
        host.votes["agm"].change(voters=CORRECTED, reason="A new member.")
        host.at(OPENS)
        host.cast("5", "together")
        assert schemas() == one_more


class CrashImages(Dying):
    """Copies the host's folder as a kill would leave it, after each step that has changed a file of the vote."""

    def __init__(self, host: Host) -> None:
        super().__init__(0, -1, "")
        self._folder, self._last, self.copies = host.folder, None, list[Path]()

    def step(self, what: str, last: Callable[[], object] | None = None) -> None:
        if what.startswith(WRITES):
            found = {path: path.stat() for path in (self._folder / "elections").rglob("*") if path.is_file()}
            state = {path: (its.st_ino, its.st_size, its.st_mtime_ns) for path, its in found.items()}
            if state != self._last:
                self._last = state
                self.copies.append(copy_folder(self._folder, self._folder.with_name(str(len(self.copies)))))


@pytest.mark.parametrize(
    "sample", [slice(4, 5), pytest.param(slice(None), marks=pytest.mark.exhaustive)], ids=["one", "all"]
)
@pytest.mark.parametrize(
    ("holder", "stage"),
    [("server", "key"), ("server", "scheduled"), ("trustees", "seal"), ("trustees", "scheduled")],
)
def test_killed_change_can_be_repeated(
    host: Host, holder: str, stage: str, sample: slice, monkeypatch: pytest.MonkeyPatch
) -> None:
    create(host, holder)
    host.trustees("agm").run_until(stage)
    key = {name: data for name, data in files(host).items() if name.endswith("ceremony/keys.json")}
    change = {
        "draft": DRAFTS[holder].replace(title="New", event="New"),
        "voters": CORRECTED,
        "reason": "Errors.",
    }
    with pytest.MonkeyPatch.context() as patch:
        (images := CrashImages(host)).watch(patch.setattr)
        host.votes["agm"].change(**change)
    unfinished = 0
    memories = state_folder()
    memories.mkdir(exist_ok=True)
    for folder in images.copies[sample]:
        # Each copy goes its own way, and trustees who had seen another's log would rightly refuse this one.
        monkeypatch.setenv("EVOTE_STATE_HOME", str(copy_folder(memories, folder / "memories")))
        with hosting(folder) as copy:
            vote = copy.votes["agm"]
            if is_opening_held(vote.office.folder):
                unfinished += 1
                copy.clock.now = OPENS
                vote.advance()
                assert "is unfinished" in " ".join(copy.votes.check())
            else:
                assert (vote.draft.title == "New") == (len(vote.office.voters()) == len(CORRECTED))
            vote.change(**change)
            trustees = copy.trustees("agm")
            trustees.opens_again = copy.clock.now >= OPENS
            trustees.run_until("voting")
            assert vote.office.election.manifest.title == "New"
            assert_complete(copy, CORRECTED)
            assert key.items() <= files(copy).items()
    assert unfinished


def test_host_that_has_not_drawn_the_lists_is_sent_to_prepare(host: Host) -> None:
    contests = [DRAFT.contests[0].replace(accept_small=True)]
    draft = DRAFT.replace(
        mode="REAL",
        parameters="evote-3072",
        contests=contests,
        counting=Draft.usual({"contests": contests})["counting"],
    )
    with pytest.raises(ParameterError, match="Record it in prepare") as refusal:
        host.votes.create("agm", draft, voters=MEMBERS)
    assert (refusal.value.argument, refusal.value.check) == ("prepare", "MAN-14")


def test_vote_with_a_tie_by_age_is_refused_without_ages(host: Host) -> None:
    contest = Contest.of_lists("Council", {"Blue": ["Ada Roy", "Bo Duc"]}, seats=1)
    draft = hosted_draft()
    by_age = contest.replace(id=draft.contests[0].id, tie_rule=["youngest-candidate"], accept_small=True)
    with pytest.raises(ParameterError, match="a tie goes by age"):
        host.votes.create("tour", draft.replace(contests=[by_age]), voters={"1": "Ann", "2": "Ben"})


@pytest.mark.parametrize("tie", ["oldest-candidate", "lot"])
def test_sealed_draft_of_version_1_keeps_its_signed_ages_in_a_change(host: Host, tie: str) -> None:
    council = DRAFT.contests[0]
    lists = [
        one.replace(candidates=[one.candidates[0].replace(age_rank=rank)])
        for rank, one in enumerate(council.lists, 1)
    ]
    draft = DRAFT.replace(contests=[council.replace(lists=lists, tie_rule=[tie])])
    vote = host.votes.create("agm", draft, voters=MEMBERS)
    host.at(START)
    file = vote.office.folder / "manifest.json"
    file.write_text(json.dumps(json.loads(file.read_text()) | {"version": 1}))
    before = files(host)
    vote.change(reason="Nothing new.")
    assert files(host) == before
    vote.change(voters=CORRECTED, reason="A new member.")
    host.at(OPENS)
    sealed = vote.office.election
    assert sealed.seal.reason == "A new member."
    assert [option.candidates[0].age_rank for option in sealed.manifest.options] == [1, 2]
