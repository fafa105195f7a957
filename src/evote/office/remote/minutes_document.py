# SPDX-License-Identifier: GPL-3.0-or-later
"""The draft and the final minutes that remote trustees download.

Spec: RMT-17, DOC-4
"""

from __future__ import annotations

from hashlib import sha256
from typing import Final

from evote._core.record.signed_acts import MinutesAct
from evote.errors import CouldNotCheck
from evote.languages import LANGUAGES, Language, using_zone
from evote.office.lifecycle import ElectionStage
from evote.office.remote.refusal import ExchangeRefusal, absent
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.stored_state import exchange_folder, lock_path
from evote.storage.election.acts_awaiting_signatures import MINUTES
from evote.storage.files import hold_lock, is_file, paths_in, read_bounded, remove_file, write_durably

_MAX_BYTES: Final = 256 << 20


def read_minutes(snapshot: Snapshot, language: Language, zone: str, *, draft: bool) -> bytes:
    """Return the document. Each version is rendered once, so that requests cannot keep the server busy."""
    from evote.office.documents.render import render_trustees_minutes

    if language not in LANGUAGES:
        raise absent()
    directory, version = snapshot.directory, _version(snapshot, draft=draft)
    if not draft and is_file(published := directory / "published" / f"minutes-{language}.pdf"):
        return read_bounded(published, _MAX_BYTES)  # the very file that voters get
    cached = exchange_folder(directory) / f"minutes-{language}-{version}"
    with hold_lock(lock_path(directory, "minutes")):
        if is_file(cached):
            return read_bounded(cached, _MAX_BYTES)
        with using_zone(zone):
            document = render_trustees_minutes(directory, language)
        if _version(Snapshot(directory, snapshot.now), draft=draft) != version:
            raise CouldNotCheck("The minutes have just changed; try again.", check="MIN-2")
        for outdated in paths_in(cached.parent, f"minutes-{language}-*"):
            remove_file(outdated)
        write_durably(cached, document, mode=0o600)
        return document


def _version(snapshot: Snapshot, *, draft: bool) -> str:
    """Return a name that changes with the minutes' figures and remarks; refuse if there is no such document now."""
    if not draft:
        if snapshot.stage is not ElectionStage.ENDED:
            raise ExchangeRefusal("There are no final minutes.", kind="conflict", check="DOC-4")
        return "final"
    if snapshot.stage is not ElectionStage.MINUTES or not snapshot.is_proposed(MINUTES):
        raise ExchangeRefusal("No minutes are awaiting signatures.", kind="conflict", check="DOC-4")
    return sha256(snapshot.acts.read(MINUTES, MinutesAct).signed_bytes()).hexdigest()[:32]
