# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds an elector to a submitted election, or withdraws the addition, and submits the election again.

The roll keeps its salt. So once every addition is withdrawn, the former seal and its signed opening hold again.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import cached_property

from django.utils import translation
from django.utils.translation import gettext as _

from evote._core.manifest.model import Election
from evote._core.manifest.voter_anonymity_check import rare_weights
from evote._core.record.roll import RegisteredVoter
from evote.frontend.files import remove_file
from evote.notices import collect_notices
from evote.office import EligibilityRules
from evote.office.readers.roll.numbering import GivenNumbers, UnclearPerson
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.who_is_who import Reload
from evote.office.remote.exchange import verify_submission
from evote.office.setup.roll_details import read_applied_rules
from evote.storage.credentials.files import VoterKeys, voter_with_unusable_key
from evote.storage.files import hold_lock, is_file
from evote.web._hosting.contest_titles import titles_of
from voting_site.desk.election_folders import DeskElection, read_json, write_json
from voting_site.desk.hosted.election import HostedElection
from voting_site.desk.hosted.late_additions import FILE, LateAdditions, basis_of, pending_additions, seal_of
from voting_site.desk.hosted.late_doubles import verify_no_double
from voting_site.desk.prepare import issuer_files
from voting_site.desk.prepare.optimistic_locking import digest_of
from voting_site.desk.roll import issued_numbers, voter_import, voter_numbers
from voting_site.desk.roll.vote_weight_privacy_check import weights_of
from voting_site.desk.roll.voter_row_checks import check_rows
from voting_site.desk.roll.voter_table import Row, VoterTable, full_name
from voting_site.form_validation import FormError


