# SPDX-License-Identifier: GPL-3.0-or-later
"""Amendments to a sealed election, and the effective terms that result from them.

An amendment changes the reference key, the closing times, the software or suspensions, or cancels the vote.
Each amendment is checked against the result of the earlier ones, so none can be read in isolation.

Spec: ACT-7, AMD, CAN-1
"""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from typing import Annotated, ClassVar, Final, Literal, Self

from evote._core.crypto.signed_notes import NoteKey
from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Count, Digest, Field, Identifier, Text, Time
from evote._core.manifest.model import contest_ids
from evote._core.manifest.sealed_manifest import Manifest, Software
from evote._core.manifest.timetable import MAX_GRACE, PaperVoting, Timetable
from evote._core.manifest.validation import verify_paper_hours
from evote._core.params import MAX_AMENDMENTS
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import Seal
from evote.errors import EncodingError, ParameterError, VerificationError
from evote.phrases import Phrase

Cause = Literal["lost", "stolen"]
"""Why a reference key is withdrawn; with a stolen one, somebody else may have signed."""

What = Literal["reference-key", "hours", "software", "suspend", "resume"]
CANCELLED: Final = Phrase("Cancelled by the committee: no result.")

# These reasons are signed and compared, so no catalogue may change them (BAK-7, SRV-38).
RESTORE_REASON: Final = (
    "Sauvegarde du {when} restaurée. Bulletins conservés\u00a0: {ballots}\u202f; tout autre bulletin déposé depuis "
    "est perdu. / Backup of {when} restored. Ballots kept: {ballots}; any other cast since is lost."
)
DATA_LOSS_REASON: Final = (
    "Perte de données constatée le {when}. Bulletins conservés\u00a0: {ballots}\u202f; d\u2019autres ont pu être "
    "perdus. / Loss of data noticed on {when}. Ballots kept: {ballots}; others may have been lost."
)
_WHEN_AND_BALLOTS: Final = re.compile(
    r"(?P<when>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC)\D+(?P<ballots>\d+)", re.ASCII
)


def reports_restore(what: str, reason: str) -> bool:
    """Tell whether an amendment of this kind and reason continues a vote after a restore (BAK-7)."""
    return what == "reference-key" and _is_generated(RESTORE_REASON, reason)


def reports_data_loss(what: str, reason: str) -> bool:
    """Tell whether an amendment of this kind and reason continues a vote after a loss in its databases (SRV-38)."""
    return what == "reference-key" and _is_generated(DATA_LOSS_REASON, reason)


def _is_generated(template: str, reason: str) -> bool:
    """Tell whether a reason is the whole of a generated one; an organiser's own words may resemble a part."""
    found = _WHEN_AND_BALLOTS.search(reason)
    return found is not None and reason == template.format(**found.groupdict())


class ReferenceKeyChange(Part):
    """An amendment that replaces the key that signs voters' ballot references, after it was lost or stolen."""

    what: Literal["reference-key"] = "reference-key"
    key: Text
    cause: Cause


class HoursChange(Part):
    """An amendment that moves the closing time and the end of the grace period, and may postpone `paper` voting.

    Spec: AMD-1
    """

    optional: ClassVar[frozenset[str]] = frozenset({"paper"})

    what: Literal["hours"] = "hours"
    closes: Time
    grace_ends: Time
    paper: PaperVoting | None = None


class SoftwareChange(Part):
    """An amendment that replaces the sealed software with another release.

    Spec: AMD-2
    """

    what: Literal["software"] = "software"
    software: Software


Contests = Annotated[tuple[Identifier, ...], Field(max_length=1000)]


class SuspendChange(Part):
    """An amendment that suspends voting in the named contests or, if it names none, in all that are running.

    Spec: AMD-3
    """

    what: Literal["suspend"] = "suspend"
    contests: Contests


class ResumeChange(Part):
    """An amendment that resumes voting in the named contests or, if it names none, in all that are suspended.

    Spec: AMD-3
    """

    what: Literal["resume"] = "resume"
    contests: Contests


class CancelChange(Part):
    """An amendment that cancels the vote for good, without a result.

    Spec: CAN-1
    """

    what: Literal["cancel"] = "cancel"


Change = Annotated[
    ReferenceKeyChange | HoursChange | SoftwareChange | SuspendChange | ResumeChange | CancelChange,
    Field(discriminator="what"),
]
BEFORE_CLOSING: tuple[What, ...] = ("hours", "suspend", "resume")
"""The changes that are meaningless, and refused, once the vote is closed."""


