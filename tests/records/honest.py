# SPDX-License-Identifier: GPL-3.0-or-later
"""Small elections that are right, as usual or as unusual as the rules allow: both what a verifier must accept and
what liars start from."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from pathlib import Path
from unittest.mock import patch

from evote._core.crypto.cosignatures import WitnessSigner
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.manifest.ballot_options import Partner
from evote._core.manifest.result_rules import AnswerRule
from evote._core.manifest.sealed_manifest import Software
from evote._core.protocol.outcome_derivation import tie_subject
from evote._core.record import paths
from evote._core.record.amendments import (
    CancelChange,
    Change,
    HoursChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
)
from evote._core.record.keys import CircleRecord
from evote._core.record.signed_acts import Closing, Opening
from evote.ballot import Choice
from evote.manifest import (
    Contest,
    CountsRule,
    Group,
    KeyPolicy,
    Member,
    MostVotesRule,
    PaperVoting,
    Profession,
    ReservedSeats,
    Section,
    Threshold,
)
from evote.manifest import Witness as WitnessEntry
from evote.office.ceremony.share_check_and_destruction import sign_destruction_statement
from evote.office.count.pipeline import start_tally
from evote.storage.election.operations_journal import Journal, election_detail
from evote.verify.report import no_progress
from records.dkg_keys import made_in_a_circle
from records.paper import COUNCIL, STATION_AND_POST, SWAPPED, enter
from records.unchecked_tally import Count, Twist, as_it_is
from support import preference_forgery
from support.questions import contest as asking
from support.questions import named, question, ranking
from support.signed_roll import Line, key_of, marks_of, roll_of, with_line
from support.simulator import (
    CLOSES,
    LAWFUL,
    OPENS,
    ORIGIN,
    People,
    World,
    contest,
    draft,
    draw_lots,
    drawn,
    sealed_manifest,
    signed_by,
)
from support.witnesses import cosign_blindly

Votes = Mapping[str, Sequence[str]]
VOTES: Votes = {"one-x": "ab-a", "one-y": "a", "two-all": "bab"}
ROLLS = {"one-x": (6, 8), "one-y": (4, 4), "two-all": (10, 12)}  # counters of both contests have one length


class Election(World):
    """A world that knows how it goes on to its end.

    Attributes:
        trustees: Who decrypts.
        cosigners: Witnesses who cosign the closing.
        tied: Between which lists of which contest lots are drawn.
        after_decrypting: What happens between the results and the seats.
        finished: Whether `finish` was called; what it did may be undone since.
    """

    trustees: Sequence[str] = LAWFUL
    cosigners: Sequence[WitnessSigner] = ()
    tied: Mapping[str, tuple[str, ...]] = {}
    after_decrypting: Sequence[Callable[[World], None]] = ()
    finished = False

    def vote(self, votes: Votes, weight: int = 1) -> None:
        """Publish ballots: unit -> a letter for each, `-` for blank."""
        chosen = [
            (unit, "blank" if one == "-" else one) for unit, choices in votes.items() for one in choices
        ]
        self.publish([self.encrypt(unit, choice, weight) for unit, choice in chosen])

    def answer(self, votes: Votes) -> None:
        """Publish ballots of questions: unit -> the text of each choice."""
        asked = {unit: self.election.manifest.contest(unit.partition("-")[0]) for unit in votes}
        self.publish(
            [self.encrypt(unit, Choice.from_text(one, asked[unit])) for unit in votes for one in votes[unit]]
        )

    def close(self, *args: object, **options: object) -> None:
        """Close, and let the witnesses cosign."""
        super().close(*args, **options)
        cosign_blindly(self.record.path, self.cosigners)

    def enact(self, change: Change, trustees: Sequence[str] = LAWFUL, **fields: object) -> None:
        """Publish an amendment of version 4 that these trustees have signed without looking."""
        act = self.act(change, (), **{"version": 4, **fields})
        self.amend(signed_by(act, self.election.keys, self.shares, trustees))

    def shorten(self, *, grace: int = 1200, time: int = OPENS) -> None:
        """Bring the closing forward by two hours, and close then."""
        hours = self.election.manifest.timetable.replace(
            closes=CLOSES - 7200, grace_ends=CLOSES - 7200 + grace
        )
        self.enact(HoursChange.make(closes=hours.closes, grace_ends=hours.grace_ends), time=time)
        self.close(time=hours.closes, hours=hours)

    def cancel(self, trustees: Sequence[str] = LAWFUL) -> None:
        """Cancel the vote, which finishes the record."""
        self.enact(CancelChange.make(), trustees)
        self.finished = True

    def abandon(self, now: int = CLOSES) -> None:
        """Declare the vote abandoned."""
        self.note(
            "abandoned", now, reason="Too many codes are lost.", detail=election_detail(self.election.id)
        )

    def finish(self, twist: Twist = as_it_is) -> None:
        """Do whatever is not done yet: close, draw lots, count."""
        if self.finished:
            return
        self.finished = True
        if not self.record.has(paths.CLOSE):
            self.close()
        if not self.record.has(paths.END):
            subjects = {one: tie_subject(self.election, one, lists) for one, lists in self.tied.items()}
            drawings = {one: draw_lots(self.folder, subject) for one, subject in subjects.items()}
            Count(self, twist).run(self.trustees, drawings, self.after_decrypting)


def small_bureau() -> KeyPolicy:
    """Return «two of three», with a substitute for the delegate."""
    people = (
        (1, "lefevre", "Anne Lefèvre", "president"),
        (2, "garnier", "Paul Garnier", "secretary"),
        (3, "moreau", "Philippe Moreau", "delegate"),
        (3, "noel", "Jeanne Noël", "substitute"),
    )
    members = tuple(Member.make(index=i, id=id, name=name, role=role) for i, id, name, role in people)
    group = Group.make(id="bureau", name="Bureau de vote", threshold=2, members=members)
    return KeyPolicy.make(groups=(group,), shape_rules=(), accept_disjoint_quorums=False)


def two_contests() -> tuple[Contest, Contest]:
    """Return contests of two units and of one, with three lists each."""
    return contest("one", seats=2, sections=("x", "y")), contest("two", seats=2)


def sealed(
    folder: Path,
    rolls: Mapping[str, People],
    contests: Sequence[Contest],
    signers: Sequence[str] = LAWFUL,
    options: Mapping[str, object] | None = None,
    **plan: object,
) -> Election:
    """Seal an election; `options` are those of `World`."""
    return Election(folder, sealed_manifest(draft(contests, **plan), rolls), signers, **(options or {}))


def plain(folder: Path, **options: object) -> Election:
    """Return an open election with all its ballots; most liars start here. `options` are those of `World`."""
    world = sealed(folder, ROLLS, two_contests(), options=options)
    for operation in ("roll-imported", "key-dealt", "drill-passed"):
        world.note(operation)
    world.open()
    world.vote(VOTES)
    return world


def only_sealed(folder: Path) -> Election:
    """An election that is sealed and not opened."""
    return sealed(folder, {"one-all": (5, 5)}, (contest("one", seats=1),))


def merged(folder: Path) -> Election:
    """One unit joins another, and of contest two nothing is opened."""
    one, _ = two_contests()
    world = sealed(folder, ROLLS, (one, contest("two", seats=2, accept_small=False)), minimum=4)
    world.open()
    world.vote({**VOTES, "two-all": "ab"})
    return world


def weighted(folder: Path) -> Election:
    """Votes count once, twice or five times."""
    world = sealed(folder, {"one-all": (9, 30)}, (contest("one", seats=3),))
    world.open()
    for weight, votes in ((1, "aab-"), (2, "bc"), (5, "c-")):
        world.vote({"one-all": votes}, weight)
    return world


def weights_sealed(folder: Path) -> Election:
    """The same, and the seal says how many voters have which weight; a unit is merged since too few weigh twice."""
    rolls = {"one-x": Counter({1: 8, 2: 8}), "one-y": Counter({1: 8, 2: 8})}
    contests = (contest("one", seats=3, sections=("x", "y"), accept_small=False),)
    world = sealed(folder, rolls, contests, minimum=2)
    world.open()
    for weight, votes in ((1, {"one-x": "aab", "one-y": "ab-"}), (2, {"one-x": "bc", "one-y": "c"})):
        world.vote(votes, weight)
    return world


def witnessed(folder: Path) -> Election:
    """Two of three witnesses have cosigned the closing."""
    signers = [WitnessSigner.generate(f"witness.example/{name}") for name in ("ada", "bea", "cleo")]
    named = tuple(WitnessEntry.make(key=one.witness_key.to_text(), url="") for one in signers)
    world = sealed(folder, {"one-all": (5, 5)}, (contest("one", seats=1),), witnesses=named, witness_quorum=2)
    world.cosigners = signers[:2]
    world.open()
    world.vote({"one-all": "aab"})
    return world


def resealed(folder: Path) -> Election:
    """An election that replaces one that was sealed and never opened."""
    replaced = {"supersedes": (b"\x07" * 32,), "reason": "A candidate's name was misspelt."}
    world = sealed(folder, {"one-all": (5, 5)}, (contest("one", seats=1),), options=replaced)
    world.open()
    world.vote({"one-all": "abb"})
    return world


def real(folder: Path, roll: People = (5, 5), **plan: object) -> Election:
    """A real election, not a test: keys of 2048 bits, lists in a drawn order, a substitute among the signers."""
    world = sealed(
        folder,
        {"one-all": roll},
        (drawn(contest("one", lists=2, seats=1)),),
        ("garnier", "noel"),
        parameters="evote-2048",
        mode="REAL",
        policy=small_bureau(),
        **plan,
    )
    world.trustees = ("lefevre", "noel")
    world.open()
    world.vote({"one-all": "aab"})
    return world


def remainders(folder: Path) -> Election:
    """Seats by largest remainder; a list that is too short for its seats leaves them to the others."""
    one = contest("one", seats=5)
    first, *others = one.lists
    short = first.replace(candidates=first.candidates[:1])
    one = one.replace(method="largest-remainder", incomplete="second", lists=(short, *others))
    world = sealed(folder, {"one-all": (12, 12)}, (one,))
    world.open()
    world.vote({"one-all": "aaaaaabbc-"})
    return world


def tied(folder: Path) -> Election:
    """Two lists are equal and lots decide between them; one of them is common to two unions."""
    one = contest("one", seats=1).replace(tie_rule=("most-votes", "lot"))
    first, *others = one.lists
    unions = (Partner.make(name="Union X", parts=2), Partner.make(name="Union Y", parts=1))
    world = sealed(folder, {"one-all": (6, 6)}, (one.replace(lists=(first.replace(unions=unions), *others)),))
    world.tied = {"one": ("a", "b")}
    world.open()
    world.vote({"one-all": "abab"})
    return world


def long(folder: Path) -> Election:
    """A log of more than 256 entries, which fills its first tile."""
    world = sealed(folder, {"one-all": (5, 5)}, (contest("one", seats=1),))
    journal = Journal(world.private)
    for number in range(260):
        journal.record("integrity-checked", now=OPENS, actor="service", detail=f"Check {number}.")
    world.publish_events()
    world.open()
    world.vote({"one-all": "abb"})
    return world


def amended(folder: Path) -> Election:
    """The bureau let the vote close later, took other software, suspended a contest; a share was destroyed."""
    world = sealed(folder, {"one-all": (5, 5)}, (contest("one", seats=1),))
    world.open()
    world.amend(world.amendment("stolen"))
    for change in (
        HoursChange.make(closes=CLOSES + 3600, grace_ends=CLOSES + 4800),
        SoftwareChange.make(software=Software.make(name="evote", release="next", digest=b"t" * 32)),
        SuspendChange.make(contests=("one",)),
        ResumeChange.make(contests=("one",)),
    ):
        world.amend(world.act(change))
    world.vote({"one-all": "abb"})
    world.close(time=CLOSES + 3600, hours=world.election.timetable)
    statement = sign_destruction_statement(world.election, world.shares["roux"], CLOSES + 7200, "overwritten")
    world.write(paths.destruction_path("roux"), statement.to_bytes())
    return world


def questions(folder: Path) -> Election:
    """Ballots of every kind. The first has two sums; the second, two units and a tie that lots decide."""
    two_units = [Section.make(id=one, name=one) for one in "xy"]
    contests = (
        asking(question([7] * 3, strike=True), id="council"),
        asking(question([1] * 3, most=2, result=MostVotesRule.make(seats=2)), id="names").replace(
            sections=two_units
        ),
        asking(
            question([0, 0], "motion", result=AnswerRule.make()),
            question([0] * 3, "grade", result=CountsRule.make(grades=True)),
            question([1] * 2, "approval", least=0, most=2),
            id="meeting",
        ),
    )
    rolls = {unit: Counter({1: 300}) for unit in ("council-all", "names-x", "names-y", "meeting-all")}
    world = sealed(folder, rolls, contests)
    world.tied = {"names.q": ("o2", "o3")}
    world.open()
    votes = {
        "council-all": ("o1:2", "o1", "o2:1,7", "blank"),
        "names-x": ("o1,o2", "blank"),
        "names-y": ("o1,o3",),
        "meeting-all": ("motion=o1 grade=o1 approval=o1,o2", "motion=o1 grade=o3 approval=blank", "blank"),
    }
    world.answer(votes)
    return world


def paired(folder: Path) -> Election:
    """The same names stand as substitutes and as full members, who are listed later; in a third contest nobody stands."""
    council = question([2, 2], strike=True)
    contests = (
        asking(council, id="substitutes").replace(substitutes_of="full"),
        asking(council, id="full"),
        asking(council.replace(options=()), id="empty"),
    )
    world = sealed(folder, {f"{one.id}-all": Counter({1: 6}) for one in contests}, contests)
    world.open()
    world.answer({"substitutes-all": ("o1", "o2"), "full-all": ("o1", "o2")})
    return world


def abstention(folder: Path) -> Election:
    """Most abstain, and a motion has a majority of the valid votes; another lacks two thirds of all who voted."""
    first = named("Yes", "No", "Abstention", abstentions=["o3"])
    second = first.replace(
        id="r",
        result=AnswerRule.make(
            abstentions=["o3"], majority=Threshold(numerator=2, denominator=3), of="voters"
        ),
    )
    world = sealed(folder, {"one-all": Counter({1: 9})}, (asking(first, second),))
    world.open()
    world.answer({"one-all": [f"q={one} r={one}" for one in ("o1", "o1", "o2", *["o3"] * 4)]})
    return world


def preferences(folder: Path) -> Election:
    """A ranking with ties and unranked options, and a judgment in which two options have the same majority grade."""
    contests = preference_forgery.CONTESTS
    world = sealed(
        folder, {f"{one.id}-all": Counter({1: preference_forgery.VOTERS}) for one in contests}, contests
    )
    world.open()
    grades = ("o1:Good,o2:Fair", "o1:Fair,o2:Good", "o2:Fair,o3:Good", "blank")
    world.answer({"ranking-all": ("o3", "o1=o3=o4", "o1>o4"), "judgment-all": grades})
    return world


def reserved(folder: Path) -> Election:
    """The lists win three seats and one. The last name of the first takes the managers' seat; no engineer stands."""
    council = question([4, 4], strike=True)
    first, second = council.options
    *others, last = first.candidates
    seats = [ReservedSeats.make(category=category, seats=1) for category in ("Managers", "Engineers")]
    council = council.replace(
        options=(first.replace(candidates=(*others, last.replace(category="Managers"))), second),
        result=council.result.replace(reserved=seats),
    )
    world = sealed(folder, {"one-all": Counter({1: 7})}, (asking(council),))
    world.open()
    world.answer({"one-all": ["o1"] * 4 + ["o2"] * 2})
    return world


