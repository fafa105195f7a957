# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of paper votes: the manifest, amended hours, the act, and the totals."""

from __future__ import annotations

from collections import Counter
from typing import Any

from evote._core.manifest.threshold import HALF
from evote._core.record.amendments import Amendment, HoursChange
from evote._core.record.paper import PaperAct
from evote._core.record.signed_acts import Closing, UnitMarks, turnout_span
from evote.manifest import Manifest, PaperVoting
from records.paper import STATION_AND_POST, figures, sheet
from support.questions import contest, judgment, named, question, ranking
from support.simulator import CLOSES, OPENS, one_cell_each
from support.simulator import contest as list_contest
from vectors.cases.elections import LARGE, TOY
from vectors.cases.file import VectorFile
from vectors.cases.format_version_3 import _lists, _manifest
from vectors.library_outputs import ELECTIONS, plain, read_election, text_of

GRACE_ENDS, ENDS = CLOSES + 1200, STATION_AND_POST.ends
POST = PaperVoting.make(channels=["post"], opens=ENDS, ends=ENDS)
PAPER = ["manifest", "paper"]
FIRST, MEETING, LISTS = (["act", "contests", index] for index in range(3))
ASKED = [*FIRST, "questions", 0]
MOTION = contest(named("For", "Against", quorum=HALF, quorum_of="people"))
SHEETS = (
    sheet("council", 4, 2, figures(3, 1, blank=1, void=1, struck=[[2, 1], [0, 0]]), set_aside=1),
    sheet("meeting", 3, 1, figures(2, 1, 1, blank=1), figures(3, 0, void=1)),
    sheet("lists", 2, 0, figures(0, 2)),
)


def extend(files: dict[str, VectorFile]) -> None:
    _elections(files["elections"])
    _manifests(files["manifests"])
    files["amendments"].accept("no paper votes", election="toy-512", amendments=[])
    files["amendments"].reject("AMD-1", "they are added", ["amendments", 0], _amendment("toy-512", 60, POST))
    files.update({file.name: file for file in (_hours(), _acts(), _totals())})


def _elections(file: VectorFile) -> None:
    def add(name: str, manifest: Manifest) -> None:
        stage = LARGE if manifest.mode == "REAL" else TOY
        keys = stage.election.keys.replace(mode=manifest.mode)
        seal = stage.election.seal.replace(manifest=manifest.digest(), keys=keys.digest(), signatures=())
        given = {"seal": plain(stage.signed(seal)), "manifest": plain(manifest), "keys": plain(keys)}
        file.accept(name, **given)
        ELECTIONS[name] = read_election(given)

    contests = (
        _lists("council", "PQ", "RS"),
        _lists("empty", accept_small=False),
        contest(question([0] * 3, most=2, blank=False), question([0, 0], "r", least=0, most=2), id="meeting"),
        list_contest("lists", 2, seats=1),
    )
    add("paper", _manifest(*contests, paper=STATION_AND_POST))
    file.reject("ENC-5", "it claims version 3", ["manifest", "version"], 3)
    file.reject("ENC-5", "an unknown channel", [*PAPER, "channels", 0], "fax")
    file.reject("ENC-5", "no end", [*PAPER, "ends"])
    add("paper, real", _manifest(MOTION, paper=STATION_AND_POST, mode="REAL", parameters="evote-2048"))
    add("paper by post", _manifest(MOTION, paper=POST, early_closing=True))
    station = STATION_AND_POST.replace(channels=["station"])
    add("paper at a station, with proxies", _manifest(MOTION, paper=station, proxy_limit=1))