class Amendment(SignedAct):
    """`amendments/<n>.json`: a change of a sealed election, signed by the committee.

    Version 4 is for closing early, postponing paper voting and cancelling.

    Spec: ACT-7, ACT-8
    """

    type: Literal["evote/amend"] = "evote/amend"
    version: Literal[1, 4] = 1
    election: Digest
    number: Annotated[Count, Field(ge=1, le=MAX_AMENDMENTS)]
    time: Time
    reason: Text
    change: Change

    def fits_version(self) -> bool:
        """Tell whether the format version has this kind of change; for hours, AMD-1 decides."""
        if self.change.what == "hours":
            return self.version == 4 or self.change.paper is None
        return (self.version == 4) == (self.change.what == "cancel")

    @property
    def closes_early(self) -> bool:
        """Whether it brings the closing forward."""
        return self.change.what == "hours" and self.version == 4 and self.change.paper is None


def amendment_deadline(hours: Timetable, change: HoursChange) -> int:
    """Return when a change of these hours lapses: at the earlier of the two closing times (AMD-1)."""
    return min(hours.closes, change.closes)


@dataclass(frozen=True, slots=True)
class ReferenceKey:
    """A public key that verifies voters' ballot references; `withdrawn` says why it was retired, or is "" if in use."""

    key: NoteKey
    withdrawn: Cause | Literal[""]


