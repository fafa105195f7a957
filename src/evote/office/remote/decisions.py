# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks before and after an organiser's decision in a hosted election, and their errors.

Spec: AMD-1, RMT-21
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Remark, Text
from evote._core.manifest.lot_drawing_model import DrawingSubject, tidy_name
from evote._core.manifest.timetable import Timetable
from evote._core.record.amendments import Amendment
from evote.errors import EncodingError, EvoteError, ParameterError, StateError
from evote.office.organiser_api import Office
from evote.office.remote.snapshot import Snapshot
from evote.phrases import Joined, Phrase, Translated
from evote.storage.election.acts_awaiting_signatures import amendment_name
from evote.storage.file_location_type import Location

YEAR: Final = 366 * 86_400


class _PublishedTexts(Part):
    """What an organiser types for a decision, with the types that it has in the record."""

    reason: Text | None = None
    witnesses: tuple[Text, ...] = ()
    remark: Remark = ""


def verify_texts(**texts: object) -> None:
    """Raise a `ParameterError` that names the argument, for a text that the record would refuse."""
    for argument, text in texts.items():
        if argument == "reason" and not (isinstance(text, str) and text.strip()):
            raise ParameterError("Give a reason. It will be published.", check="ENC-5", argument=argument)
        try:
            _PublishedTexts.make(**{argument: text})
        except EncodingError as error:
            if argument == "reason" and not set(str(text)).isdisjoint("\r\n\t"):  # as a textarea sends it
                raise ParameterError(
                    "Write this on one line, without tabs.", check=error.check, argument=argument
                ) from None
            raise ParameterError(error.phrase, check=error.check, argument=argument) from None


def verify_extension(hours: Timetable, now: float, closes: int) -> None:
    """Refuse a new closing time that is too late to decide, not later, or probably in a mistyped year."""
    if now >= hours.closes:
        raise StateError("The closing time has passed; it can no longer be postponed.", check="AMD-1")
    if closes <= hours.closes:
        raise ParameterError("Choose a time after the present closing.", check="AMD-1", argument="closes")
    if closes - hours.opens > YEAR:
        raise ParameterError("The vote would last more than a year. Check the year.", argument="closes")


def verify_outcome(office: Office[Location], act: Amendment, *, withdraw: bool) -> None:
    """Raise `StateError` unless an amendment is in force, or waits for trustees.

    With `withdraw`, one that the server has failed to sign cannot take effect later. Hold the lock of `advance`.
    """
    snapshot, name = Snapshot(office.folder, office.clock()), amendment_name(act.number)
    if len(snapshot.election.amendments) >= act.number:
        return
    if not snapshot.is_proposed(name):
        raise lapsed_error()
    if not snapshot.is_server_held:
        return
    cause = Joined(" ", [Translated(failure.english, failure.french) for failure in snapshot.state.failures])
    if withdraw:
        with suppress(EvoteError, OSError):  # it is signed, or nothing can be written
            office.withdraw(name)
    raise not_in_force_error(cause, is_withdrawn=not snapshot.acts.has(name))


def verify_drawn_by_hand(
    subject: DrawingSubject, order: Sequence[str], witnesses: Sequence[str], remark: str
) -> tuple[str, ...]:
    """Check what a form has sent about lots, naming the wrong argument; return the witnesses' names."""
    if isinstance(order, str) or sorted(order, key=str) != list(subject.items):
        raise ParameterError(
            "Give the order in which the lots were drawn, with each of these ids once: {ids}.",
            ids=", ".join(subject.items),
            check="LOT-1",
            argument="order",
        )
    # A string is a sequence too, and each of its letters would become a witness.
    if isinstance(witnesses, str) or not (names := tuple(filter(None, map(tidy_name, witnesses)))):
        raise ParameterError(
            "Give a list of those who drew the lots or watched.", check="LOT-5", argument="witnesses"
        )
    verify_texts(witnesses=names, remark=remark)
    return names


def lapsed_error() -> StateError:
    """Return the error for an amendment that was dropped while it was being signed."""
    return StateError("The decision did not take effect in time.", check="RMT-21")


def not_in_force_error(cause: object, *, is_withdrawn: bool) -> StateError:
    """Return the error for an amendment that a server-held key has failed to put into force."""
    if is_withdrawn:
        return StateError(
            "The decision could not take effect, and was withdrawn. {cause}", cause=cause, check="RMT-21"
        )
    return StateError(
        "The decision is not in force yet, and the server keeps trying. {cause}", cause=cause, check="RMT-21"
    )


def nothing_to_amend_error(state: Phrase) -> StateError:
    """Return the refusal of a decision before the seal, or after the end."""
    return StateError("The election is {state}; there is nothing to amend.", state=state, check="ACT-7")


def another_decision_error() -> StateError:
    """Return the refusal of a second amendment."""
    return StateError(
        "Another decision is waiting for signatures. Wait for it, or withdraw it first.", check="ACT-7"
    )


def no_decision_error() -> StateError:
    """Return the refusal to withdraw nothing."""
    return StateError("No decision is waiting for signatures.", check="ACT-8")


def already_open_error() -> StateError:
    """Return the refusal to hold an opened vote."""
    return StateError("The vote is already open.", check="RMT-15")


def no_tie_error(contest: str) -> StateError:
    """Return the refusal of lots that would decide nothing."""
    return StateError("No tie in {contest} is waiting for lots.", contest=contest, check="LOT-6")


def unknown_participant_error(participant: str) -> ParameterError:
    """Return the refusal of a token for nobody."""
    return ParameterError("No trustee is called {trustee!r}.", trustee=participant, check="RMT-19")
