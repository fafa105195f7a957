# SPDX-License-Identifier: GPL-3.0-or-later
"""Synthetic voters: their roll, a plan that replays the election of June 2024, and casting their ballots."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import as_completed
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path

from evote._core.encoding.csv_writing import write_table
from evote._core.manifest.answers import Answer
from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.draft import Draft
from evote._core.manifest.questions import Question
from evote._core.manifest.sample_election_figures import VOTERS, Turnout, turnout_2024
from evote._core.manifest.sealed_manifest import Manifest
from evote.ballot import Choice, base_table, encrypt_ballot
from evote.errors import StateError
from evote.office.box.service import BallotBox
from evote.storage.election.record_folder import ElectionFolder
from evote.verify import Engine
from evote.verify.log_audit import Progress

FIRST_VOTER = 1_000_000_000
_VOTERS_PER_TASK = 2  # voters per worker task; few, so that the workers finish together and stop promptly
_MIN_WORK_FOR_WORKERS = 500 * 512  # ballots times bits of the key; fewer take less time than starting workers
VoterChoices = tuple[str, Mapping[str, str]]
"""A voter and what they choose: contest -> choice."""


@dataclass(frozen=True, slots=True)
class VotingPlan:
    """The electors of a demonstration, and how each synthetic voter will vote.

    Attributes:
        choices: Voter -> contest -> choice, as `Choice.from_text` reads it; they vote in this order.
        absent: Electors who do not vote -> their contests.
        names: Elector -> name, for those who are not called after their number.
    """

    choices: Mapping[str, Mapping[str, str]]
    absent: Mapping[str, Iterable[str]] = field(default_factory=dict)
    names: Mapping[str, str] = field(default_factory=dict)

    @property
    def electors(self) -> int:
        """How many voters are on the roll."""
        return len(self.choices) + len(self.absent)

    @property
    def ballots(self) -> int:
        """How many ballots the simulated voters cast in all."""
        return sum(map(len, self.choices.values()))

    def roll(self) -> bytes:
        """Return the electoral roll of the simulated voters as CSV."""
        everybody = {**self.choices, **self.absent}
        names = {voter: self.names.get(voter, f"Voter {voter}") for voter in everybody}
        rows = [(voter, names[voter], ";".join(everybody[voter])) for voter in sorted(everybody)]
        return write_table([("voter_id", "name", "contests"), *rows], newline="\n")

    def counts(self, contest: AnyContest) -> tuple[int, ...]:
        """Return the expected vote counts of a contest: blank votes first, then each candidate list's votes."""
        (count,) = self.votes(contest)
        return count.blank, *count.votes

    def votes(self, contest: AnyContest) -> tuple[QuestionCount, ...]:
        """Return the votes that each question of a contest should get."""
        texts = Counter(chosen[contest.id] for chosen in self.choices.values() if contest.id in chosen)
        ballots = [
            answers
            for text, times in texts.items()
            for answers in [Choice.from_text(text, contest).answers_to(contest)] * times
        ]
        return tuple(
            _count_answers(question, [answers[number] for answers in ballots])
            for number, question in enumerate(contest.questions)
        )


def _preferences(question: Question, answer: Answer) -> list[tuple[str, str]]:
    """Return the pairs of options of which a ranking puts the first above the second."""
    ranks = dict(answer.ranks)
    return [(i, j) for i in ranks for j in question.ids if j not in ranks or ranks[i] < ranks[j]]


def _count_answers(question: Question, answers: Sequence[Answer]) -> QuestionCount:
    blank = answers.count(Answer()) if question.blank else 0
    if question.preferential:
        cells = Counter(
            cell for answer in answers for cell in answer.grades or _preferences(question, answer)
        )
        table = tuple(
            tuple(cells[row, column] for column in question.scale or question.ids) for row in question.ids
        )
        return QuestionCount(blank, len(answers) - blank, tuple(map(sum, table)), table=table)
    votes = Counter(option for answer in answers for option in answer.marked)
    struck = Counter((answer.marked[0], rank) for answer in answers for rank in answer.struck)
    names = tuple(
        tuple(struck[option.id, rank + 1] for rank in range(len(option.candidates)))
        for option in question.options
        if question.strike
    )
    return QuestionCount(blank, len(answers) - blank, tuple(votes[option] for option in question.ids), names)


def verify_without_voting_codes(described: Draft | Manifest) -> None:
    """Raise `StateError` if an election uses voting codes, which simulated voters do not have (ELG-2)."""
    if described.issuer:
        raise StateError(
            "Made-up voters have no voting codes. Rehearse on a draft without an issuer.", check="ELG-2"
        )