@dataclass(frozen=True, slots=True)
class EffectiveTerms:
    """An election's amendable terms (times, keys, software and suspensions) after some number of amendments.

    Attributes:
        reference_keys: The keys of ballot references, the one in use last.
        publication_times: When ballots are published: the sealed times, and every end of grace that was later than
            all before it; ascending.
        suspended: Ids of the suspended contests.
        cancelled: Whether the committee has cancelled the vote.
        paper: The channels and hours of paper voting, if any.

    Spec: AMD-4
    """

    reference_keys: tuple[ReferenceKey, ...]
    timetable: Timetable
    publication_times: tuple[int, ...]
    software: Software
    suspended: frozenset[str] = frozenset()
    cancelled: bool = False
    paper: PaperVoting | None = None

    @classmethod
    def sealed(cls, seal: Seal, manifest: Manifest) -> Self:
        """Return the election's amendable terms as they were sealed, before any amendment.

        Raises:
            EncodingError: The seal's reference key is not the text of a note key (BRD-5).
        """
        return cls(
            (ReferenceKey(NoteKey.from_text(seal.reference_key), ""),),
            manifest.timetable,
            (*manifest.publication.times, manifest.timetable.grace_ends),
            manifest.software,
            paper=manifest.paper,
        )

    def after(self, act: Amendment, seal: Seal, manifest: Manifest) -> EffectiveTerms:
        """Apply one more amendment to the election's terms, and return the new terms.

        Args:
            act: Untrusted; its number, election and signatures are not checked.

        Raises:
            VerificationError: It conflicts with the current terms.

        Spec: ACT-7, AMD-1 to AMD-3
        """
        if self.cancelled:
            raise VerificationError("Nothing can be amended once the vote is cancelled.", check="CAN-1")
        match act.change:
            case CancelChange():
                return replace(self, cancelled=True)
            case ReferenceKeyChange():
                return self._with_reference_key(act.change, seal, manifest)
            case HoursChange() if act.closes_early:
                return self._with_earlier_closing(act.change, act.time, manifest)
            case HoursChange():
                return self._with_hours(act.change, act.time)
            case SoftwareChange():
                if act.change.software == self.software:
                    raise VerificationError("This software is already in force.", check="AMD-2")
                return replace(self, software=act.change.software)
            case SuspendChange():
                return self._with_suspension(act.change, manifest)
            case ResumeChange():
                return self._without_suspension(act.change, manifest)

    def _with_reference_key(
        self, change: ReferenceKeyChange, seal: Seal, manifest: Manifest
    ) -> EffectiveTerms:
        """Return the election's terms with a new key for ballot references, and the current one withdrawn.

        A key that is misnamed or was used before is refused.
        """
        try:
            key = NoteKey.from_text(change.key)
        except EncodingError:
            raise VerificationError(
                "The new reference key is not the text of a note key.", check="ACT-7"
            ) from None
        if key.name != f"{manifest.origin}/reference":
            raise VerificationError("The new reference key is not named after the origin.", check="ACT-7")
        # A reference names its key only by the 4-byte id, so ids must be unique as well as keys.
        others = [NoteKey.from_text(text) for text in (seal.log_key, seal.register_key)]
        others += [entry.key for entry in self.reference_keys]
        if key.public in {other.public for other in others} or key.id in {other.id for other in others}:
            raise VerificationError(
                "The new reference key, or its id, is already used in this election.", check="ACT-7"
            )
        *withdrawn, used = self.reference_keys
        keys = (*withdrawn, ReferenceKey(used.key, change.cause), ReferenceKey(key, ""))
        return replace(self, reference_keys=keys)

    def _with_hours(self, change: HoursChange, time: int) -> EffectiveTerms:
        """Return the election's terms with a later closing time.

        An earlier time is refused, and so is a change made after voting has closed.
        """
        current = self.timetable
        if time >= current.closes:
            raise VerificationError("The times were changed after the vote had closed.", check="AMD-1")
        if change.closes <= current.closes:
            raise VerificationError("The closing can be postponed, but not brought forward.", check="AMD-1")
        if change.grace_ends < current.grace_ends:
            raise VerificationError("The end of the grace period can only be postponed.", check="AMD-1")
        if not 0 <= change.grace_ends - change.closes <= MAX_GRACE:
            raise VerificationError(
                "The grace period starts at closing and lasts 30 minutes at most.", check="AMD-1"
            )
        hours = current.replace(closes=change.closes, grace_ends=change.grace_ends)
        added = (hours.grace_ends,) if hours.grace_ends > self.publication_times[-1] else ()
        return replace(
            self,
            timetable=hours,
            publication_times=(*self.publication_times, *added),
            paper=self._paper_after(change, hours),
        )

    def _paper_after(self, change: HoursChange, hours: Timetable) -> PaperVoting | None:
        """Return the paper vote's hours after a postponement of the closing, which must not overtake them."""
        old, new = self.paper, change.paper
        if new and not (
            old
            and new != old
            and new.channels == old.channels
            and new.opens >= old.opens
            and new.ends >= old.ends
        ):
            raise VerificationError(
                "A sealed paper vote can only be postponed, with the same channels.", check="AMD-1"
            )
        if paper := new or old:
            try:
                verify_paper_hours(hours, paper)
            except ParameterError as error:
                raise VerificationError(error.phrase, check=error.check, subject=error.subject) from None
        return paper

    def _with_earlier_closing(self, change: HoursChange, time: int, manifest: Manifest) -> EffectiveTerms:
        """Return the election's terms with an earlier closing time.

        The publication times stay: a new one would set apart the few ballots that are cast after the change.
        """
        current = self.timetable
        if not manifest.early_closing:
            raise VerificationError("The sealed rules do not allow closing early.", check="AMD-1")
        if not current.opens < change.closes < current.closes:
            raise VerificationError(
                "An early closing must fall between the opening and the present closing time.", check="AMD-1"
            )
        if time >= change.closes:
            raise VerificationError("The times were changed after the vote had closed.", check="AMD-1")
        if change.grace_ends - change.closes != current.grace_ends - current.closes:
            raise VerificationError("An early closing keeps the length of the grace period.", check="AMD-1")
        return replace(self, timetable=current.replace(closes=change.closes, grace_ends=change.grace_ends))

    def _with_suspension(self, change: SuspendChange, manifest: Manifest) -> EffectiveTerms:
        """Return the election's terms with voting suspended in more contests; refuse any that is already suspended."""
        running = [contest.id for contest in manifest.contests if contest.id not in self.suspended]
        if not running:
            raise VerificationError("Every contest is already suspended.", check="AMD-3")
        chosen = _selected_contests(change.contests, running, manifest, Phrase("is already suspended"))
        return replace(self, suspended=self.suspended | chosen)

    def _without_suspension(self, change: ResumeChange, manifest: Manifest) -> EffectiveTerms:
        """Return the election's terms with voting resumed in suspended contests; refuse any that is not suspended."""
        stopped = [contest.id for contest in manifest.contests if contest.id in self.suspended]
        if not stopped:
            raise VerificationError("No contest is suspended.", check="AMD-3")
        chosen = _selected_contests(change.contests, stopped, manifest, Phrase("is not suspended"))
        return replace(self, suspended=self.suspended - chosen)


def _selected_contests(
    named: tuple[str, ...], possible: list[str], manifest: Manifest, otherwise: Phrase
) -> frozenset[str]:
    """Validate and return the contests that an amendment suspends or resumes; naming none selects all of `possible`."""
    order = [contest.id for contest in manifest.contests]
    for contest in named:
        if contest not in order:
            raise VerificationError(
                "There is no contest {contest} in this election; it has {ids}.",
                contest=contest,
                ids=contest_ids(manifest),
                check="AMD-3",
            )
        if contest not in possible:
            raise VerificationError("{contest} {state}.", contest=contest, state=otherwise, check="AMD-3")
    if list(named) != [name for name in order if name in named]:
        raise VerificationError(
            "Contests must be listed once each, in the order of the manifest.", check="AMD-3"
        )
    return frozenset(named or possible)
