# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation of a draft or manifest; each error names the rule that is broken.

Spec: MAN
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import suppress
from itertools import pairwise
from math import lcm
from typing import Final, LiteralString

from evote._core.crypto.signed_notes import NoteKey
from evote._core.encoding.allowed_characters import without_joiners
from evote._core.manifest.contests import AnyContest, QuestionContest, refuse_contest
from evote._core.manifest.counting_plan import Unit
from evote._core.manifest.list_rule_validation import verify_list_rules
from evote._core.manifest.lot_drawing_model import verify_drawing
from evote._core.manifest.model import Election, all_titles
from evote._core.manifest.question_validation import verify_questions, verify_size, verify_unweighted
from evote._core.manifest.questions import Question
from evote._core.manifest.reserved_seats import verify_reserved_seats
from evote._core.manifest.result_rules import AGE_RULES
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.substitute_contest_pairing import (
    verify_list_substitutes,
    verify_pairs,
    verify_passing_on,
)
from evote._core.manifest.timetable import MAX_GRACE, PaperVoting, Timetable
from evote._core.manifest.trustee_threshold_policy import refuse, verify_policy
from evote._core.manifest.voter_anonymity_check import verify_anonymity_sets
from evote.errors import EncodingError, ParameterError
from evote.phrases import Phrase

_ADDRESS: Final = re.compile(
    r"https?://(?:[A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\])(?::([1-9][0-9]{0,4}))?(?:/[!-~]*)?", re.ASCII
)

_RESERVED_UNIT_IDS: Final = frozenset({"drill-contribution", "drill-shares", "checked", "destroyed"})
"""File names that trustees post alongside their shares for each unit (EXC-1)."""


def _refuse_unit(check: str, unit: Unit, sentence: LiteralString, /, **values: object) -> ParameterError:
    """Return the error for a counting unit that breaks the specification's rule `check`.

    The message's `{unit}` and `{contest}` are filled in.
    """
    return refuse(check, unit.id, sentence, unit=unit.id, contest=unit.contest, **values)


def _verify_unique(kind: LiteralString, subject: str, values: Iterable[object]) -> None:
    """Raise `ParameterError` for the first duplicate among `values`; `kind` names them in the message (MAN-1)."""
    seen: set[object] = set()
    for value in values:
        if value in seen:
            raise refuse(
                "MAN-1",
                subject,
                "{place}: the {kind} {value!r} appears twice; it must be unique.",
                place=subject,
                kind=Phrase(kind),
                value=value,
            )
        seen.add(value)


def verify_election(election: Election) -> None:
    """Validate an election's definition against the rules that apply both before and after it is sealed.

    Raises:
        ParameterError: `check` is the rule, MAN-1 to MAN-11, MAN-13 to MAN-15, MAN-17 or QST; `subject` the
            contest, question, unit or group.
        VerificationError: The drawing of the lists' order was not made as it says (LOT).

    Spec: MAN-1 to MAN-11, MAN-13 to MAN-15
    """
    if election.sizes.toy and election.mode != "TEST":
        raise refuse("MAN-11", election.parameters, "A toy parameter set is refused outside TEST mode.")
    _verify_ids(election)
    _verify_joiners(election)
    _verify_timetable(election)
    verify_list_rules(election)
    for contest in election.contests:
        for name, question in contest.by_name.items():
            _verify_tie_rule(name, question)
            _verify_lists(election, name, question)
        _verify_units(election, contest)
        if isinstance(contest, QuestionContest):
            verify_questions(election, contest)
        check_capacity(election, contest, 1)
    verify_pairs(election.contests)
    verify_list_substitutes(election.contests)
    known = {contest.id for contest in election.contests}
    for unit in election.counting.units:
        if unit.id in _RESERVED_UNIT_IDS or unit.id.startswith("sign-"):
            raise _refuse_unit(
                "MAN-4", unit, "{unit}: this name is reserved for trustees' files; rename the unit."
            )
        if unit.contest not in known:
            raise _refuse_unit(
                "MAN-4",
                unit,
                "The counting unit {unit} names the unknown contest {contest!r}; add that contest, or take "
                "the unit out of 'counting'.",
            )
    verify_policy(election.policy)
    _verify_witnesses(election)
    _verify_issuer(election)