def reserved_by_age(folder: Path) -> Election:
    """Each list wins a seat, and its second name is a manager. The first list has fewer votes, and the older one."""
    council = question([2, 2], strike=True)
    options = [
        option.replace(candidates=(option.candidates[0], option.candidates[1].replace(category="Managers")))
        for option in council.options
    ]
    rule = council.result.replace(
        reserved=[ReservedSeats.make(category="Managers", seats=1)], reserved_to="oldest-candidate"
    )
    world = sealed(
        folder, {"one-all": Counter({1: 7})}, (asking(council.replace(options=options, result=rule)),)
    )
    world.open()
    world.answer({"one-all": ["o1"] * 2 + ["o2"] * 3})
    return world


def quorum_of_people(folder: Path) -> Election:
    """One voter of five votes, with six votes of ten: enough for the second motion's quorum, not for the first's."""
    half = Threshold(numerator=1, denominator=2)
    asked = asking(
        named("Yes", "No", quorum=half, quorum_of="people"), named("Yes", "No", quorum=half).replace(id="r")
    )
    world = sealed(folder, {"one-all": Counter({1: 4, 6: 1})}, (asked,))
    world.open()
    world.publish([world.encrypt("one-all", Choice.answers({"q": "o1", "r": "o1"}), 6)])
    return world