def _manifests(file: VectorFile) -> None:
    file.rules = (*file.rules, "PAP-1")
    at_once = STATION_AND_POST.replace(opens=GRACE_ENDS)
    file.accept("paper", manifest=plain(ELECTIONS["paper"].manifest.replace(paper=at_once)))
    file.reject("ENC-5", "it claims version 3", ["manifest", "version"], 3)
    file.reject("PAP-1", "channels out of order", [*PAPER, "channels"], ["post", "station"])
    file.reject("PAP-1", "a channel twice", [*PAPER, "channels", 1], "station")
    file.reject("PAP-1", "the station opens in the grace period", [*PAPER, "opens"], GRACE_ENDS - 1)
    file.reject("PAP-1", "it ends before it opens", [*PAPER, "ends"], GRACE_ENDS - 1)
    by_post, first = plain(ELECTIONS["paper by post"].manifest), ["manifest", "contests", 0]
    file.accept("paper by post", manifest=by_post)
    file.reject("PAP-1", "opening hours without a station", [*PAPER, "opens"], ENDS - 1)
    file.reject("PAP-1", "a small count would be withheld", [*first, "accept_small"], False)
    for asked in (ranking(2), judgment(2)):
        file.reject("PAP-1", f"a {asked.result.rule}", [*first, "questions", 0], plain(asked))
    weights = {"weight": 24, "weights": [{"weight": 2, "voters": 12}]}
    file.reject("PAP-1", "weights", ["manifest", "roll", 0], by_post["roll"][0] | weights)


def _amendment(
    election: str, delay: int, paper: PaperVoting | None, version: int = 4, number: int = 1
) -> Any:
    """Return a signed act that moves the electronic closing by `delay` seconds."""
    sealed = ELECTIONS[election]
    hours = sealed.timetable
    change = HoursChange.make(closes=hours.closes + delay, grace_ends=hours.grace_ends + delay, paper=paper)
    act = Amendment.make(
        version=version,
        election=sealed.id,
        number=number,
        time=OPENS,
        reason="Why.",
        change=change,
        signatures=(),
    )
    return plain((LARGE if sealed.manifest.mode == "REAL" else TOY).signed(act))


def _hours() -> VectorFile:
    file = VectorFile(
        "paper-hours",
        "An election with its amendments, and the hours in force after them. An act that is replaced is signed.",
        ("AMD-1", "ENC-5", "PAP-1"),
    )
    sealed, first = STATION_AND_POST, ["amendments", 0]
    gap, later = sealed.opens - GRACE_ENDS, sealed.replace(opens=sealed.opens + 60, ends=ENDS + 60)
    file.accept(
        "up to the station's opening", election="paper", amendments=[_amendment("paper", gap, None, 1)]
    )
    file.reject("PAP-1", "a second more", first, _amendment("paper", gap + 1, None, 1))
    file.accept("both are postponed", election="paper", amendments=[_amendment("paper", gap + 60, later)])
    file.reject("ENC-5", "it claims version 1", [*first, "version"], 1)
    for check, change, delay, paper in (
        ("PAP-1", "the station opens in the grace period", gap + 61, later),
        ("PAP-1", "it ends before it opens", 60, later.replace(opens=ENDS + 61)),
        ("AMD-1", "the same paper hours", 60, sealed),
        ("AMD-1", "the same electronic closing", 0, later),
        ("AMD-1", "the station opens earlier", 60, later.replace(opens=sealed.opens - 1)),
        ("AMD-1", "it ends earlier", 60, later.replace(ends=ENDS - 1)),
        ("AMD-1", "a channel is dropped", 60, later.replace(channels=["station"])),
    ):
        file.reject(check, change, first, _amendment("paper", delay, paper))
    name = "paper by post"
    file.accept("an early closing", election=name, amendments=[_amendment(name, -60, None)])
    moved = POST.replace(opens=ENDS + 60, ends=ENDS + 60)
    file.reject("AMD-1", "with later paper hours", first, _amendment(name, -60, moved))
    file.accept("the post is postponed", election=name, amendments=[_amendment(name, 60, moved)])
    file.reject(
        "PAP-1", "opening hours without a station", first, _amendment(name, 60, moved.replace(opens=ENDS))
    )
    file.reject(
        "AMD-1", "then the same hours again", ["amendments", 1], _amendment(name, 120, moved, number=2)
    )
    return file


