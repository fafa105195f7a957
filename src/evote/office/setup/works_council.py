# SPDX-License-Identifier: GPL-3.0-or-later
"""The private details of a works council election, and what needs them: the balance of its lists, and its sheets.

Spec: MAN-19, DOC-10
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from fractions import Fraction
from typing import TYPE_CHECKING, ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.manifest.candidate_checks import is_stand_in
from evote._core.manifest.model import Election
from evote._core.manifest.regime import council_contests, council_question
from evote.errors import ParameterError
from evote.office.documents.question_text import contest_name
from evote.office.documents.works_council_details import (
    COLLEGE_FIELDS,
    EMPLOYER_FIELDS,
    CouncilDetails,
    DetailField,
    is_free_list,
)
from evote.office.setup.election_folder_creation import read_voters
from evote.office.setup.first_round_winners import follows_first_round
from evote.office.setup.list_balance import ListBalance, judge_list
from evote.office.setup.roll_details import read_sexes
from evote.phrases import Phrase
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.storage.files import is_file, read_document, write_durably

if TYPE_CHECKING:
    from evote.office.documents.building_blocks import Printout
    from evote.office.documents.record_reader import RecordContents

_FILE: Final = "works-council.json"


class _Entry(Part):
    subject: str
    name: str
    value: str


class _StoredDetails(Document):
    max_bytes: ClassVar[int] = 1 << 23

    type: Literal["evote/works-council"] = "evote/works-council"
    version: Literal[1] = 1
    employer: tuple[_Entry, ...]
    colleges: tuple[_Entry, ...]
    sexes: tuple[_Entry, ...]
    union_lists: tuple[str, ...]


def _entries(values: dict[tuple[str, str], str]) -> list[_Entry]:
    return [
        _Entry.make(subject=subject, name=name, value=value)
        for (subject, name), value in values.items()
        if value
    ]


def _parse(fields: dict[str, DetailField], name: str, value: str) -> str:
    if name not in fields:
        raise ParameterError(
            "There is no detail {name!r}; choose among {known}.",
            name=name,
            known=", ".join(fields),
            check="DOC-10",
        )
    return fields[name].parse(value)


class WorksCouncil:
    """One round of a works council election, given its folder. Its details are not sealed, and can change any time."""

    def __init__(self, directory: LocationLike) -> None:
        self._directory = as_location(directory)
        self._file = ElectionFolder(self._directory).private / _FILE

    def details(self) -> CouncilDetails:
        """Return the details, to be changed and passed to `save`."""
        if not is_file(self._file):
            return CouncilDetails()
        stored = read_document(self._file, _StoredDetails)
        return CouncilDetails(
            {entry.name: entry.value for entry in stored.employer},
            {
                (entry.subject, entry.name): _parse(COLLEGE_FIELDS, entry.name, entry.value)
                for entry in stored.colleges
            },
            {(entry.subject, entry.name): entry.value for entry in stored.sexes},
            set(stored.union_lists),
        )

    def save(self, details: CouncilDetails) -> None:
        """Replace the details, leaving out empty ones and the sex of whoever no longer stands.

        Raises:
            ParameterError: A name or a value is invalid (DOC-10).
        """
        if not set(details.sexes.values()) <= {"F", "M", ""}:
            raise ParameterError("Give a sex as F or M.", check="DOC-10")
        standing = {
            (contest.id, person.name)
            for contest in council_contests(read_draft(self._directory))
            for option in council_question(contest).options
            for person in option.candidates
        }
        stored = _StoredDetails.make(
            employer=_entries(
                {("", name): _parse(EMPLOYER_FIELDS, name, value) for name, value in details.employer.items()}
            ),
            colleges=_entries(
                {key: _parse(COLLEGE_FIELDS, key[1], value) for key, value in details.colleges.items()}
            ),
            sexes=_entries({key: sex for key, sex in details.sexes.items() if key in standing}),
            union_lists=sorted(details.union_lists),
        )
        self._verify_women(stored.colleges)
        write_durably(self._file, stored.to_bytes(), mode=0o600)

    def _verify_women(self, entries: tuple[_Entry, ...]) -> None:
        """Refuse a new number of women above the roll's, which would silence the check of the lists."""
        before = self.details().colleges
        typed = {
            entry.subject: int(entry.value)
            for entry in entries
            if entry.name == "women" and before.get((entry.subject, entry.name)) != entry.value
        }
        voters = read_voters(self._directory) if typed else ()
        registered = Counter(slot.contest for voter in voters for slot in voter.slots)
        for contest in council_contests(read_draft(self._directory)):
            if 0 < registered[contest.id] < typed.get(contest.college, 0):
                raise ParameterError(
                    "{college} cannot have more women than electors ({electors}).",
                    college=contest.college,
                    electors=registered[contest.id],
                    check="DOC-10",
                )

    def electors(self) -> dict[str, tuple[int, int]]:
        """Return the numbers of women and men on the roll by contest id, where nobody's sex is unknown."""
        counts, given, found = Counter(read_sexes(self._directory)), self.details().colleges, {}
        voters = read_voters(self._directory) if any(name == "women" for _, name in given) else ()
        registered = Counter(slot.contest for voter in voters for slot in voter.slots)
        for contest in council_contests(read_draft(self._directory)):
            women, men, unknown = (counts[contest.id, sex] for sex in ("F", "M", ""))
            if typed := given.get((contest.college, "women")):
                women, men, unknown = int(typed), registered[contest.id] - int(typed), 0
            if men >= 0 and women + men and not unknown:
                found[contest.id] = women, men
        return found

    def balance(
        self, draft: Election | None = None, details: CouncilDetails | None = None
    ) -> list[ListBalance]:
        """Check the women and men on every list (MAN-19), by default of the stored draft and with its details."""
        draft = draft or read_draft(self._directory)
        return list(self._balance(draft, details or self.details())) if council_contests(draft) else []

    def _balance(self, draft: Election, details: CouncilDetails) -> Iterator[ListBalance]:
        second = follows_first_round(self._directory, draft)
        shares = {contest: Fraction(women, women + men) for contest, (women, men) in self.electors().items()}
        for contest in council_contests(draft):
            question, agreed = council_question(contest), details.colleges.get((contest.college, "share"))
            share = (
                Fraction(COLLEGE_FIELDS["share"].parse(agreed)) / 100 if agreed else shares.get(contest.id)
            )
            for option in question.options:
                if is_stand_in(option, second_round=False):
                    continue
                sexes = "".join(
                    details.sexes.get((contest.id, person.name)) or "?" for person in option.candidates
                )
                answer, reason = judge_list(sexes, question.seats, share)
                of_union = (
                    option.name in details.union_lists or option.unions or option.affiliation != option.name
                )
                if second and is_free_list(option):
                    answer = "right"
                    reason = Phrase("it does not apply to a list without a union in the second round")
                elif second and answer == "wrong" and not of_union:
                    answer = "unknown"
                    reason = Phrase(
                        "if a union presents it, {reason}; if not, give it the affiliation 'Sans étiquette'",
                        reason=reason,
                    )
                yield ListBalance(contest_name(draft, contest.id), option.name, answer, reason)

    def sheets(self, *, pdf: bool = False) -> bytes:
        """Verify the record, and return the sheets for the Cerfa forms as HTML or PDF, stamped if it did not verify.

        Raises:
            StateError: The count is not finished (DOC-4), this is no works council (DOC-9), or typst is absent (DOC-3).
        """
        from evote.office.documents.render import read_verified, render_printout

        paper = sheets_printout(self._directory, read_verified(self._directory, 1))
        return render_printout(paper, "fr", pdf=pdf)


def sheets_printout(directory: Location, reading: RecordContents) -> Printout:
    """Return the sheets of an election's folder, given the contents of its record."""
    from evote.office.documents.works_council_sheets import (
        CouncilSheets,  # slow to load; unused before the count
    )

    council, second = WorksCouncil(directory), follows_first_round(directory, reading.election.manifest)
    return CouncilSheets(reading, council.details(), council.electors(), second).printout()


def carry_details(first: Location, second: Location) -> None:
    """Give a second round the details of the first, with what its own draft no longer shows."""
    if contests := council_contests(read_draft(first)):
        details = WorksCouncil(first).details()
        details.employer.setdefault("colleges", str(len({contest.college for contest in contests})))
        details.union_lists = {
            option.name for contest in contests for option in council_question(contest).options
        }
        counted = WorksCouncil(first).electors()
        for contest in contests:
            if contest.id not in counted:  # typed for an earlier, larger roll
                details.colleges.pop((contest.college, "women"), None)
        WorksCouncil(second).save(details)