def declared(folder: Path) -> Election:
    """A works council that says so, and whose origin does not give its round."""
    plan = draft((asking(question([2, 2], strike=True)),), regime="fr-works-council", round=2)
    manifest = sealed_manifest(plan, {"one-all": Counter({1: 6})})
    world = Election(folder, manifest, LAWFUL)
    world.open()
    world.answer({"one-all": ("o1", "o1", "o2")})
    return world


def list_substitutes(folder: Path) -> Election:
    """Two seats with a substitute each: a and b win one, and c none."""
    world = sealed(
        folder,
        {"one-all": Counter({1: 6})},
        (contest("one", seats=4).replace(seats=2, substitutes_per_seat=1),),
    )
    world.open()
    world.vote({"one-all": "aaabb"})
    return world


def run_off(folder: Path) -> Election:
    """Two seats: o1 wins one, and o2 and o3 are tied for the other."""
    asked = ranking(3, seats=2)
    asked = asked.replace(result=asked.result.replace(tie_rule=["run-off"]))
    world = sealed(folder, {"one-all": Counter({1: 7})}, (asking(asked),))
    world.open()
    world.answer({"one-all": ["o1>o2>o3", "o1>o3>o2"]})
    return world


def none_of_the_above(folder: Path) -> Election:
    """Two seats, and only o1 is ranked ahead of o3, which means "None of the above"."""
    asked = ranking(3, seats=2).with_none_of_the_above("o3")
    world = sealed(folder, {"one-all": Counter({1: 7})}, (asking(asked),))
    world.open()
    world.answer({"one-all": ["o1>o3>o2"] * 2})
    return world


