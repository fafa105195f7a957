# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's checks of the committee, its key and the witnesses.

Spec: BOX-17
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.regime import (
    regime_of,
)
from evote._core.manifest.templates import invented_trustees
from evote.office.election_facts import ElectionFacts
from evote.office.key_notice import read_key_notice
from evote.office.review.set_up import SetUp
from evote.phrases import Phrase
from evote.storage.election.hosting_note import read_hosting_note


def sample_trustees(set_up: SetUp) -> Iterator[Phrase]:
    """Find a template's invented names in a real committee."""
    if set_up.draft.mode == "REAL" and (names := invented_trustees(set_up.draft.policy)):
        yield Phrase(
            "The committee still has the template’s invented names: {names}. They would be sealed, and printed in the "
            "minutes. Enter the real members",
            names=", ".join(names),
        )


def server_key(set_up: SetUp) -> Iterator[Phrase]:
    """Find a server-held key that the regime forbids."""
    if set_up.draft.policy.is_server_held and not regime_of(set_up.draft).allows_server_key:
        yield Phrase("The server may not hold the key of a works council election; name trustees.")


def no_witnesses(set_up: SetUp) -> Iterator[Phrase]:
    """Find a real election without the witnesses that its regime advises."""
    draft = set_up.draft
    if read_hosting_note(set_up.directory):  # a database cannot have any
        return
    if draft.mode == "REAL" and regime_of(draft).advises_witnesses and not draft.witnesses:
        yield Phrase(
            "Witnesses are advised for a civil service election, and it has none. They cosign the public log, to "
            "expose a server that shows different ballot boxes to different people. "
            "See “Be a witness” in docs/options.md"
        )


def exposed_key(set_up: SetUp) -> Iterator[Phrase]:
    """Find a key that an earlier release dealt so that it can leak."""
    if notice := read_key_notice(ElectionFacts(set_up.directory, set_up.now)):
        yield notice
