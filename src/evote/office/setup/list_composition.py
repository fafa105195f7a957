# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings about the length of a civil service election's lists, and about the women and men on the doctors' lists.

They never refuse a list: only the organiser can rule on whether it is admissible.

Spec: MAN-25
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from fractions import Fraction
from math import ceil, floor

from evote._core.manifest.ballot_options import Option
from evote._core.manifest.candidate_checks import is_stand_in
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.hospital_election_drafts import known_body
from evote._core.manifest.model import Election
from evote.office.documents.question_text import contest_name
from evote.office.setup.body_rules import seat_rules
from evote.office.setup.list_details import ListDetails
from evote.office.setup.roll_details import read_sexes
from evote.phrases import Joined, Phrase
from evote.storage.file_location_type import Location


def _real_lists(contest: AnyContest) -> list[Option]:
    return [option for option in contest.questions[0].options if not is_stand_in(option, second_round=False)]


def list_length_warnings(election: Election) -> Iterator[Phrase]:
    """Yield a sentence for each contest that has lists of another length than its seats and substitutes call for."""
    for contest, rules in seat_rules(election):
        sizes = [(option.name, len(option.candidates)) for option in _real_lists(contest)]
        if others := [f"{name} ({size})" for name, size in sizes if size != rules.names]:
            yield Phrase(
                "In “{title}”, the seats and substitutes call for {number} name on a list. Check the rules, or these "
                "lists: {lists}",
                "In “{title}”, the seats and substitutes call for {number} names on a list. Check the rules, or these "
                "lists: {lists}",
                rules.names,
                title=contest_name(election, contest.id),
                lists=", ".join(others),
            )


def list_parity_warnings(directory: Location, election: Election) -> Iterator[Phrase]:
    """Yield a sentence for each of the doctors' contests with lists whose share of women is not that of its roll.

    Articles R6156-8 and R6156-48 allow rounding either way, and demand no alternation. A last sentence counts the
    lists that could not be checked.
    """
    contests = [contest for contest in election.contests if known_body(contest.body)]
    if not contests:
        return
    details, roll, unchecked = ListDetails(directory), Counter(read_sexes(directory)), 0
    for contest in contests:
        women, men, unknown = (roll[contest.id, sex] for sex in ("F", "M", ""))
        wrong = []
        for option in _real_lists(contest):
            found, size = details.women_on(option), len(option.candidates)
            if found is None or women + men == 0:
                unchecked += 1
                continue
            # The electors whose sex is not given may all be men, or all be women.
            least, most = (Fraction(size * each, women + men + unknown) for each in (women, women + unknown))
            if not floor(least) <= found <= ceil(most):
                due = "–".join(map(str, sorted({floor(least), ceil(most)})))
                wrong.append(
                    Phrase("{list} has {found} instead of {due}", list=option.name, found=found, due=due)
                )
            elif not floor(most) <= found <= ceil(least):
                unchecked += 1
        if wrong:
            yield Phrase(
                "In “{title}”, the number of women on a list does not follow their share of the roll: {lists}",
                title=contest_name(election, contest.id),
                lists=Joined("; ", wrong),
            )
    if unchecked:
        yield Phrase(
            "The share of women on {number} list could not be checked. That needs a column “Sex” in both the table of "
            "candidates and the roll",
            "The share of women on {number} lists could not be checked. That needs a column “Sex” in both the table of "
            "candidates and the roll",
            unchecked,
        )


def import_warnings(directory: Location, election: Election) -> Iterator[Phrase]:
    """Yield the warnings that can follow an import of candidates, for which the roll may still be to come."""
    yield from list_length_warnings(election)
    if read_sexes(directory):
        yield from list_parity_warnings(directory, election)