def borda(folder: Path) -> Election:
    """Most voters put o1 first, so Schulze would elect it. By Borda it has six points, and o2 has seven."""
    world = sealed(folder, {"one-all": Counter({1: 7})}, (asking(ranking(3, method="borda")),))
    world.open()
    world.answer({"one-all": ["o1>o2>o3"] * 3 + ["o2>o3>o1"] * 2})
    return world


ATTACHMENT = paths.profession_path("motion.txt")


def attachment(folder: Path) -> Election:
    """The text of a motion is a file of the record."""
    text = b"The accounts of the year are approved.\n"
    motion = named("Yes", "No").replace(
        attachment=Profession.make(file="motion.txt", digest=hashlib.sha256(text).digest())
    )
    world = sealed(folder, {"one-all": Counter({1: 5})}, (asking(motion),))
    world.write(ATTACHMENT, text)
    world.open()
    world.answer({"one-all": ("o1", "o1", "o2")})
    return world


class WithProxies(Election):
    """An election with proxies, whose closing states for each contest how many ballots were `represented`."""

    represented: Mapping[str, int | None]

    def _act(self, act: Opening | Closing) -> Opening | Closing:
        if isinstance(act, Closing):
            act = act.replace(
                turnout=[one.replace(represented=self.represented[one.contest]) for one in act.turnout]
            )
        return super()._act(act)


