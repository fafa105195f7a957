# SPDX-License-Identifier: GPL-3.0-or-later
"""A bureau played by the program, with its share files and codes in `shares/`, and random choices for its voters."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path
from secrets import SystemRandom
from typing import Final, Protocol, TypeVar

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.draft import Draft
from evote._core.manifest.questions import Question
from evote._core.record.keys import KeyRecord
from evote.errors import StateError
from evote.languages import translate
from evote.office.ceremony.dealer_key_generation import RandomCodes
from evote.office.count.pipeline import Outcome
from evote.office.organiser_api import Office
from evote.office.trustee.api import Trustee
from evote.office.trustee.preparation import prepare_duty
from evote.office.trustee.task_building import make_task
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import MINUTES, paper_number
from evote.storage.election.unsealed_key_record_reader import read_keys
from evote.storage.files import write_durably
from evote.testing.demo.synthetic_voters import FIRST_VOTER, VotingPlan
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress

QUORUM: Final = ("garnier", "moreau", "roux")  # the templates' secretary and two delegates
_Result = TypeVar("_Result")


def hold_ceremony(folder: Path) -> None:
    """Generate and share out an election's key among simulated trustees, then run the test decryption."""
    deal(folder)
    drill(folder)


def deal(folder: Path, codes: Mapping[str, str] | None = None) -> dict[str, Path]:
    """Generate and split an election's key; write the key share files and their activation codes to `shares/`.

    The codes are random, unless they are given. Both they and the returned share files go by trustee id.
    """
    office = Office.open(folder)
    codes = codes or RandomCodes(office.draft)
    files = office.deal_keys(codes, folder / "shares")
    lines = "".join(f"{trustee}\t{code}\n" for trustee, code in codes.items())
    write_durably(codes_file(folder), lines.encode(), mode=0o600)
    return files


def codes_file(folder: Path) -> Path:
    """Return where the simulated trustees' codes are kept."""
    return folder / "shares" / "codes.tsv"


def drill(folder: Path, progress: Progress = no_progress) -> None:
    """Run the test decryption with all the simulated trustees of a demonstration."""
    keys = read_keys(folder)  # verified by the dealer, and again by `Office.drill`
    trustees = (_open_share(folder, keys, trustee, code) for trustee, code in read_codes(folder).items())
    Office.open(folder).drill(trustees, progress=progress)


def read_codes(folder: Path) -> dict[str, str]:
    """Read the codes that unlock the simulated trustees' key shares, by trustee id."""
    return dict(line.split("\t") for line in codes_file(folder).read_text().splitlines())


def _open_share(folder: Path, keys: KeyRecord, trustee: str, code: str) -> Trustee:
    return Trustee.open(folder, folder / "shares" / f"{trustee}.share", code, keys=keys)


def _present(keys: KeyRecord, codes: Mapping[str, str]) -> list[str]:
    """Return who signs and decrypts: `QUORUM` if they form a quorum in this election, and otherwise everybody."""
    return list(QUORUM if set(QUORUM) <= set(codes) and not keys.still_needed(QUORUM) else codes)


def sign_proposal(
    office: Office[Path], name: str, progress: Progress = no_progress, *, letters: Path | None = None
) -> None:
    """Have a quorum check and sign a proposed act, as a committee does at one machine.

    They sign a paper count as if they had compared it with the sheets. `letters` holds the issuer's files, against
    which they check any voting codes before they sign the opening.
    """
    folder = office.folder
    codes, keys = read_codes(folder), read_keys(folder)
    task = prepare_duty(folder, name, None, workers=office.workers, progress=progress)
    if paper_number(name):
        task = task.with_paper_sheets()
    if letters and "voting-codes" in task.needs:
        task = task.with_issuer_files(letters)
    for trustee in _present(keys, codes):
        _open_share(folder, keys, trustee, codes[trustee]).perform(task)


def run_signed(
    office: Office[Path],
    step: Callable[[], _Result],
    progress: Progress = no_progress,
    *,
    letters: Path | None = None,
) -> _Result:
    """Take a step such as `office.seal`. If it proposes an act, have a quorum sign that, and take the step again."""
    try:
        return step()
    except StateError as error:
        if error.check != "ACT-8":
            raise
        name = error.subject
    sign_proposal(office, name, progress, letters=letters)
    return step()


def adopt_minutes(office: Office[Path], progress: Progress = no_progress) -> Outcome:
    """Have a quorum sign the minutes that `hold_tally` has proposed, and end the log."""
    sign_proposal(office, MINUTES, progress)
    return office.count(progress=progress)