def _closing(election: str, time: int) -> Closing:
    """Return an unsigned closing, with six ballots in each contest that has candidates."""
    sealed = ELECTIONS[election]
    voters = {f"{one.id}-all": 6 * one.has_candidates for one in sealed.manifest.contests}
    return Closing.make(
        version=2,
        election=sealed.id,
        time=time,
        early=False,
        ballots={"size": 2 + sum(voters.values()), "root": bytes(32)},
        marks=[UnitMarks.of(unit, Counter([1] * n), bytes(32), sealed=True) for unit, n in voters.items()],
        turnout=one_cell_each(sealed.manifest, voters, turnout_span(OPENS, time, GRACE_ENDS)),
        signatures=(),
        register_signature=b"",
    )


def _given(election: str, *sheets: Any, closing_time: int = GRACE_ENDS, **fields: Any) -> dict[str, Any]:
    closing = _closing(election, closing_time)
    usual = {"number": 1, "reason": "", "time": ENDS, "opened": STATION_AND_POST.opens, "closed": ENDS}
    act = PaperAct.make(
        election=closing.election,
        closing=closing.signed_bytes(),
        contests=sheets,
        signatures=(),
        **usual | fields,
    )
    return {"election": election, "closing": plain(closing), "number": act.number, "act": plain(act)}


def _acts() -> VectorFile:
    file = VectorFile(
        "paper-acts",
        "A proposed paper act with the number that is due and a trusted closing, and the 32 bytes that trustees sign.",
        ("ENC-5", "PAP-3", "PAP-4"),
    )
    file.accept("the first act", **_given("paper", *SHEETS))
    for case in (
        ("ENC-5", "it claims version 1", ["act", "version"], 1),
        ("ENC-5", "an eleventh act", ["act", "number"], 11),
        ("ENC-5", "a figure above a billion", [*FIRST, "set_aside"], 10**9 + 1),
        ("ENC-5", "a note of 1001 characters", [*FIRST, "note"], "x" * 1001),
        ("PAP-3", "another election", ["act", "election"], text_of(bytes(32))),
        ("PAP-3", "another closing", ["act", "closing"], text_of(bytes(32))),
        ("PAP-3", "a reason", ["act", "reason"], "Why."),
        ("PAP-3", "closed before it was opened", ["act", "opened"], ENDS + 1),
        ("PAP-4", "a contest is missing", LISTS),
        ("PAP-4", "a contest is repeated", ["act", "contests", 3], plain(SHEETS[2])),
        ("PAP-4", "contests out of order", ["act", "contests"], [*map(plain, SHEETS[::-1])]),
        ("PAP-4", "a question is missing", [*MEETING, "questions", 1]),
        ("PAP-4", "an option too many", [*ASKED, "votes", 2], 0),
        ("PAP-4", "a name too many", [*ASKED, "struck", 1, 2], 0),
        ("PAP-4", "no strike-outs are stated", [*ASKED, "struck"], []),
        ("PAP-4", "strike-outs where there are none", [*LISTS, "questions", 0, "struck"], [[0], [0]]),
        ("PAP-4", "a vote too many", [*ASKED, "votes", 1], 2),
        ("PAP-4", "a vote too few", [*ASKED, "votes", 1], 0),
        (
            "PAP-4",
            "more void ballots than envelopes",
            [*MEETING, "questions", 1],
            plain(figures(0, 0, void=5)),
        ),
        ("PAP-4", "an option has more votes than ballots", [*MEETING, "questions", 0, "votes", 0], 4),
        ("PAP-4", "more marks than allowed", [*MEETING, "questions", 0, "votes"], [3, 3, 1]),
        (
            "PAP-4",
            "a blank where no mark is needed",
            [*MEETING, "questions", 1],
            plain(figures(3, 0, blank=1)),
        ),
        ("PAP-4", "a ballot has all its names struck", [*ASKED, "struck", 0, 1], 2),
        ("PAP-4", "proxies that are not allowed", [*FIRST, "represented"], 0),
        ("PAP-4", "fewer signatures than envelopes", [*FIRST, "station"], 3),
        ("PAP-4", "more signatures than envelopes", [*LISTS, "post"], 1),
    ):
        file.reject(*case)
    file.accept("a correction", **_given("paper", *SHEETS, number=2, reason="Two figures were swapped."))
    file.reject("PAP-3", "without a reason", ["act", "reason"], "")
    file.reject("PAP-3", "a number is skipped", ["act", "number"], 3)

    nobody = sheet("one", 0, 0, figures(0, 0))
    file.accept("no paper votes, in a test before its hour", **_given("paper by post", nobody, time=OPENS))
    crowded = sheet("one", 0, 7, figures(4, 3), note="One elector was added by the judge.")
    file.accept("more voters than electors", **_given("paper by post", crowded))
    file.reject("PAP-4", "without a note", [*FIRST, "note"], "")
    file.reject("PAP-4", "a note of spaces", [*FIRST, "note"], "  ")
    file.reject("PAP-4", "a station that is not sealed", [*FIRST, "station"], 1)
    surplus = sheet("one", 2, 0, figures(2, 1), envelopes=3, represented=2, note="One signature is missing.")
    file.accept("proxies, and an envelope too many", **_given("paper at a station, with proxies", surplus))
    file.reject("PAP-4", "more proxies than signatures", [*FIRST, "represented"], 3)
    file.reject("PAP-4", "proxies are not stated", [*FIRST, "represented"])
    file.reject("PAP-4", "a postal vote", [*FIRST, "post"], 1)
    file.reject("PAP-4", "a postal envelope set aside", [*FIRST, "set_aside"], 1)

    real, later = "paper, real", STATION_AND_POST.replace(ends=ENDS + 1)
    file.accept("real, at the end of paper voting", **_given(real, nobody, closed=ENDS - 60), amendments=[])
    file.reject("PAP-3", "a second earlier", ["act", "time"], ENDS - 1)
    file.reject("PAP-3", "before the station closed", ["act", "closed"], ENDS + 1)
    file.reject("PAP-3", "the end was postponed", ["amendments", 0], _amendment(real, 60, later))
    file.accept("real, after a late closing", **_given(real, nobody, closing_time=ENDS + 1, time=ENDS + 1))
    file.reject("PAP-3", "before that closing", ["act", "time"], ENDS)
    return file