def proxies(folder: Path) -> WithProxies:
    """Six electors may hold one proxy each. Holders cast three of six ballots, the most allowed, and one of two."""
    plan = draft((contest("one", seats=1), contest("two", seats=1)), proxy_limit=1)
    rolls = {unit.id: Counter({1: 6}) for unit in plan.counting.units}
    world = WithProxies(folder, sealed_manifest(plan, rolls), LAWFUL)
    world.represented = {"one": 3, "two": 1}
    world.open()
    world.vote({"one-all": "aaaabb", "two-all": "bb"})
    return world


def server_held(folder: Path) -> Election:
    """The server is the only trustee: it signs every act, decrypts alone, and states that it erased its share."""
    rolls, policy = {"one-all": Counter({1: 5})}, KeyPolicy.server_held("The voting server")
    world = sealed(folder, rolls, (contest("one", seats=1),), ("server",), policy=policy)
    world.trustees = world.signers
    world.open()
    world.vote({"one-all": "aab"})
    world.close()
    statement = sign_destruction_statement(
        world.election, world.shares["server"], CLOSES + 7200, "overwritten"
    )
    world.write(paths.destruction_path("server"), statement.to_bytes())
    return world


def circle(folder: Path, file: CircleRecord | None = None, *, bound: bool = True) -> Election:
    """A circle made the key: two trustees and an observer. `file` is sealed in the place of the true one."""
    made = made_in_a_circle(small_bureau())
    file = file or made.finished.circle
    options = {"keyed": made.keyed} | ({"version": 3, "circle": file.digest()} if bound else {})
    rolls, signers = {"one-all": Counter({1: 5})}, ("garnier", "noel")
    world = sealed(folder, rolls, (contest("one", seats=1),), signers, options, policy=small_bureau())
    world.record.write(paths.CIRCLE, file)
    world.trustees = ("lefevre", "noel")
    world.open()
    world.vote({"one-all": "aab"})
    return world


