# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies an election as a new draft. Key, voter IDs, proxies, lots and voting codes are never copied."""

from __future__ import annotations

from dataclasses import replace

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.regime import SECOND_ROUND_SUFFIX, council_contests
from evote.frontend.files import write_durably
from evote.manifest import Draft
from evote.office.setup.first_round_winners import FIRST_ROUND_FILE
from evote.office.setup.list_details import carry_list_details
from evote.office.setup.open_questions import carry_questions
from evote.office.setup.works_council import WorksCouncil
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import is_file
from evote.storage.tables.postal_columns import POSTAL_NAMES
from evote.web._hosting.result_publishing import is_published
from voting_site.desk import birth_dates
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import TRUSTEES, DeskElection, create
from voting_site.desk.election_templates import advised_notes, new_origin
from voting_site.desk.roll import changed_rights, voter_import, voter_upload


def copied_draft(source: DeskElection, old: Draft, name: str, organiser: str) -> Draft:
    """Return an election's draft under a new name and origin. A second round stays one."""
    has_own_title = old.title not in (old.event, source.notes.organiser)
    return old.with_issuer(None).replace(
        event=name,
        title=old.title if has_own_title else organiser or name,
        origin=new_origin(name) + SECOND_ROUND_SUFFIX * source.is_second_round,
        contests=[_copied_contest(contest, {old.event: name}) for contest in old.contests],
    )


def _copied_contest(contest: AnyContest, renamed: dict[str, str]) -> AnyContest:
    """Drop the drawn order, and rename whatever bore the election's name."""
    for question in contest.questions:
        title = renamed.get(question.title, question.title)
        contest = contest.with_question(question.replace(drawing=(), title=title))
    return contest.replace(
        title=renamed.get(contest.title, contest.title), body=renamed.get(contest.body, contest.body)
    )


def create_copy(
    source: DeskElection, draft: Draft, *, same_ballots: bool, same_electors: bool, **notes: str
) -> DeskElection:
    """Create the copy's folder. Whatever has changed or was purged is left as a step to do."""
    old = source.notes
    kept = source.carried_notes | notes
    kept |= advised_notes(draft)  # the source may be a test, or older than these choices
    lacks_addresses = old.key_holder == TRUSTEES and not old.trustee_emails
    # Steps are marked as done only once they are copied, so an interrupted copy asks for the rest.
    to_do = ["ballots", "electors", *["bureau"] * lacks_addresses, "review"]
    copy = create(draft, copied_from=source.election.event, to_do=to_do, **kept)
    has_attachments = _copy_files(source, copy)
    birth_dates.keep(copy, birth_dates.kept(source))
    carry_list_details(source.folder, copy.folder)
    carry_questions(source.folder, copy.folder, "candidates")
    if council_contests(draft):
        _copy_council_details(source, copy, same_electors=same_electors)
    copy.mark_step("ballots", done=same_ballots and has_attachments)
    voter_upload.copy_rules(source, copy)
    if same_electors:
        _copy_roll(source, copy)
    return copy


def _copy_council_details(source: DeskElection, copy: DeskElection, *, same_electors: bool) -> None:
    details = WorksCouncil(source.folder).details()
    if is_published(source.folder):  # the copy is then for another term
        for name in ("previous-siret", "previous-date", "partial"):
            details.employer.pop(name, None)
    WorksCouncil(copy.folder).save(details if same_electors else replace(details, colleges={}))


def _copy_files(source: DeskElection, copy: DeskElection) -> bool:
    """Copy the attachments and a second round's list of winners; return whether no attachment is missing."""
    folder = ElectionFolder(source.folder).professions
    attachments = [folder / attachment.file for attachment in copy.election.attachments]
    for file in filter(is_file, [source.folder / FIRST_ROUND_FILE, *attachments]):
        write_durably(copy.folder / file.relative_to(source.folder), file.read_bytes())
    return all(map(is_file, attachments))


def _copy_roll(source: DeskElection, copy: DeskElection) -> None:
    """Import the same electors, with the help desk's corrections: a wrong address must not get a voter ID again."""
    if (table := voter_import.imported_table(source)) is None:
        return
    corrected, are_doctors = backend().corrected_contacts(source), table.are_doctors
    for row in table.rows.values():
        changes = corrected.get(row["voter_id"], {})
        if (address := changes.pop("postal_address", None)) is not None:
            changes |= dict.fromkeys(POSTAL_NAMES, "") | {"postal_street": address}
        if (number := changes.pop("professional_number", None)) is not None and are_doctors:
            changes["ordre_number"] = number.zfill(4) if number else ""  # it is stored without leading zeros
        row.update(changes)
    changed_rights.carry_over(source, copy)
    voter_import.import_table(copy, table)