def cast_all(folder: Path, plan: VotingPlan, engine: Engine, progress: Progress) -> list[str]:
    """Cast every simulated voter's ballot as their device would; return a sample of the ballot references.

    Raises:
        StateError: The election uses voting codes, which simulated voters do not have (ELG-2).
    """
    verify_without_voting_codes(ElectionFolder(folder).election().manifest)
    done, references = 0, []
    for ballots, reference in _cast_chunks(folder, plan, engine):
        done += ballots
        references.append(reference)
        progress("ballots", done, plan.ballots)
    return references


def _cast_chunks(folder: Path, plan: VotingPlan, engine: Engine) -> Iterator[tuple[int, str]]:
    """Cast the planned ballots in chunks of voters; yield each chunk's ballot count and last ballot reference."""
    voters = list(plan.choices.items())
    chunks = [voters[start : start + _VOTERS_PER_TASK] for start in range(0, len(voters), _VOTERS_PER_TASK)]
    bits = ElectionFolder(folder).election().key.parameters.modulus_bits
    if engine.executor is None or plan.ballots * bits < _MIN_WORK_FOR_WORKERS:
        with BallotBox.open(folder) as box:
            yield from (_cast_ballots(box, chunk) for chunk in chunks)
        return
    futures = [engine.executor.submit(cast_chunk, str(folder), chunk) for chunk in chunks]
    try:
        yield from (future.result() for future in as_completed(futures))
    finally:
        for future in futures:
            future.cancel()


def cast_chunk(folder: str, voters: Sequence[VoterChoices]) -> tuple[int, str]:
    """Cast these voters' ballots in a worker process; return the ballot count and the last ballot reference."""
    return _cast_ballots(_worker_box(folder), voters)


@lru_cache(maxsize=1)
def _worker_box(folder: str) -> BallotBox:
    """Open an election's ballot box once per worker process."""
    return BallotBox.open(folder)


def _cast_ballots(box: BallotBox, voters: Sequence[VoterChoices]) -> tuple[int, str]:
    """Encrypt and cast these voters' ballots and check each receipt; return their number and the last reference."""
    election, ballots, reference = box.public, 0, ""
    powers = base_table(election.key)
    for voter, chosen in voters:
        given = [proxy for proxy in box.proxies(voter) if proxy.giver == voter]
        for contest, choice in chosen.items():
            holder = next((proxy.holder for proxy in given if proxy.covers(contest)), None)
            slot = box.slot(voter=voter, contest=contest, holder=holder)
            ballot = encrypt_ballot(
                election, slot, Choice.from_text(choice, election.plan(contest).contest), powers=powers
            )
            receipt = box.cast(voter=voter, ballot=ballot.to_bytes(), holder=holder)
            ballot.check_receipt(receipt)
            ballots, reference = ballots + 1, str(receipt.reference)
    return ballots, reference


Shuffle = Callable[[list[str]], None]


def plan_2024(draft: Draft, voters: int | None, shuffle: Shuffle) -> VotingPlan:
    """Plan votes that add up to the results of the hospital doctors' election of June 2024.

    Args:
        draft: From `replay_2024`.
        voters: The number of voters, or None for the 2024 figure.
        shuffle: Randomises who votes when and for what, without changing the totals.

    Raises:
        ParameterError: There are too few voters, or more than in 2024.
    """
    turnout = turnout_2024(VOTERS if voters is None else voters)
    remaining = {contest.id: _shuffled_choices(contest, turnout, shuffle) for contest in draft.contests}
    ids = [str(FIRST_VOTER + number) for number in range(sum(group.electors for group in turnout.groups))]
    shuffle(ids)
    choices: dict[str, dict[str, str]] = {}
    absent: dict[str, tuple[str, ...]] = {}
    for group in turnout.groups:
        for number in range(group.electors):
            if number < group.voters:
                choices[ids.pop()] = {contest: remaining[contest].pop() for contest in group.contests}
            else:
                absent[ids.pop()] = group.contests
    arrivals = list(choices)
    shuffle(arrivals)
    return VotingPlan({voter: choices[voter] for voter in arrivals}, absent)


def _shuffled_choices(contest: AnyContest, turnout: Turnout, shuffle: Shuffle) -> list[str]:
    """Return one choice (an option id or "blank") per ballot cast in a contest, in random order."""
    options = ("blank", *contest.questions[0].ids)
    counts = zip(options, turnout.counts[contest.id], strict=True)
    stack = [option for option, count in counts for _ in range(count)]
    shuffle(stack)
    return stack