def verify_manifest(manifest: Manifest) -> None:
    """Validate a sealed election manifest: the rules that apply to a draft, and those on the voter roll.

    Raises:
        ParameterError: MAN-1 to MAN-15; of a manifest of version 2 also WGT-1, WGT-7 and WGT-8.
        VerificationError: The drawing of the lists' order was not made as it says (LOT).

    Spec: MAN-1 to MAN-15
    """
    verify_election(manifest)
    if [entry.unit for entry in manifest.roll] != [unit.id for unit in manifest.counting.units]:
        raise refuse("MAN-12", "roll", "The roll must name each counting unit once, in the plan's order.")
    for entry in manifest.roll:
        if not entry.adds_up:
            raise refuse(
                "MAN-12",
                entry.unit,
                "Unit {unit}: the roll's voters and weights do not add up; every weight must be at least 1.",
                unit=entry.unit,
            )
    verify_passing_on(manifest.contests)
    verify_drawn(manifest)
    verify_paper_voting(manifest)
    for contest in manifest.contests:
        weight = manifest.weight_of(contest.id)
        if weight >= 1 << 53:
            raise refuse_contest(
                "MAN-12", contest.id, "{contest}: the roll's total weight must be below 2^53."
            )
        for name, question in contest.by_name.items():
            _verify_fractions(name, question, weight)
        if isinstance(contest, QuestionContest):
            verify_unweighted(contest, manifest.voters_of(contest.id), weight)
        check_capacity(manifest, contest, weight)
    if manifest.version > 1:
        verify_anonymity_sets(manifest)


def verify_paper_voting(election: Election) -> None:
    """Raise `ParameterError` if an election cannot have the paper votes that it names; a draft has no weights yet.

    Spec: PAP-1
    """
    if (paper := election.paper) is None:
        return
    if paper.channels[1:] and paper.channels != ("station", "post"):
        raise refuse("PAP-1", "paper", "The paper channels are 'station', 'post', or both in this order.")
    verify_paper_hours(election.timetable, paper)
    if not election.permits("paper"):
        raise refuse("PAP-1", "paper", "A ranking or a majority judgment cannot be counted on paper.")
    for contest in election.contests:
        if isinstance(election, Manifest) and election.is_weighted(contest.id):
            raise refuse_contest("PAP-1", contest.id, "{contest}: weighted votes cannot be cast on paper.")
        if contest.has_candidates and not election.accepts_small(contest):
            raise refuse_contest(
                "PAP-1",
                contest.id,
                "{contest}: with paper votes every ballot is counted; choose to publish the result however few "
                "people vote.",
            )


def verify_paper_hours(hours: Timetable, paper: PaperVoting) -> None:
    """Raise `ParameterError` unless paper voting follows the electronic vote, whose attendance it needs (PAP-1)."""
    if paper.opens < hours.grace_ends:
        raise refuse(
            "PAP-1",
            "paper",
            "The paper vote must come after the electronic vote and its grace period; choose later hours.",
        )
    if paper.ends < paper.opens:
        raise refuse("PAP-1", "paper", "The paper vote cannot close before it opens.")
    if "station" not in paper.channels and paper.opens != paper.ends:
        raise refuse("PAP-1", "paper", "Without a polling station, 'opens' must equal 'ends'.")


def verify_drawn(election: Election) -> None:
    """Check that lots were drawn for the candidate lists' order wherever a real election has two or more lists.

    Raises:
        ParameterError: Names the first contest without a drawing (MAN-14).

    Spec: MAN-14
    """
    for name in undrawn(election):
        raise refuse_contest(
            "MAN-14",
            name,
            "{contest}: the order of the lists has not been drawn by lot; draw it with Office.draw_by_hand in Python, "
            "or: evote draw --help",
        )


def undrawn(election: Election) -> dict[str, Question]:
    """Return the questions, by name, for whose order of candidate lists lots must still be drawn; none in mode TEST.

    Spec: MAN-14
    """
    questions = () if election.mode == "TEST" else election.questions.items()
    return {name: question for name, question in questions if question.needs_drawing and not question.drawing}


