# SPDX-License-Identifier: GPL-3.0-or-later
"""The row `state` of a board's private table. Its version is that of the table's layout.

Spec: BBD-1, GAP-2
"""

from __future__ import annotations

from collections.abc import Mapping
from hashlib import sha256
from typing import Annotated, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Bytes, Count, Digest, Field, Identifier, Time
from evote._core.protocol.gap_answers import Gaps, has_final_loss, unanswered
from evote.phrases import Phrase

Stage = Literal[
    "new", "seal", "sealed", "open", "vote", "close", "closed", "decrypt", "minutes", "ended", "cancelled"
]
"""A stage that is named like an act awaits the signatures on that act."""


class _Course(Document):
    """What both versions have.

    Attributes:
        secret: Identifies the secret that these tables belong to.
        step: Counts the commits, so that no two states are equal.
        election: The election id, once the seal is signed.
        checkpoint: The log's checkpoint, which the public table must have too.
        documents: The SHA-256 of the row that lists the digests of the record's other files.
        pending: The SHA-256 of the stage's act while it awaits signatures, with those that it has.
        amending: That of an amendment, which may await them at the same time.
        frozen: The latest time of publication whose batch takes no more ballots, or 0.
        published: The latest one whose batch is all in the log, or 0.
        after: While a batch is being published, the leaf hash of its last ballot in the log.
        decrypted: The trustees whose decryption shares have come.
        amendments: How many amendments are in force, if any.
        quorum_at: While minutes that a quorum has signed wait for the other trustees, since when.
        remarks_closed: Whether the minutes take no more remarks or signatures.
    """

    type: Literal["evote/board-state"] = "evote/board-state"
    secret: Digest
    stage: Stage = "new"
    step: Count = 0
    election: Bytes = b""
    checkpoint: Bytes = b""
    documents: Digest = sha256().digest()
    pending: Bytes = b""
    frozen: Time = 0
    published: Time = 0
    after: Bytes = b""
    decrypted: Annotated[tuple[Identifier, ...], Field(max_length=200)] = ()
    amendments: Count | None = None
    quorum_at: Time | None = None
    remarks_closed: Literal[True] | None = None
    amending: Digest | None = None


class State(_Course):
    """Where an election stands.

    Attributes:
        history: A digest that is chained over all steps.
        url: That of the site which runs a real vote, from its seal on.
        late_amendments: How many of the amendments follow the closing, if any.
        has_lasting_rows: Whether release 0.7.0 or an earlier one has taken ballots, under the secret's own key.
        proxies: The SHA-256 of the row of that name, once a proxy has been given.
        abandonment: The number of the event that has declared the vote abandoned.
        paper: The SHA-256 of a paper act that awaits signatures, beside `pending`.
        paper_acts: How many are in force, if any.
        paper_final: Whether the organiser has let a server-held key sign the minutes, which ends all corrections.
        is_corrected: Whether a paper act has followed the result. The stage is then `decrypt` again for a while.
        sheets: What trustees sign for the closing under which the attendance list has left for a paper vote.
        casts_stopped: Whether the last reading of an open box has confirmed that ballots are lost or altered.
    """

    version: Literal[2] = 2
    history: Bytes = b""
    gaps: Gaps = ()
    url: str = ""
    late_amendments: Count | None = None
    has_lasting_rows: Literal[True] | None = None
    proxies: Digest | None = None
    abandonment: Count | None = None
    paper: Digest | None = None
    paper_acts: Count | None = None
    paper_final: Literal[True] | None = None
    is_corrected: Literal[True] | None = None
    sheets: Digest | None = None
    casts_stopped: Literal[True] | None = None

    def after_step(self, private: Mapping[str, bytes | None], **changes: object) -> State:
        """Return the state after a step that writes these private rows. The other fields cover the public ones."""
        new = self.replace(**changes, step=self.step + 1)
        digest = sha256(new.to_bytes())
        for name, data in sorted(private.items()):
            digest.update(b"%s\0%s" % (name.encode(), sha256(data or b"").digest()))
        return new.replace(history=digest.digest())

    @property
    def is_opened(self) -> bool:
        """Whether the vote was opened or cancelled."""
        return self.stage not in ("new", "seal", "sealed", "open")

    @property
    def is_decrypted(self) -> bool:
        """Whether any trustee has decrypted all sums, or the result is published."""
        return bool(self.decrypted) or self.is_counted

    @property
    def is_counted(self) -> bool:
        """Whether the result is published."""
        return self.stage in ("minutes", "ended") or bool(self.is_corrected)

    @property
    def is_over(self) -> bool:
        """Whether the log has ended, or the vote is cancelled."""
        return self.stage in ("ended", "cancelled")

    @property
    def is_cancel_only(self) -> bool:
        """Whether a loss has undone a count or a cancellation, or may have. Once decrypted, it can only go on."""
        return has_final_loss(self.gaps) and not (self.is_decrypted or self.stage == "cancelled")

    @property
    def open_gaps(self) -> Gaps:
        """The gaps that await an answer."""
        if self.stage == "cancelled" or self.is_cancel_only:
            return ()
        return tuple(unanswered(self.gaps))

    @property
    def is_held(self) -> bool:
        """Whether nothing may be published, closed or counted."""
        return bool(self.open_gaps) or self.is_cancel_only

    @property
    def is_interrupted(self) -> bool:
        """Whether the vote would be open, but for its damaged box (BAK-39)."""
        return bool(self.casts_stopped) and self.stage == "vote"

    def is_foreign_to(self, url: str) -> bool:
        """Tell whether the site at a url must leave this vote alone. A process without one is not compared."""
        return bool(url and self.url) and url != self.url and not self.is_over

    def describe_copy(self, url: str) -> Phrase:
        """Say why."""
        return Phrase(
            "This vote belongs to the site at {stored}, so the one at {url} neither serves nor advances it. Correct "
            "the url, unless this database is a copy. If the vote has moved, stop the former site, and continue the "
            "vote with moved_from.",
            stored=self.url,
            url=url,
        )


class StoredState(_Course):
    """The state as releases until 0.7.0 have written it. Their workers refuse a `State`."""

    version: Literal[1] = 1

    def upgraded(self, gaps: Gaps) -> State:
        """Return the same state in the present layout."""
        state = State.make(**dict(self) | {"version": 2, "gaps": gaps})
        if state.stage in ("vote", "close"):
            state = state.replace(has_lasting_rows=True)
        if state.stage == "vote" and state.pending:  # an extension, as release 0.6.0 has stored it
            return state.replace(pending=b"", amending=state.pending)
        return state