class RollChange:
    """One change to the additions. Raises `FormError` if nobody can be added now. Change only within `locked`.

    Args:
        who: The answer to `unclear`.
        is_other_person: The answer to `verify_no_double`.

    Attributes:
        unclear: The question, once an addition has turned out to resemble somebody who has left the roll.
    """

    def __init__(self, desk_election: DeskElection, who: str = "", *, is_other_person: bool = False) -> None:
        progress, pending = desk_election.exchange.status(), pending_additions(desk_election)
        if desk_election.was_opened:
            raise FormError(_("The vote has opened, so the roll can no longer change."))
        if not progress.frozen and (pending is None or pending.is_applied):
            raise FormError(_("The election is in preparation. Change its roll on the page of electors."))
        has_table = is_file(desk_election.desk_path(voter_import.IMPORTED_FILE))
        if not (has_table and desk_election.notes.key_holder and HostedElection(desk_election).is_managed):
            raise _imported_elsewhere()
        # Its published reason would be replaced, and the trustees would be told of the addition alone.
        has_other_change = (
            not progress.has_key
            or progress.meeting
            or (progress.stage not in ("opening", "scheduled") and not pending)
        )
        if desk_election.is_sealed and has_other_change:
            raise FormError(_("Another change is waiting to be sealed. Add the elector afterwards."))
        self.desk_election, self._pending = desk_election, pending
        self._who, self._is_other_person = who, is_other_person
        self.unclear: UnclearPerson | None = None

    @cached_property
    def table(self) -> VoterTable:
        """The electors' table, which is read only if it is needed."""
        if (table := voter_import.imported_table(self.desk_election)) is None:
            raise _imported_elsewhere()
        return table

    @cached_property
    def additions(self) -> LateAdditions:
        """The additions that no seal covers yet."""
        if self._pending:
            return self._pending
        desk_election = self.desk_election
        rules = read_applied_rules(desk_election.folder)
        basis, published = basis_of(desk_election, self.table.rows), rules.to_csv().decode() if rules else ""
        return LateAdditions(seal_of(desk_election), basis, self._next_line(), published, {}, {})

    def _next_line(self) -> int:
        return max([*map(int, self.table.rows), *(int(person[0]) for person in self.table.excluded)]) + 1

    def add(self, row: Row, reason: str, keys: VoterKeys | None, *, accepts_rare_weight: bool) -> bool:
        """Validate and add an elector; return False if this very row is there already, as after a double click.

        With voting codes, `keys` must have the new elector's key. Nobody else's is taken from it.
        """
        if any(row.items() <= other.items() for other in self.table.rows.values()):
            return False
        line, election = str(self._next_line()), self.desk_election.election
        additions = replace(self._with_row(row), reason=reason)
        if keys:
            key = _key_of(additions.rows[line]["voter_id"], keys, election)
            additions = replace(additions, keys=additions.keys | {line: key.hex()})
        table, prepared = self._prepare(additions)
        *others, added = prepared.roll.entries
        self._verify_roll_is(others)
        self._verify_identified(table, additions.who_is_who)
        _verify_weight(election, others, added, is_accepted=accepts_rare_weight)
        if keys:
            self._remember(additions.rows[line])
        self._commit(
            replace(additions, descriptions=additions.descriptions | {line: _describe(added, election)}),
            table,
            prepared,
        )
        return True

    def table_for_issuer(self, row: Row) -> bytes:
        """Return `voters.csv` as it would be with this elector, whose number is then reserved."""
        table, prepared = self._prepare(self._with_row(row))
        self._remember(table.rows[str(self._next_line())])
        return issuer_files.export_voters(self.desk_election, prepared.roll.entries, table)

    def _remember(self, row: Row) -> None:
        if issued_numbers.renamed(self.desk_election, [row]):
            first = full_name(issued_numbers.issued(self.desk_election)[row["voter_id"]])
            words = _(
                "The committee was given this number for the letter of %(name)s. Use that name, or another number."
            )
            raise FormError(words % {"name": first}, "voter_id")
        issued_numbers.remember(self.desk_election, [row])

    def _with_row(self, row: Row) -> LateAdditions:
        line = self._next_line()
        if self.table.numbered:
            row = row | {"voter_id": self._number_for(line, row)}
        present = voter_numbers.with_present_contacts(self.desk_election, self.table)
        verify_no_double(present, row, is_other_person=self._is_other_person)
        rows = self.additions.rows | {str(line): row}
        return replace(self.additions, rows=rows, who_is_who={str(line): self._who})

    def _verify_identified(self, table: VoterTable, answers: dict[str, str]) -> None:
        """Ask about an addition that has the id of somebody who has left, or resembles them."""
        if table.numbered or not (unclear := self._unclear(table, {})):
            return
        self.unclear = unclear[-1]
        if self._unclear(table, answers):
            raise _who_error()

    def _unclear(self, table: VoterTable, answers: dict[str, str]) -> list[UnclearPerson]:
        return voter_numbers.questions(self.desk_election, self._reload(table, answers))

    def _reload(self, table: VoterTable, answers: dict[str, str]) -> Reload:
        return voter_numbers.reload_of(self.desk_election, replace(table, who_is_who=answers), self.table)

    def _number_for(self, line: int, row: Row) -> str:
        """Return the number that this person has had before, or else one that nobody has had."""
        known = voter_numbers.given(self.desk_election, self.table)
        left = {number: person for number, person in known.people.items() if number not in known.present}
        earlier, lines = GivenNumbers(left), {line: voter_numbers.person_of(row)}
        self.unclear = next(iter(earlier.match(lines, {})[1]), None)
        numbers, unanswered = earlier.match(lines, {line: self._who})
        if unanswered:
            raise _who_error()
        return numbers.get(line) or next(known.unused([person[1] for person in self.table.excluded]))

    def withdraw(self, digest: str) -> None:
        """Take off the roll the addition whose row has this digest."""
        rows = {line: row for line, row in self.additions.rows.items() if digest_of(row) != digest}
        if rows == self.additions.rows:
            raise FormError(_("This addition is already sealed or withdrawn."))
        self._verify_roll_is(list(self._prepare(self.additions)[1].roll.entries))
        descriptions = {line: self.additions.descriptions[line] for line in rows}
        additions = replace(self.additions, rows=rows, descriptions=descriptions)
        table, prepared = self._prepare(additions)
        proxies = self.desk_election.office.proxies()
        if {*proxies, *proxies.values()} - {voter.id for voter in prepared.roll.entries}:
            raise FormError(_("This elector gives or holds a proxy. Revoke it first."))
        self._commit(additions, table, prepared)

    def _prepare(self, additions: LateAdditions) -> tuple[VoterTable, PreparedRoll]:
        """Return the table and the roll with these additions, or raise the `FormError` of an invalid one."""
        earlier = {line: row for line, row in self.table.rows.items() if int(line) < additions.first_line}
        table = replace(self.table, rows=earlier | additions.rows)
        with collect_notices():  # they were shown when the spreadsheet was read
            prepared, errors = check_rows(table, self.desk_election.election)
        if errors and errors[-1].line in additions.rows:
            raise FormError(errors[-1].text, errors[-1].column)
        if any(error.column != "phone" for error in errors):  # earlier releases asked for no country code
            raise _imported_elsewhere()
        if prepared.excluded:
            words = _("Under the eligibility rules, this person is not an elector: %(reason)s.")
            raise FormError(words % {"reason": prepared.excluded[-1].reason.rstrip(".")})
        # Which rules identify a person was decided on the whole spreadsheet, of which only the electors are kept.
        return table, replace(
            prepared, rules=EligibilityRules.read(additions.rules) if additions.rules else None
        )

    def _keys(self, additions: LateAdditions) -> VoterKeys | None:
        """Return the keys on the roll and those of the additions; None without voting codes."""
        if not (issuer := self.desk_election.election.issuer):
            return None
        keys = issuer_files.keys_on_roll(self.desk_election)
        for line in additions.rows.keys() & additions.keys.keys():
            keys[additions.rows[line]["voter_id"]] = bytes.fromhex(additions.keys[line])
        return VoterKeys(issuer, keys)

    def _verify_roll_is(self, voters: list[RegisteredVoter]) -> None:
        """Refuse a change that would also alter somebody else's entry."""
        if _rights(voters) != _rights(self.desk_election.office.voters()):
            raise _imported_elsewhere()

    def _commit(self, additions: LateAdditions, table: VoterTable, prepared: PreparedRoll) -> None:
        """Make the checks of the submission while nothing has changed yet; then store and apply the additions."""
        keys = self._keys(additions)
        if keys and voter_with_unusable_key(keys.keys.items()):
            raise FormError(_("Choose keys.csv, as the issuer wrote it."), "keys")
        verify_submission(self.desk_election.exchange, prepared.roll)
        self.additions = replace(additions, is_applied=False)
        self.additions.save(self.desk_election)
        self._apply(table, prepared)

    def finish(self) -> None:
        """Apply the stored additions after an interruption."""
        self._apply(*self._prepare(self.additions))

    def _apply(self, table: VoterTable, prepared: PreparedRoll) -> None:
        """Put the stored additions on the roll, and submit the election. Safe to repeat."""
        desk_election, additions = self.desk_election, self.additions
        desk_election.exchange.unfreeze()
        if seal_of(desk_election) != additions.seal:  # a trustee's request takes none of the desk's locks
            desk_election.exchange.submit()
            desk_election.exchange.advance()
            raise FormError(
                _("The trustees have just signed, so your change was not made. Check it, and try again.")
            )
        prepared = replace(prepared, doubts=(*table.doubts, *prepared.doubts))
        reload, keys = self._reload(table, additions.who_is_who), self._keys(additions)
        with collect_notices(alone=True):  # the page itself lists who was added
            voter_numbers.import_roll(desk_election, table, prepared, reload, keep_salt=True, keys=keys)
        desk_election.office.accept_rare_weights()  # `_verify_weight` has asked for each new one
        write_json(desk_election.desk_path(voter_import.IMPORTED_FILE), table.to_json())
        with translation.override(desk_election.notes.language or desk_election.election.languages[0]):
            count = _("Electors added to the roll: %(count)s.") % {"count": len(additions.rows)}
        HostedElection(desk_election).submit(
            additions.reason and f"{count} {additions.reason}",
            voter_import.count_without_account(table, prepared.roll.entries),
        )
        replace(additions, is_applied=True).save(desk_election)