def check_capacity(election: Election, contest: AnyContest, weight: int) -> None:
    """Check that all of a contest's vote counters fit into one Paillier ciphertext.

    For L lists and counters of b bits, that is b (L + 1) <= |n|/2 - 2, where |n| is the modulus's bit length.

    Args:
        election: Gives the parameter set.
        contest: The contest.
        weight: Total weight of its roll.

    Raises:
        ParameterError: The counters do not fit (MAN-6), or a ballot of questions is too large (QST-4, QST-6).

    Spec: PAR-4, MAN-6
    """
    if isinstance(contest, QuestionContest):
        verify_size(election, contest, weight)
        return
    needed = max(1, weight.bit_length()) * contest.options
    if needed > election.sizes.capacity_bits:
        raise refuse_contest(
            "MAN-6",
            contest.id,
            "{contest}: {options} options for a roll of weight {weight} need {needed} bits but {parameters} "
            "has {bits}; use a larger parameter set or split the contest.",
            options=contest.options,
            weight=weight,
            needed=needed,
            parameters=election.parameters,
            bits=election.sizes.capacity_bits,
        )


def _verify_ids(election: Election) -> None:
    """Check that contests, units, groups, trustees, languages, options and sections have unique ids (MAN-1)."""
    _verify_unique("contest", "contests", (contest.id for contest in election.contests))
    _verify_unique("unit", "counting plan", (unit.id for unit in election.counting.units))
    _verify_unique("group", "policy", (group.id for group in election.policy.groups))
    _verify_unique("trustee", "policy", (member.id for _, member in election.policy.members))
    _verify_unique("language", "languages", election.languages)
    files: dict[str, bytes] = {}
    for contest in election.contests:
        for name, question in contest.by_name.items():
            _verify_options(name, question, files)
        _verify_unique("section", contest.id, (section.id for section in contest.sections))


def _verify_joiners(election: Election) -> None:
    """Check that no two titles or names differ only by joiners, which a voter may not see (MAN-26)."""
    spellings: dict[str, str] = {}
    for title in all_titles(election):
        plain = without_joiners(title)
        if spellings.setdefault(plain, title) != title:
            raise refuse(
                "MAN-26",
                plain,
                "“{name}” is written in two ways that differ only by an invisible joiner. Use one spelling, or add "
                "something that tells the two apart.",
                name=plain,
            )


def _verify_options(name: str, question: Question, files: dict[str, bytes]) -> None:
    """Check a question's option ids and age ranks, and that each attached file has one digest in `files`."""
    _verify_unique("list", name, question.ids)
    if "blank" in question.ids:
        raise refuse_contest("MAN-1", name, "{contest}: 'blank' is the blank vote; give the list another id.")
    verify_reserved_seats(name, question)
    ranks = (candidate.age_rank for option in question.options for candidate in option.candidates)
    _verify_unique("age rank", name, filter(None, ranks))
    professions = [profession for option in question.options for profession in option.professions]
    for profession in filter(None, [*professions, question.attachment]):
        if files.setdefault(profession.file, profession.digest) != profession.digest:
            raise refuse("MAN-1", name, "The file {file!r} has two digests.", file=profession.file)


def _verify_timetable(election: Election) -> None:
    """Check that voting's opening, closing, end of grace period and publication times are in order (MAN-2, MAN-3)."""
    hours = election.timetable
    if not hours.opens < hours.closes <= hours.grace_ends:
        raise refuse("MAN-2", "timetable", "Opening, closing and end of grace must be in that order.")
    if hours.grace_ends - hours.closes > MAX_GRACE:
        raise refuse("MAN-2", "timetable", "The grace period cannot exceed 30 minutes.")
    times = election.publication.times
    if any(not hours.opens < time < hours.closes for time in times):
        raise refuse("MAN-3", "publication", "Every publication time must lie between opening and closing.")
    if any(earlier >= later for earlier, later in pairwise(times)):
        raise refuse("MAN-3", "publication", "Publication times must be in order, without repeats.")


def _verify_tie_rule(name: str, question: Question) -> None:
    """Check that a question's tie rules are distinct, and that the last one always decides (MAN-10)."""
    _verify_unique("tie rule", name, question.tie_rule)
    *before, last = question.tie_rule or ("lot",)
    if last not in ("lot", "run-off", *AGE_RULES) or "lot" in before:
        raise refuse_contest(
            "MAN-10",
            name,
            "{contest}: the last tie rule must be decisive: 'lot', which can only come last, or a rule by age.",
        )