def circle_unbound(folder: Path) -> Election:
    """The same under a seal of version 1, as a release wrote it."""
    return circle(folder, bound=False)


ISSUER = NoteSigner(f"{ORIGIN}/issuer", key_of("issuer"))


class WithLetters(Election):
    """An election with credentials, whose seal and closing commit to its `lines`."""

    lines: Sequence[Line]

    def line(self, voter: str, contest_id: str) -> Line:
        return next(line for line in self.lines if (line.voter, line.contest) == (voter, contest_id))

    def cast(self, marked: Line, choice: str) -> None:
        self.lines = with_line(self.lines, marked)
        self.vote({marked.unit: choice})

    def _act(self, act: Opening | Closing) -> Opening | Closing:
        if isinstance(act, Closing):
            act = act.replace(
                marks=tuple(marks_of(self.lines, one.unit, self.election.id) for one in act.marks)
            )
        return super()._act(act)


def letters(
    folder: Path, keys: Mapping[str, str] = {}, issuer: str | None = ISSUER.note_key.to_text()
) -> WithLetters:
    """Bea votes with a second letter, Ada also for Cyd, and Eve in one contest. `keys` has labels of other keys to seal."""
    plan = draft((contest("one", seats=1), contest("two", seats=1)))
    units = plan.counting.units
    lines = [
        Line(voter, unit.contest, "all", unit.id, 1, key_of(keys.get(voter, voter)).public)
        for unit in units
        for voter in ("ada", "bea", "cyd", "dan", "eve")
    ]
    manifest = sealed_manifest(plan, {unit.id: Counter({1: 5}) for unit in units}).replace(
        version=3, eligibility="letters", issuer=issuer, roll=tuple(roll_of(lines, unit.id) for unit in units)
    )
    world = WithLetters(folder, manifest, LAWFUL)
    world.lines = lines
    world.open()
    for voter, where, key, number in (
        ("ada", "one", "ada", 1),
        ("bea", "one", "bea 2", 2),
        ("cyd", "one", "ada", 2),
        ("ada", "two", "ada", 1),
        ("eve", "two", keys.get("eve", "eve"), 1),
    ):
        world.cast(world.line(voter, where).signed(world.election.id, key, number), "a")
    return world