@contextmanager
def locked(desk_election: DeskElection) -> Iterator[None]:
    """Exclude other changes to the roll and the loading of accounts; first finish an interrupted change."""
    with (
        hold_lock(desk_election.desk_path("advancing.lock")),
        hold_lock(desk_election.desk_path("electors.lock")),
    ):
        pending = pending_additions(desk_election)
        if pending is None:
            remove_file(desk_election.desk_path(FILE))
        elif not pending.is_applied:
            RollChange(desk_election).finish()
        yield


def finish_interrupted(desk_election: DeskElection) -> None:
    """Finish a change that a crash interrupted. It is cheap when there is none."""
    stored = read_json(desk_election.desk_path(FILE))
    if stored and not stored["is_applied"]:
        with locked(desk_election):
            pass


def _key_of(voter: str, keys: VoterKeys, election: Election) -> bytes:
    if keys.issuer != election.issuer:
        raise FormError(
            _("These keys come from another issuer. The committee must use its first folder."), "keys"
        )
    if voter not in keys.keys:
        raise FormError(
            _("This file has no key for this elector. Give the committee the new voters.csv."), "keys"
        )
    return keys.keys[voter]


def _who_error() -> FormError:
    return FormError(_("This may be somebody who was on the roll before. Say who it is."), "who")


def _imported_elsewhere() -> FormError:
    return FormError(
        _(
            "This roll cannot be changed on this page. Return to preparation, and read the whole spreadsheet again."
        )
    )


def _rights(voters: list[RegisteredVoter]) -> set[tuple[object, ...]]:
    """Return what the voters may do, without the counting units, which the sealing assigns."""
    return {
        (voter.id, voter.name, slot.contest, slot.section, slot.weight)
        for voter in voters
        for slot in voter.slots
    }


def _verify_weight(
    election: Election, others: list[RegisteredVoter], added: RegisteredVoter, *, is_accepted: bool
) -> None:
    """Refuse a weight that could expose a vote (WGT-1), unless both the election and the organiser accept that."""
    weights = weights_of([*others, added])
    for slot in added.slots:
        if slot.weight not in rare_weights(weights[slot.contest], election.counting.minimum):
            continue
        risk = _("So few electors have this weight that the result may show how they voted.")
        if not election.accepts_small(election.contest(slot.contest)):
            advice = _("To allow that, return to preparation and choose to publish the result anyway.")
            raise FormError(f"{risk} {advice}", "weight")
        if not is_accepted:
            raise FormError(risk, "rare-weight")


def _describe(voter: RegisteredVoter, election: Election) -> str:
    """Name an elector and their ballots, without their number, with which they sign in."""
    titles = titles_of(election)
    ballots = (titles[slot.contest] + f" × {slot.weight}" * (slot.weight != 1) for slot in voter.slots)
    return f"{voter.name} ({', '.join(ballots)})"
