# SPDX-License-Identifier: GPL-3.0-or-later
"""`TrusteeDevice`: a trustee whose files come and go as bytes. Its checks are those of `Trustee`.

Spec: BBD-6
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Final

from evote._core.encoding.times import posix_seconds
from evote._core.protocol.sum_verification import VerifiedClosing
from evote._core.record import paths
from evote._core.record.key_share import KeyShare, verify_own_share
from evote._core.record.keys import KeyRecord
from evote.errors import CouldNotCheck, ParameterError, StateError, verify_type
from evote.office.trustee.api import Trustee
from evote.office.trustee.decisions import add_decisions, read_decisions
from evote.office.trustee.others_decryptions import note_decrypted
from evote.office.trustee.proposal import Proposal, read_verified_closing, signable_acts
from evote.office.trustee.task import Task, facts_of, folder_of
from evote.office.trustee.task_building import make_task
from evote.storage.election.acts_awaiting_signatures import MINUTES, OPEN, ActsFolder
from evote.storage.file_location_type import Location, LocationLike, StoragePath, as_location
from evote.storage.files import read_files
from evote.storage.folder import FolderStorage
from evote.storage.memory import MemoryStorage
from evote.verify.report import no_progress

_SHOWN: Final = ("record/", "acts/")


class TrusteeDevice:
    """A trustee's side of a `Board`: it verifies the public files, and then signs or decrypts.

    It remembers what it has seen, signed and refused, and so decrypts only one box. Keep the same `memory` from the
    seal to the minutes.

    To bundle a program with PyInstaller, pass `--copy-metadata gmpy2 --collect-data evote --hidden-import tzdata`.
    Without the second option, French texts come out in English.

    Args:
        share: The trustee's key share, from `decrypt_share`; secret.
        memory: A folder or a `Storage` of this trustee's own. Only a test election can do without.
    """

    def __init__(self, share: KeyShare, memory: LocationLike | None = None) -> None:
        verify_type("share", share, KeyShare)
        if isinstance(memory, Mapping):  # it would be copied, and never written
            raise ParameterError("Pass `memory` as a folder or a Storage.", argument="memory", check="SHR-5")
        folder = as_location(MemoryStorage() if memory is None else memory)
        # As a path, the folder would get only a part of the memory, and the user's state folder the rest.
        self._memory = (
            folder if isinstance(folder, StoragePath) else StoragePath(FolderStorage(folder.absolute()))
        )
        self._forgets = type(self._memory.storage) is MemoryStorage
        self._share = share
        self._share_file = self._memory / f"{share.trustee.id}.share"

    def review(
        self, files: Mapping[str, bytes], now: datetime | float, *, decrypted: Iterable[str] = ()
    ) -> Task:
        """Verify a board's public files, and return what they ask this trustee to sign or to decrypt.

        Show the trustee the task's `summary()`, and meet its `needs`.

        Args:
            files: `Board.public`, or a copy of it; untrusted.
            now: By the trustee's own clock: a datetime with a time zone, or POSIX seconds.
            decrypted: The ids of the trustees who have already decrypted, which the public files do not show. Going on
                without the fingerprint of one of them then takes a decision (RMT-11).

        Raises:
            StateError: Nothing is asked (ACT-8), or a check refuses; `check` names the rule.
            VerificationError: The files are invalid, or contradict what this device has seen.
            ParameterError: The election is real, and this device has no lasting memory (SHR-5).
        """
        verify_type("files", files, Mapping)
        seconds = posix_seconds("now", now)
        shown = {
            name: data for name, data in files.items() if isinstance(name, str) and name.startswith(_SHOWN)
        }
        folder = as_location(MemoryStorage(shown))
        subject = self._verify(folder, seconds)
        verify_own_share(subject.election.keys, self._share)
        note_decrypted(folder, _trustee_ids(subject.election.keys, decrypted))
        if self._forgets and subject.election.manifest.mode == "REAL":
            raise ParameterError(
                "In a real election, give the device a memory that outlasts the process.",
                argument="memory",
                check="SHR-5",
            )
        trustee = self._share.trustee.id
        return make_task(
            folder,
            subject,
            self._share_file,
            trustee,
            clock=lambda: seconds,
            is_from_server=True,
            has_share=True,
        )

    def _verify(self, folder: Location, now: int) -> Proposal | VerifiedClosing:
        acts = ActsFolder(folder)
        names = list(signable_acts(acts))
        # An opening that a quorum has signed stays proposed until its hour, and must not hide an amendment.
        if (
            len(names) > 1
            and OPEN in names
            and not acts.signatures_received(OPEN, acts.election_of(OPEN).keys).need
        ):
            names.remove(OPEN)
        if names:
            if names[0] == MINUTES:  # minutes that omit this trustee's decision get a warning
                election = acts.record.election()
                add_decisions(folder, election, read_decisions(self._memory, election))
            return Proposal.read(folder, names[0], clock=lambda: now)
        if acts.record.has(paths.CLOSE) and not acts.record.has(paths.END):
            return read_verified_closing(folder, 1, no_progress)
        raise StateError(
            "These files ask for nothing. Review `board.public` when `advance` has returned 'trustees'.",
            check="ACT-8",
        )

    def answer(self, task: Task) -> dict[str, bytes]:
        """Make every check again, sign or decrypt, and return the files for `Board.receive`. None is secret.

        In a test election, a device without a memory states by itself that no fingerprint has come.

        Raises:
            StateError: The task still has `needs`, or a check refuses.
            CouldNotCheck: The memory cannot be written, so nothing is returned (RMT-11, RMT-22).
        """
        verify_type("task", task, Task)
        verify_own_share(task.election.keys, self._share)
        if not self._has_reviewed(task):  # its checks and its outcome would be in another memory
            raise ParameterError(
                "Answer a task that this device has reviewed.", argument="task", check="SHR-5"
            )
        if self._forgets and "fingerprints" in task.needs:
            task = task.with_fingerprints([])
        facts = facts_of(task)
        out = as_location(MemoryStorage())
        trustee = Trustee(
            folder_of(task), self._share_file, task.election.keys, self._share, out, facts.clock
        )
        trustee.perform(task)
        if not facts.memory.is_saved:
            raise CouldNotCheck(
                "{folder} cannot be written, so this device would forget its answer. Mend that, and start it again.",
                folder=str(self._memory),
                check="RMT-11",
            )
        add_decisions(self._memory, task.election, facts.decisions)
        return read_files(out)

    def _has_reviewed(self, task: Task) -> bool:
        theirs = facts_of(task).memory.share_file
        own = self._share_file
        if not isinstance(theirs, StoragePath) or theirs.key != own.key:
            return False
        if type(theirs.storage) is FolderStorage and type(own.storage) is FolderStorage:
            return theirs.storage.root == own.storage.root
        return theirs.storage is own.storage


def _trustee_ids(keys: KeyRecord, given: Iterable[str]) -> list[str]:
    """Refuse anything but ids, since a mistyped one would silently drop the question about that trustee."""
    verify_type("decrypted", given, Iterable)
    ids = list(given)
    known = [trustee.id for trustee in keys.trustees]
    if any(trustee not in known for trustee in ids):
        raise ParameterError(
            "Pass `decrypted` as a list of trustees' ids.", argument="decrypted", check="RMT-11"
        )
    return ids