def hold_tally(folder: Path, progress: Progress = no_progress, workers: int | None = None) -> Outcome:
    """Decrypt and count a closed demonstration election whose key was made by `hold_ceremony`.

    If a tie needs lots, the program draws them. If the committee signed the seal, the minutes are left for it to sign.
    """
    office = Office.open(folder, workers=workers)
    closing = office.start_count(progress=progress)
    codes, keys, task = read_codes(folder), closing.election.keys, make_task(folder, closing)
    language = office.election.manifest.languages[0]
    if "voting-codes" in task.needs:
        reason = Phrase("This is a rehearsal, to which nobody brought the issuer's files.")
        task = task.with_decision(translate(language, reason), "voting-codes")
    for trustee in _present(keys, codes):
        _open_share(folder, keys, trustee, codes[trustee]).perform(task)
    remark = translate(language, Phrase("Drawn by the program, in a rehearsal."))
    while True:  # a tie among substitutes shows only once their full members are elected
        try:
            return office.count()
        except StateError as error:
            if error.check != "SEA-6":
                raise
        for tie in office.open_ties():
            tie.draw_by_hand(
                SystemRandom().sample(tie.subject.items, len(tie.subject.items)), ["evote"], remark
            )


class RandomSource(Protocol):
    """The methods of `random.Random` used to invent votes. The caller supplies it; never use it for secrets."""

    def randrange(self, stop: int, /) -> int:
        """Return a random integer from 0 to `stop` - 1."""

    def choices(self, among: list[str], weights: list[float], /) -> list[str]:
        """Return a list of one element, drawn with these weights."""


def plan_voters(draft: Draft, voters: int, random: RandomSource) -> VotingPlan:
    """Plan random votes for a demonstration of the hospital doctors' election.

    Each voter votes in one of the `cspm` contests; some also vote in `csn`, or in `csn` and `cd`.
    """
    colleges = [contest.id for contest in draft.contests if contest.id.startswith("cspm")]
    choices: dict[str, dict[str, str]] = {}
    for number in range(voters):
        contests = [colleges[number % len(colleges)], *("csn", "cd")[: random.randrange(3)]]
        choices[str(FIRST_VOTER + number)] = {
            contest: _random_list(draft, contest, random) for contest in contests
        }
    return VotingPlan(choices)


def _random_list(draft: Draft, contest_id: str, random: RandomSource) -> str:
    """Return the id of a random candidate list of a contest, or "blank"; earlier lists are more likely."""
    ids = [option.id for option in draft.question(contest_id)[1].options]
    weights = [1.0 / rank for rank in range(1, len(ids) + 1)]
    return str(random.choices([*ids, "blank"], [*weights, 0.3])[0])


def plan_answers(draft: Draft, voters: int, random: RandomSource) -> VotingPlan:
    """Plan random answers of `voters` voters in every contest with candidates; one elector in five abstains."""
    ids = [str(FIRST_VOTER + number) for number in range(voters + voters // 4)]
    contested = [contest for contest in draft.contests if contest.has_candidates]
    choices = {
        voter: {contest.id: random_ballot(contest, random) for contest in contested} for voter in ids[:voters]
    }
    return VotingPlan(choices, dict.fromkeys(ids[voters:], tuple(contest.id for contest in draft.contests)))


def random_ballot(contest: AnyContest, random: RandomSource) -> str:
    """Return random answers to all of a contest's questions, as `Choice.from_text` reads them."""
    answers = " ".join(_random_answer(question, random) for question in contest.questions)
    return answers.partition("=")[2] if len(contest.questions) == 1 else answers


def _random_preference(question: Question, random: RandomSource) -> str:
    """Return a random ranking or judgment, as text. Earlier options tend to do better."""
    size = len(question.ids)
    levels = len(question.scale) or 2 * size
    level = {
        option: (at + random.randrange(2 * size)) * levels // (3 * size - 1)
        for at, option in enumerate(question.ids)
    }
    if question.scale:
        return ",".join(f"{option}:#{grade + 1}" for option, grade in level.items())
    return ",".join(
        "=".join(option for option in level if level[option] == rank) for rank in sorted({*level.values()})
    )


def _random_answer(question: Question, random: RandomSource) -> str:
    """Return a simulated voter's random answer to one question, as text.

    Earlier options are more likely, and the second candidate of the chosen list is often struck out.
    """
    if question.preferential:
        return f"{question.id}={_random_preference(question, random) if random.randrange(20) else 'blank'}"
    number = max(question.least + random.randrange(question.most - question.least + 1) for _ in range(2))
    left, marked = list(question.options), []
    for _ in range(0 if question.blank and not random.randrange(20) else number):
        (chosen,) = random.choices(
            [option.id for option in left], [1 / (1 + rank * 1.5) for rank in range(len(left))]
        )
        marked.append(left.pop([option.id for option in left].index(chosen)))
    ranks = range(1, len(marked[0].candidates) + 1) if marked and question.strike else ()
    struck = ",".join(str(rank) for rank in ranks if not random.randrange(5 if rank == 2 else 30))
    return f"{question.id}={','.join(option.id for option in marked) or 'blank'}{struck and ':'}{struck}"
