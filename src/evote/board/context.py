# SPDX-License-Identifier: GPL-3.0-or-later
"""What every part of a board works with: the secret, the tables, and the act that awaits signatures."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from hashlib import sha256
from typing import Final, NamedTuple

from evote._core.crypto.key_wrapping import WrappingKey
from evote._core.protocol.gaps import Memory
from evote._core.protocol.slot_key import SlotKey
from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.key_share import KeyShare
from evote._core.record.paper import PaperAct
from evote._core.record.quorum_text import describe_need
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import Closing, MinutesAct, Opening, Seal
from evote.board.proxies import Proxies
from evote.board.running import Installation, Running
from evote.board.state import Stage, State
from evote.board.tables import NO_ROWS, Rows, Tables, damaged_row, different_ages
from evote.errors import EncodingError, NotOpen, VerificationError
from evote.keys.sealed_election import SealedElection

ACTS: Final[dict[Stage, type[SignedAct]]] = {
    "seal": Seal,
    "open": Opening,
    "close": Closing,
    "minutes": MinutesAct,
}
ServerTrustee = Callable[[Mapping[str, bytes], str, KeyShare, int], dict[str, bytes]]
"""Given the public rows, a duty, the key share and the time, it makes a trustee's checks and returns their answer."""


class PublishedCopy(NamedTuple):
    """A process's copy of the row `published`.

    Attributes:
        digest: The SHA-256 of the row.
        lines: The row's lines, sorted.
    """

    digest: bytes
    lines: bytes


class Context:
    """One board. Threads can share it.

    Attributes:
        wrapping_keys: What the erasable keys are stored under. `Elections` sets the site's keys.
        memory: The last note that this process has seen; several while threads overlap.
        serves_url: Whether a real vote that has no url yet gets that of `tables`. A command's may be mistyped.
        on_news: Called under the lock after a write that changes the status, and that a scheduler could miss.
        published_copy: Kept only once that row is long.
        proxies_copy: The proxies that were last read, after the digest of their row.
        server_trustee: For a server-held key. `Elections` sets it, since a trustee's tools stand above the board.
        installation: What each pass compares with a sealed software. `Elections` sets it too.
    """

    def __init__(
        self, secret: SealedElection, slot_key: SlotKey, tables: Tables, running: Running | None = None
    ) -> None:
        self.secret = secret
        self.slot_key = slot_key
        self.wrapping_keys: Sequence[WrappingKey] = (WrappingKey(slot_key.key),)
        self.tables = tables
        self.running = running or Running()
        self.memory: set[Memory] = set()
        self.serves_url = False
        self.on_news: Callable[[], None] = lambda: None
        self.published_copy: PublishedCopy | None = None
        self.proxies_copy: tuple[bytes, Proxies] = (b"", {})
        self.server_trustee: ServerTrustee | None = None
        self.installation: Installation | None = None
        self._cached: tuple[bytes, PublicElection] | None = None

    @property
    def election(self) -> PublicElection:
        """The election under its signed seal, with the amendments in force; raises `NotOpen` before that seal."""
        return self.election_at(self.tables.state())

    @property
    def last_election(self) -> PublicElection | None:
        """The latest that was read, if any."""
        cached = self._cached
        return cached[1] if cached else None

    def election_at(self, state: State) -> PublicElection:
        """Return the election as it is in a state."""
        if not state.election:
            raise NotOpen("The trustees have not signed the seal yet.", check="ACT-8")
        # Cached by the digest of the record's files, since a restored database may have another seal or extension.
        cached = self._cached
        if cached is None or cached[0] != state.documents:
            cached = (state.documents, self._read_election(state))
            self._cached = cached
        return cached[1]

    def _read_election(self, state: State) -> PublicElection:
        seal = self.tables.file(paths.SEAL)
        if sha256(seal).digest() != state.election:
            raise damaged_row(f"record/{paths.SEAL}")
        names = [paths.amendment_path(number + 1) for number in range(state.amendments or 0)]
        try:
            acts = tuple(Amendment.from_bytes(self.tables.file(name)) for name in names)
            last = self.last_election
            if last and last.id == state.election and last.amendments == acts:
                return last  # it is verified, and has its tables
            election = replace(self.secret.election, seal=Seal.from_bytes(seal), amendments=acts)
            list(election.course())  # verifies the amendments
        except (EncodingError, VerificationError):  # no verdict on the ballot that is being cast
            raise damaged_row(f"record/{paths.AMENDMENTS}/") from None
        return election

    def pending(self, state: State) -> SignedAct:
        """Return the act of a stage that awaits signatures."""
        return ACTS[state.stage].from_bytes(self._proposed(state.stage, state.pending))

    def pending_minutes(self, state: State) -> MinutesAct:
        """Return that act after the count."""
        return MinutesAct.from_bytes(self._proposed(state.stage, state.pending))

    def pending_amendment(self, state: State) -> Amendment | None:
        """Return the amendment that awaits signatures, if any."""
        if state.amending is None:
            return None
        return Amendment.from_bytes(self._proposed(amendment_name(state), state.amending))

    def pending_paper(self, state: State) -> PaperAct | None:
        """Return the paper act that awaits signatures, if any."""
        if state.paper is None:
            return None
        return PaperAct.from_bytes(self._proposed(paper_name(state), state.paper))

    def _proposed(self, name: str, digest: bytes) -> bytes:
        data = self.tables.public.get(act_path(name), b"")
        if sha256(data).digest() != digest:
            raise different_ages()
        return data

    def has_quorum(self, act: SignedAct) -> bool:
        """Tell whether enough trustees have signed an act."""
        return not describe_need(self.secret.election.keys, act.signers)

    def propose(
        self, state: State, stage: Stage, act: SignedAct, public: Rows = NO_ROWS, private: Rows = NO_ROWS
    ) -> None:
        """Store an act for the trustees to sign, in place of any earlier one, together with other rows."""
        rows = {**public, act_path(stage): act.to_bytes()}
        quorum_at = state.quorum_at if act.signatures else None  # changed minutes get the whole wait again
        self.tables.commit(state, rows, private, stage=stage, pending=act.digest(), quorum_at=quorum_at)

    def propose_amendment(self, state: State, act: Amendment, private: Rows = NO_ROWS) -> None:
        """Store an amendment likewise."""
        rows = {act_path(amendment_name(state)): act.to_bytes()}
        self.tables.commit(state, rows, private, amending=act.digest())


def amendment_name(state: State) -> str:
    """Return the name under which the next amendment is proposed."""
    return f"amend-{(state.amendments or 0) + 1}"


def paper_name(state: State) -> str:
    """Return the name under which the next paper act is proposed."""
    return f"paper-{(state.paper_acts or 0) + 1}"


def act_path(name: str) -> str:
    """Return the name of the public row that holds an act while it awaits signatures, as in an export (EXC-4)."""
    return f"acts/{name}.json"
