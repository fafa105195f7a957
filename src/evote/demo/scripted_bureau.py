# SPDX-License-Identifier: GPL-3.0-or-later
"""A demonstration: voters and a bureau played by the program, with share files and codes in `shares/`."""

from __future__ import annotations

from pathlib import Path
from typing import Final, Protocol

from evote.board.ceremony_folder import read_keys
from evote.demo.synthetic_voters import FIRST_VOTER, Plan
from evote.manifest import Contest, Draft, Question
from evote.manifest.contests import AnyContest
from evote.office.ceremony.dealing import RandomCodes
from evote.office.count.pipeline import Outcome
from evote.office.office import Office
from evote.office.trustee import Trustee
from evote.record.keys import KeyRecord
from evote.storage.files import write_durably
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress

QUORUM: Final = ("garnier", "moreau", "roux")  # the templates' secretary and two delegates


def hold_ceremony(folder: Path) -> None:
    """Deal the key and drill it."""
    deal(folder)
    drill(folder)


def deal(folder: Path) -> None:
    """Deal the key, and write the share files and their codes."""
    office, shares = Office.open(folder), folder / "shares"
    codes = RandomCodes(office.draft)
    office.deal_keys(codes, shares)
    lines = "".join(f"{trustee}\t{code}\n" for trustee, code in codes.items())
    write_durably(shares / "codes.tsv", lines.encode(), mode=0o600)


def drill(folder: Path, progress: Progress = no_progress) -> None:
    """Hold the drill with every trustee."""
    keys = read_keys(folder)  # verified by the dealer, and again by `Office.drill`
    trustees = (_open_share(folder, keys, one, code) for one, code in _read_codes(folder).items())
    Office.open(folder).drill(trustees, progress=progress)


def _read_codes(folder: Path) -> dict[str, str]:
    return dict(line.split("\t") for line in (folder / "shares" / "codes.tsv").read_text().splitlines())


def _open_share(folder: Path, keys: KeyRecord, trustee: str, code: str) -> Trustee:
    return Trustee.open(folder, folder / "shares" / f"{trustee}.share", code, keys=keys)


def hold_tally(folder: Path, progress: Progress = no_progress, workers: int | None = None) -> Outcome:
    """Let a quorum decrypt, or everybody if the bureau is another, and count. A ballot is verified once."""
    office = Office.open(folder, workers=workers)
    closing = office.start_count(progress=progress)
    codes, keys = _read_codes(folder), closing.election.keys
    for one in QUORUM if set(QUORUM) <= set(codes) and not keys.still_needed(QUORUM) else codes:
        _open_share(folder, keys, one, codes[one]).decrypt(closing)
    return office.count()


class RandomSource(Protocol):
    """A seeded generator for synthetic choices; the caller brings it, so that no other module imports one."""

    def randrange(self, stop: int, /) -> int:
        """As in `random`."""

    def choices(self, among: list[str], weights: list[float], /) -> list[str]:
        """As in `random`."""


def plan_voters(draft: Draft, voters: int, source: RandomSource) -> Plan:
    """Give every voter one CSPM college, and some of them CSN and CD."""
    colleges = [contest.id for contest in draft.contests if contest.id.startswith("cspm")]
    choices: dict[str, dict[str, str]] = {}
    for number in range(voters):
        mine = [colleges[number % len(colleges)], *("csn", "cd")[: source.randrange(3)]]
        choices[str(FIRST_VOTER + number)] = {contest: _choose(draft, contest, source) for contest in mine}
    return Plan(choices)


def _choose(draft: Draft, contest_id: str, source: RandomSource) -> str:
    ids = [one.id for one in draft.question(contest_id)[1].options]
    weights = [1.0 / place for place in range(1, len(ids) + 1)]
    return str(source.choices([*ids, "blank"], [*weights, 0.3])[0])


def plan_answers(draft: Draft, voters: int, source: RandomSource) -> Plan:
    """Let every voter answer the questions of all contests with candidates; one elector in five stays at home."""
    ids = [str(FIRST_VOTER + number) for number in range(voters + voters // 4)]
    held = [one for one in draft.contests if one.has_candidates]
    choices = {voter: {one.id: _ballot(one, source) for one in held} for voter in ids[:voters]}
    return Plan(choices, dict.fromkeys(ids[voters:], tuple(one.id for one in draft.contests)))


def _ballot(contest: AnyContest, source: RandomSource) -> str:
    answers = " ".join(_answer(each, source) for each in contest.questions)
    return answers.partition("=")[2] if isinstance(contest, Contest) else answers


def _answer(question: Question, source: RandomSource) -> str:
    """Answer at random. Earlier options are liked more, and many voters dislike the second name of a list."""
    number = max(question.least + source.randrange(question.most - question.least + 1) for _ in range(2))
    left, marked = list(question.options), []
    for _ in range(0 if question.blank and not source.randrange(20) else number):
        (chosen,) = source.choices(
            [one.id for one in left], [1 / (1 + place * 1.5) for place in range(len(left))]
        )
        marked.append(left.pop([one.id for one in left].index(chosen)))
    places = range(1, len(marked[0].candidates) + 1) if marked and question.strike else ()
    struck = ",".join(str(place) for place in places if not source.randrange(5 if place == 2 else 30))
    return f"{question.id}={','.join(one.id for one in marked) or 'blank'}{struck and ':'}{struck}"