def _totals() -> VectorFile:
    file = VectorFile(
        "paper-totals",
        "As contest-outcomes.json, with a trusted paper act whose figures are added to the electronic counts.",
        ("PAP-6",),
    )

    def count(*votes: int, blank: int = 0, **more: Any) -> dict[str, Any]:
        return {"blank": blank, "valid": sum(votes), "votes": votes, "struck": [], **more}

    def add(name: str, manifest: Manifest, *sheets: Any, **counts: Any) -> None:
        ballots = {one: first["blank"] + first["valid"] for one, (first, *_) in counts.items()}
        file.accept(
            name,
            manifest=plain(manifest),
            counts=counts,
            ballots=ballots,
            act=_given("paper", *sheets)["act"],
        )

    paper = figures(6, 11, 8, blank=1, void=2, struck=[[2, 0, 0, 0], [0] * 4, [0] * 4])
    add(
        "one name reaches the tenth only with paper, and one only without it",
        _manifest(_lists("one", "ABCD", "EFGH", "IJKL", seats=4), voters=120, paper=STATION_AND_POST),
        sheet("one", 21, 6, paper, set_aside=2, envelopes=28, note="One signature is missing."),
        one=[count(26, 15, 9, blank=2, struck=[[2, 0, 0, 0], [2, 0, 0, 0], [0] * 4])],
    )
    add(
        "void ballots miss a quorum of valid votes, and are blank where no blank is offered",
        ELECTIONS["paper"].manifest,
        *SHEETS,
        council=[count(0, 1, struck=[[0, 0], [1, 0]])],
        empty=[count()],
        meeting=[count(1, 1, 0, valid=1), count(0, 0, valid=1)],
        lists=[count(1, 0)],
    )
    for name, void in (("reached by a void ballot", 1), ("missed by one envelope", 0)):
        by_post = sheet("one", 0, 3, figures(2, 0, void=void), envelopes=2 + void, note="Three have signed.")
        add(f"a quorum of people is {name}", ELECTIONS["paper by post"].manifest, by_post, one=[count(1, 2)])
    return file