def _verify_lists(election: Election, name: str, question: Question) -> None:
    """Check how joint lists split their votes among unions, and the drawing of lots for list order (MAN-14, MAN-15)."""
    for option in question.options:
        if len(option.unions) == 1 or len({union.name for union in option.unions}) < len(option.unions):
            raise refuse_contest(
                "MAN-15",
                name,
                "{contest}, list {list}: a common list must name two or more distinct unions; other lists, none.",
                list=option.id,
            )
    _verify_fractions(name, question, 1)
    for drawing in question.drawing:
        if question.ids != drawing.order:
            raise refuse_contest(
                "MAN-14",
                name,
                "{contest}: its lists do not match the order drawn: {order}. Restore that order, or remove "
                'the drawing ("drawing": []) and draw again.',
                order=", ".join(drawing.order),
            )
        verify_drawing(drawing, question.order_drawing(election.origin, name))


def _verify_fractions(name: str, question: Question, weight: int) -> None:
    """Check that splitting joint lists' votes among trade unions gives fractions with terms below 2^53 (MAN-15)."""
    totals = [sum(union.parts for union in option.unions) for option in question.options if option.unions]
    if lcm(*totals) * weight >= 1 << 53:
        raise refuse_contest(
            "MAN-15",
            name,
            "{contest}: the keys of its common lists have too many different parts; use smaller numbers.",
        )


def _verify_units(election: Election, contest: AnyContest) -> None:
    """Check that each section of voters is in exactly one counting unit, and that units to merge into exist.

    The rules are MAN-4 and MAN-5.
    """
    units = election.units_of(contest.id)
    sections = {section.id for section in contest.sections}
    counted: set[str] = set()
    for unit in units:
        for section in unit.sections:
            if section not in sections:
                raise _refuse_unit(
                    "MAN-4", unit, "Unit {unit} names the unknown section {section!r}.", section=section
                )
            if section in counted:
                raise _refuse_unit(
                    "MAN-4", unit, "Section {section!r} of {contest} is counted twice.", section=section
                )
            counted.add(section)
        others = {other.id for other in units} - {unit.id}
        if unit.merge_into and unit.merge_into not in others:
            raise _refuse_unit("MAN-5", unit, "Unit {unit} must merge into another unit of {contest}.")
        if not unit.merge_into and len(units) > 1 and sum(not other.merge_into for other in units) > 1:
            raise _refuse_unit("MAN-5", unit, "Only one unit of {contest} may have no merge target.")
    if left := sorted(sections - counted):
        raise refuse_contest(
            "MAN-4", contest.id, "{contest}: no unit counts the section {section!r}.", section=left[0]
        )


def issuer_key(text: str) -> NoteKey:
    """Parse the key of an issuer of voting codes; raise `ParameterError` if it is none (ELG-4)."""
    with suppress(EncodingError):
        key = NoteKey.from_text(text)
        if key.name[1:].endswith("/issuer"):
            return key
    raise refuse("ELG-4", "issuer", "This is not the key of an issuer of voting codes.")


def _verify_issuer(election: Election) -> None:
    """Check that an election names an issuer exactly if it uses voting codes (ELG-4)."""
    if (election.eligibility == "letters") != (election.issuer is not None):
        raise refuse(
            "ELG-4", "issuer", "'issuer' must be given if 'eligibility' is 'letters', and only then."
        )
    if election.issuer is not None:
        issuer_key(election.issuer)


def _verify_witnesses(election: Election) -> None:
    """Check the keys and URLs of the log's witnesses, and that a majority of them must cosign (MAN-13)."""
    try:
        keys = election.witness_keys
    except EncodingError:
        raise refuse(
            "MAN-13", "witnesses", "A witness's key must be the text that 'evote witness new' prints."
        ) from None
    names = {key.name for key in keys}
    if len(names) < len(keys) or len({key.public for key in keys}) < len(keys) or election.origin in names:
        raise refuse("MAN-13", "witnesses", "Each witness needs its own key and name, not the origin.")
    for witness in election.witnesses:
        if witness.url and not _is_web_address(witness.url):
            raise refuse("MAN-13", witness.url, "{url!r} is not an http or https address.", url=witness.url)
    needed = len(keys) // 2 + 1 if keys else 0
    if not needed <= election.witness_quorum <= len(keys):
        raise refuse(
            "MAN-13",
            "witness_quorum",
            "The quorum of {witnesses} witnesses must be from {needed} to {witnesses}: more than half, so "
            "that two quorums share one.",
            witnesses=len(keys),
            needed=needed,
        )


def _is_web_address(url: str) -> bool:
    """Tell whether a text is a plain http(s) address, to which a path can be added."""
    found = _ADDRESS.fullmatch(url)
    return found is not None and int(found[1] or 80) < 1 << 16 and not set("?#@\\") & set(url)
