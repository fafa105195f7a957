# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: ARG002 - subclasses use them
"""`Vote`: one vote of `Elections`, as it behaves while it is prepared. Each place for votes has a subclass."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import AbstractContextManager, suppress
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any
from uuid import UUID

from evote._core.manifest.draft import Draft
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.manifest.timetable import Timetable
from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.attendance import AttendanceProof
from evote.board.issuer_notes import AcceptedNotes
from evote.board.proxies import Proxy
from evote.errors import EvoteError, ParameterError, StateError
from evote.languages import Language, using_zone
from evote.office.archive.hold import read_hold
from evote.office.archive.purge import hold_purge
from evote.office.organiser_api import Archived
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.remote.exchange import Exchange
from evote.office.remote.snapshot import Snapshot
from evote.storage.election.record_folder import RecordFolder
from evote.storage.file_location_type import Location, LocationLike
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress
from evote.web._hosting.result_publishing import read_results
from evote.web.elections import file_closing, lots, proxies, voter_state
from evote.web.elections.lots import Tie
from evote.web.elections.review import Review
from evote.web.elections.setup.arguments import finish_setup, verify_attachments_given, verify_own_ids
from evote.web.elections.setup.change import change_staged
from evote.web.elections.trustee_accounts import read_accounts, write_accounts
from evote.web.elections.voter_state import VoterState
from evote.web.elections.votes import Prepare, Votes, deleted_error, not_sealed_error, only_in_database_error

if TYPE_CHECKING:
    from evote.web.elections.database.mailings import Mailing


class Vote(Exchange):
    """One vote of `Elections`, with every question and decision about it. Get it from `create` or `votes[name]`.

    It remembers nothing and keeps nothing open, so it is always up to date, and any thread may use it.
    In a database, it has an `office` only within `prepare`.

    If the server holds the key, a decision such as `extend_vote`, `close_early`, `suspend` or `cancel_vote` takes
    effect or raises. Otherwise the trustees in `status().awaited` are notified, and the organiser hears of a lapse.
    """

    def __init__(self, votes: Votes, name: str, folder: Location, *, is_staged: bool, **options: Any) -> None:
        self._votes = votes
        self._name = name
        self._folder = folder
        self._is_staged = is_staged  # it is being created, or is the trial copy of a change
        super().__init__(folder, **options)

    def __repr__(self) -> str:
        return f"<Vote {self._name}>"

    def _verify_exists(self) -> None:
        """Spare the host's users the office's own refusal, which names a path and a command."""
        if not (self._is_staged or self._votes.has(self._name)):
            raise deleted_error(self._name)

    def _snapshot(self) -> Snapshot:
        self._verify_exists()
        return super()._snapshot()

    def _lock(self) -> AbstractContextManager[object]:
        self._verify_exists()
        return super()._lock()

    def continue_vote(
        self,
        *,
        reason: str = "",
        restored: bool | None = None,
        gap: str | None = None,
        moved_from: str | None = None,
    ) -> Amendment | None:
        """Let a vote go on after the alert `gap` or `halted`, as `Exchange.continue_vote` does, or after `copy`.

        For a gap, give the `gap` of its alert, a `reason` for the minutes, and whether earlier data was `restored`. The
        answer cannot be changed. If the alert says so, `restored=True` leaves only a cancellation.

        A real vote in a database belongs to the `url` under which it was sealed. To move it, stop the former site,
        and pass its `url` as `moved_from`, with a reason for the minutes.
        """
        if moved_from is not None:
            raise ParameterError("Only a sealed vote in a database is bound to a url.", argument="moved_from")
        return super().continue_vote(reason=reason, restored=restored, gap=gap)

    @property
    def name(self) -> str:
        """The name that `create` was given."""
        return self._name

    @property
    def url(self) -> str:
        """The whole address of the voters' page."""
        return f"{self._votes.settings.url}/{self._name}/"

    @property
    def election_id(self) -> str:
        """The id to announce to voters, which `evote verify` prints. A `change` can lead to a new one.

        Raises:
            TooEarly: The scheduler has not sealed the vote yet.
        """
        snapshot = self._snapshot()
        if not snapshot.is_sealed:  # after a change, the record still holds the former seal
            raise not_sealed_error(self._name)
        return snapshot.election.id.hex()

    @property
    def title(self) -> str:
        """The title to show in a list of votes. It never raises: a vote that cannot be read goes by its name."""
        with suppress(EvoteError, OSError):  # the scheduler reports it
            return self.office.draft.title
        return self._name

    @property
    def draft(self) -> Draft:
        """The present draft: title, contests, planned hours and key policy."""
        return read_accounts(self._folder).attached_to(self.office.draft)

    @property
    def opens(self) -> datetime:
        """The opening time, in the `zone` of `Elections`."""
        return datetime.fromtimestamp(self._hours().opens, self._votes.settings.zone)

    @property
    def closes(self) -> datetime:
        """The closing time in force, after any extension or early closing, in the `zone` of `Elections`."""
        return datetime.fromtimestamp(self._hours().closes, self._votes.settings.zone)

    def _hours(self) -> Timetable:
        self._verify_exists()
        record = RecordFolder(self._folder / "record")
        if record.has(paths.OPEN):  # no more than `state_of` reads, so that a page can show both
            return record.election().timetable
        snapshot = self._snapshot()
        return (snapshot.election if snapshot.is_sealed else snapshot.draft).timetable

    # The trustees

    def issue_token(self, participant: str | int | UUID) -> str:
        """Return a new secret for a trustee's link, `{vote.url}trustee/#{token}`, and revoke their former one.

        Args:
            participant: Your own id for them, as you gave it to `KeyPolicy.of`; or their id in the policy.

        Raises:
            ParameterError: That is nobody's id.
        """
        return super().issue_token(self._participant(participant))

    def revoke_token(self, participant: str | int | UUID) -> None:
        """Make a trustee's link useless, if they have one. Their id is as for `issue_token`."""
        super().revoke_token(self._participant(participant))

    def _participant(self, given: str | int | UUID) -> str:
        return read_accounts(self._folder).participant_of(str(given))

    # Changes, and the second round

    def change(
        self,
        *,
        draft: Draft | None = None,
        voters: Mapping[Any, str] | Iterable[Mapping[str, object]] | None = None,
        reason: str,
        prepare: Callable[[Vote], object] | None = None,
        accept_server_key: bool = False,
    ) -> None:
        """Replace the draft, the voters or both, until the vote opens. The scheduler then has it sealed again.

        Under the same key policy, the trustees keep their key, but sign again. Under another they make a new one, and
        any who are removed are notified. A refused change alters nothing. If the call is interrupted, repeat it: the
        vote may not open until then. In a database, the key policy and the mode cannot change, and voters' corrected
        names and proxies need no new seal.

        Args:
            draft: It inherits the lots drawn for the same lists, the proxy limit unless it has one, and an extension
                unless it has a new closing time. An `event` that only repeated the title follows it.
            voters: The whole new roll, as for `Elections.create`. First revoke the proxies of anybody who leaves.
            reason: Published if the vote was already sealed, so it should name no voter.
            prepare: As for `Elections.create`, for instance to draw lots for new lists, or to import the keys of new
                voters' voting codes. The others keep theirs.
            accept_server_key: Allow a draft that takes the key from the trustees, and gives it to the server.

        Raises:
            ParameterError: A value is refused, and the error's `argument` names it.
            StateError: The vote has opened, a decision awaits the trustees, or a proxy no longer fits. Or it is in a
                folder, and has voting codes.
        """
        change_staged(self._votes.settings, self.office, draft, voters, accept_server_key=accept_server_key)
        finish_setup(self, prepare, submit=False)

    def review_change(
        self,
        *,
        draft: Draft | None = None,
        voters: Mapping[Any, str] | Iterable[Mapping[str, object]] | None = None,
        reason: str,
        prepare: Callable[[Vote], object] | None = None,
        language: str = "",
    ) -> Review:
        """Return what `change` would refuse, and likely mistakes, as `Elections.review` does for `create`."""
        raise only_in_database_error("review_change")

    def second_round(
        self,
        name: str,
        *,
        opens: datetime | None = None,
        closes: datetime | None = None,
        prepare: Callable[[Vote], object] | None = None,
    ) -> Vote:
        """Create the vote on what this one left vacant or undecided, as `Elections.create` would (BOX-21).

        It has the same voters and trustees, a new key, new links for the trustees and no proxies. A contest keeps its
        quorum, and the key meeting keeps what was chosen with `open_key_meeting`.

        Args:
            name: The new vote's.
            opens: By default two weeks after this vote opened.
            closes: By default it lasts as long as this one would have without an early closing.
            prepare: As for `Elections.create`. It may call `change`, to name candidates or drop the quorum.

        Raises:
            TooEarly: This vote is not counted and verified yet.
            StateError: Nothing is left to decide, or the name is taken.
        """
        raise not_sealed_error(self._name)

    # Lots

    def open_ties(self) -> tuple[Tie, ...]:
        """Return the ties that the count waits for, with the names to draw; none at any other stage."""
        return lots.open_ties(self._snapshot())

    def lists_to_draw(self) -> tuple[Tie, ...]:
        """Return the contests whose lists must be put in order by lot. Give each to `draw_by_hand`, in `prepare`."""
        return lots.lists_to_draw(self.draft)

    def draw_by_hand(
        self, contest: str, order: Sequence[str], *, witnesses: Sequence[str], remark: str = ""
    ) -> Drawing:
        """Record lots that people have drawn. After the last tie, the scheduler finishes the count.

        Args:
            contest: The `id` of a `Tie`.
            order: The ids of all its `options`, in the order drawn. An earlier one wins over a later one.
            witnesses: The names of those who drew or watched, at least one. They are published.
            remark: How it was done. It is published.

        Raises:
            ParameterError: Its `argument` says which one is wrong.
            StateError: No lots are awaited there, for instance because they are already recorded.
        """
        return lots.draw_by_hand(self.office, contest, order, witnesses, remark)

    # Weights and proxies

    def accept_rare_weights(self) -> None:
        """Do `Office.accept_rare_weights`. The submission needs it, so call this in `prepare`."""
        self.office.accept_rare_weights()

    def allow_proxies(self, limit: int) -> None:
        """Let a member hold up to `limit` proxies, at most 100. The seal fixes it, so call this in `prepare`."""
        proxies.allow_proxies(self.office, limit)

    def add_proxy(self, giver: str | int | UUID, holder: str | int | UUID) -> Proxy:
        """Let `holder` vote for `giver`. Both are ids on the roll. Raises `StateError` once the vote has opened.

        Each call checks and rewrites all proxies, so give hundreds to `office.import_proxies`, in `prepare`.
        """
        return proxies.add_proxy(self.office, str(giver), str(holder))

    def revoke_proxy(self, giver: str | int | UUID) -> None:
        """Revoke the proxy that `giver` has given, so that they vote themselves.

        A ballot that the holder has already cast for them still counts, and cannot be cast again. Once the vote has
        opened, they can give no other proxy.

        Raises:
            ParameterError: `giver` is not on the roll, or has no proxy to revoke.
            StateError: The vote is closed, or has voting codes.
        """
        proxies.revoke_proxy(self.office, str(giver))

    def proxies(self) -> dict[str, str]:
        """Return the proxies in force: the holder's id, by the giver's, both as text."""
        return self.office.proxies()

    # Voting codes. `prepare` gives their keys to `office.import_keys`.

    def accept_notes(self, data: bytes) -> AcceptedNotes:
        """Put the new letters and proxies of the issuer's `notes.csv` into force, as `Office.accept_notes` does.

        The whole file may be given again, and must be after a restore. `describe()` says what was refused, and why.
        """
        return self.office.accept_notes(data)

    # The members

    def state_of(self, voter: str | int | UUID | None) -> VoterState:
        """Return where a member stands, to show to that member. It never raises, and does not count as a visit.

        - `not-eligible`: they are not on the roll, or `voter` is None.
        - `not-open`: the vote has not opened, or is suspended or halted.
        - `can-vote`: they can cast a ballot now, their own or by proxy.
        - `voted`: they have cast a ballot, and can cast no other.
        - `represented`: the holder of their proxy has voted for them, or still can.
        - `missed`: online voting has ended without their ballot. They may vote, or have voted, on paper.
        - `cancelled`: the vote was cancelled or abandoned.
        - `unknown`: the roll was erased or cannot be read, or the vote could not continue after a restore.
        """
        return voter_state.state_of(self._name, voter, self._state_of)

    def _state_of(self, voter: str) -> VoterState:
        return "not-open" if any(one.id == voter for one in self.office.voters()) else "not-eligible"

    def yet_to_vote(self) -> list[str]:
        """Return the sorted ids of the members who are `can-vote`; none from the closing time on.

        To remind them, call `remind`. Neither show nor log it: it tells who has voted, and two such lists tell when.

        Raises:
            CouldNotCheck: The register cannot be read.
        """
        return []

    def turnout(self) -> dict[str, int]:
        """Return how many electors have voted online, by the id of each contest. It counts people, and not weights.

        Until the closing, show it only to the committee.

        Raises:
            TooEarly: The vote is not sealed yet.
        """
        raise not_sealed_error(self._name)

    # Mailings

    def invite(self) -> bool:
        """Have the scheduler pass `notify` each member's `invitation`, with the hours, the link and the election id.

        Call it again after a `change` that leads to a new election id, as adding a member does. Everybody then gets
        one that replaces the former. `mailings` tells how far it has come.

        Returns:
            False if it was already asked for, so that nothing more is sent.

        Raises:
            StateError: The vote is not sealed, suspended, held by a gap, over, or a copy; or there is no `notify`.
        """
        return self._ask_for("invitation")

    def remind(self) -> bool:
        """Do the same with a `reminder` while the vote is open, for each member who is `can-vote` at their turn.

        It returns False within four hours of the last one, and while that is `sending`.
        """
        return self._ask_for("reminder")

    def announce_result(self) -> bool:
        """Do the same with a `result-for-voters`, which links to the published result, until the file is closed."""
        return self._ask_for("result")

    def mailings(self) -> dict[str, Mailing]:
        """Return where the `invitation`, the `reminder` and the `result` stand. A long roll makes it no slower."""
        raise _no_mailings_error()

    def _ask_for(self, name: str) -> bool:
        raise _no_mailings_error()

    # After the count

    def export_results(self) -> dict[str, Any]:
        """Return the verified results as plain data: the published `results.json` (DOC-7).

        Raises:
            TooEarly: The vote is not counted and verified yet.
            StateError: It was cancelled or abandoned.
        """
        with self._votes.counted(self._name).open_published("results.json") as file:
            return read_results(file, Path(self._name, "published/results.json"))

    def export_attendance(self, *, reason: str) -> bytes:
        """Return the committee's list of who has voted, as CSV. It is confidential, and the record commits to it.

        Args:
            reason: Why it is needed, which the log of operations publishes.

        Raises:
            StateError: The vote is open (ATT-11), or its file is closed.
            TooEarly: It is not sealed yet.
        """
        raise not_sealed_error(self._name)

    def prove_attendance(self, voter: str | int | UUID, contest: str) -> AttendanceProof:
        """Return a proof that the closing marks a member as having voted, or not. Give its `to_bytes()` only to them.

        They check it with `evote attendance check`. It raises as `BallotBox.prove_attendance` does, and `StateError`
        once the file is closed.
        """
        raise not_sealed_error(self._name)

    def attendance_list(self, *, reason: str, language: Language | None = None, pdf: bool = False) -> bytes:
        """Return that list to print and sign, as HTML or PDF, once the vote is closed. Its export is logged too."""
        self._verify_exists()
        with using_zone(self._votes.settings.zone.key):
            return self.office.attendance_list(reason=reason, language=language, pdf=pdf)

    def archive(
        self,
        out: LocationLike,
        keepers: Mapping[str, str],
        *,
        reason: str = "",
        progress: Progress = no_progress,
    ) -> Archived:
        """Verify the record, and write the archive, as `Office.archive` does. Call it before `close_file`.

        A large vote takes long, so do not call it in a request. The result is false unless the record verifies.

        Args:
            out: A new folder or `.tar` file.
            keepers: At least two names, each with a secret code that decrypts the roll in the archive.
            reason: Why the roll is exported, for the log of operations.

        Raises:
            StateError: The vote is neither counted, cancelled nor abandoned, or its file is closed.
        """
        self._verify_exists()
        with using_zone(self._votes.settings.zone.key):
            return self.office.archive(out, keepers, reason=reason, progress=progress)

    @property
    def legal_hold(self) -> str:
        """The reason that `set_legal_hold` was last given, or ""."""
        self._verify_exists()
        return read_hold(self._folder)

    def set_legal_hold(self, reason: str) -> None:
        """Keep everything while the vote is challenged; "" lifts the hold.

        `close_file` and `Elections.delete` then refuse, and the trustees' pages say to keep the shares. A request to
        destroy those is withdrawn, so tell the trustees. The reason is stored in clear, so it should name no voter.

        Raises:
            StateError: The vote is neither closed nor cancelled.
        """
        with self._lock():
            hold_purge(self._folder, reason)

    def close_file(self, *, by: str) -> list[str]:
        """Erase the roll and who has voted; in a folder, also from the backups and from what a restore has set aside.

        The result and the public record stay. Trustees are asked to destroy their shares. It is safe to repeat.
        It knows nothing of your own copies, of the databases' logs, or of databases that `switch_databases` has left.

        Args:
            by: Who has decided it, which is recorded.

        Returns:
            A sentence for each place that may still name voters, such as a folder on a former disk. For a real vote in
            a database, that is its older backups, until they or the site's key are gone.

        Raises:
            StateError: The vote has not ended, the 15 days for appeals are not over, or there is a hold.
            CouldNotCheck: A database, the spare or the backups cannot be reached; call this again later.
        """
        raise file_closing.not_ended_error()


def _no_mailings_error() -> StateError:
    return StateError("Only a sealed vote in a database sends invitations, reminders and its result.")


def fill_and_submit(staged: Vote, roll: PreparedRoll | None, prepare: Prepare) -> None:
    """Give a new vote its voters, have the host prepare it, and submit it unless it is to stay a draft."""
    if roll:
        staged.office.import_roll(roll)
    finish_setup(staged, prepare, submit=False)
    if roll is not None:
        verify_own_ids(staged.office)
        verify_attachments_given(staged.office)
        finish_setup(staged, None)
    folder = staged.office.folder
    write_accounts(folder, read_accounts(folder).replace(removed=()))  # nobody was invited yet