def nobody(folder: Path) -> Election:
    """Nobody voted."""
    world = sealed(folder, {"one-all": (5, 5)}, (contest("one", seats=1),))
    world.open()
    return world


def may_close_early(folder: Path) -> Election:
    """An open vote whose rules allow closing early, and set a checking period."""
    world = sealed(
        folder,
        {"one-all": Counter({1: 5})},
        (contest("one", seats=1),),
        early_closing=True,
        checking_minutes=15,
    )
    world.open()
    world.vote({"one-all": "aab"})
    return world


def shortened(folder: Path) -> Election:
    """The bureau closed early."""
    world = may_close_early(folder)
    world.shorten()
    return world


def cancelled(folder: Path) -> Election:
    """The bureau cancelled an open vote right after its last ballot; an event follows."""
    world = plain(folder)
    world.cancel()
    world.note("attendance-exported", CLOSES)
    return world


def cancelled_closed(folder: Path) -> Election:
    """The bureau cancelled a vote whose sums are published, and whose closing lacks its cosignatures."""
    world = witnessed(folder)
    World.close(world)
    bare = world.record.bytes_of(paths.CLOSING_CHECKPOINT)
    cosign_blindly(world.record.path, world.cosigners)
    with patch(
        "evote.office.box.other_software.loaded_software", lambda: [world.election.software]
    ):  # as in `World.tally`
        start_tally(world.folder, no_progress, clock=lambda: CLOSES)
    world.write(paths.CLOSING_CHECKPOINT, bare)
    world.cancel()
    return world


def abandoned_and_counted(folder: Path) -> Election:
    """The organiser gave up, and the trustees did not."""
    world = may_close_early(folder)
    world.abandon()
    return world


def before_paper(folder: Path, voting: PaperVoting | None = STATION_AND_POST) -> Election:
    """An open vote that paper will follow: one contest with strike-outs, one without candidates, and one of lists."""
    council = question([3, 3], strike=True)
    contests = (
        asking(council, id="council"),
        asking(council.replace(options=()), id="empty"),
        contest("one", 2, seats=1),
    )
    world = sealed(folder, {f"{one.id}-all": Counter({1: 12}) for one in contests}, contests, paper=voting)
    world.open()
    world.answer({"council-all": ("o1:2", "o1", "o2", "blank")})
    world.vote({"one-all": "aab"})
    return world


def paper(folder: Path) -> Election:
    """The paper votes put the second list ahead in both contests."""
    world = before_paper(folder)
    enter(world)
    return world


def paper_corrected(folder: Path) -> Election:
    """The same, after a first act in which two figures were swapped."""
    world = before_paper(folder)
    enter(world, COUNCIL, SWAPPED)
    world.after_decrypting = [partial(enter, number=2, reason="Two figures were swapped.")]
    return world


RIGHT: Mapping[str, Callable[[Path], Election]] = {
    "plain": plain,
    "merged": merged,
    "weighted": weighted,
    "weights-sealed": weights_sealed,
    "witnessed": witnessed,
    "resealed": resealed,
    "real": real,
    "remainders": remainders,
    "tied": tied,
    "long": long,
    "amended": amended,
    "questions": questions,
    "paired": paired,
    "abstention": abstention,
    "preferences": preferences,
    "reserved": reserved,
    "reserved-by-age": reserved_by_age,
    "quorum-of-people": quorum_of_people,
    "run-off": run_off,
    "declared": declared,
    "list-substitutes": list_substitutes,
    "none-of-the-above": none_of_the_above,
    "borda": borda,
    "attachment": attachment,
    "proxies": proxies,
    "server-held": server_held,
    "circle": circle,
    "circle-unbound": circle_unbound,
    "letters": letters,
    "shortened": shortened,
    "cancelled": cancelled,
    "cancelled-closed": cancelled_closed,
    "abandoned-and-counted": abandoned_and_counted,
    "paper": paper,
    "paper-corrected": paper_corrected,
    "nobody": nobody,
    "under-way": plain,
}
"""Name -> an election with its votes, which goes on to a right record by `finish`; but for the one under way."""
UNDER_WAY = "under-way"
