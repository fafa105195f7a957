# SPDX-License-Identifier: GPL-3.0-or-later
"""Every exception that crosses the public interface.

A refusal says that the caller is at fault (`ParameterError`, `StateError`, `WrongFile`, `EncodingError`, the voting
errors), that a live counterpart is (`ProtocolError`), or that published evidence does not check (`VerificationError`).
`CouldNotCheck` says that a machine failed, and nothing of anybody. `check` is an identifier of the specification,
`subject` the file, entry or person concerned.
"""

from __future__ import annotations

import errno
from typing import Final, LiteralString

from evote.phrases import Phrase


class EvoteError(Exception):
    """Root of all errors of this library.

    Args:
        message: One sentence that says what is wrong and what to do, as a template: `{name}` stands for a value.
            Or a text that is there already. Never holds a secret.
        check: Identifier of the specification's rule that was broken, or "".
        subject: The file, entry, contest or person concerned, or "".
        values: What fills the template.

    Attributes:
        phrase: The sentence, to be rendered in the reader's language; `str` of the error is English.

    Spec: LNG-1
    """

    def __init__(
        self, message: LiteralString | Phrase, *, check: str = "", subject: str = "", **values: object
    ) -> None:
        self.phrase = Phrase(message, **values) if isinstance(message, str) else message
        super().__init__(str(self.phrase))
        self.check = check
        self.subject = subject


_GONE: Final = Phrase(
    "the medium does not answer; if it was pulled out, put it back and run the command again"
)
_SYSTEM: Final = {
    errno.EACCES: Phrase("Permission denied"),
    errno.EADDRINUSE: Phrase("Address already in use"),
    errno.EEXIST: Phrase("File exists"),
    errno.EIO: _GONE,
    errno.EISDIR: Phrase("Is a directory"),
    errno.ELOOP: Phrase("Too many levels of symbolic links"),
    errno.EMFILE: Phrase("Too many open files"),
    errno.ENAMETOOLONG: Phrase("File name too long"),
    errno.ENOENT: Phrase("No such file or directory"),
    errno.ENODEV: _GONE,
    errno.ENXIO: _GONE,
    errno.ENOSPC: Phrase("No space left on device"),
    errno.ENOTDIR: Phrase("Not a directory"),
    errno.EPERM: Phrase("Operation not permitted"),
    errno.EROFS: Phrase("Read-only file system"),
    errno.ESTALE: _GONE,
}
"""The system's reasons that people meet; others are said in the system's words."""


def reason_of(error: OSError) -> Phrase | str:
    """Return why the system refused, for people."""
    if isinstance(error, EvoteError):
        reason = error.phrase.values.get("reason")
        return reason if isinstance(reason, Phrase | str) else error.phrase
    return _SYSTEM.get(error.errno or 0) or error.strerror or str(error)


class ParameterError(EvoteError, ValueError):
    """The caller's value is outside its documented range."""


class StateError(EvoteError, RuntimeError):
    """The operation is out of order: too early, too late, or done already."""


class StorageError(EvoteError, OSError):
    """A file or database cannot be used. Unless it is a `WrongFile`, this says nothing of what it holds."""


class WrongFile(StorageError):
    """The system has answered: the file is missing, exists already, is too long, or is another kind of thing."""


class CouldNotCheck(StorageError):
    """Neither right nor wrong: a disk, a database, a network or the memory failed. Try again.

    Spec: ANS-1
    """


class EncodingError(EvoteError, ValueError):
    """The bytes are not the canonical form of the expected object."""


class NotEligible(EvoteError):
    """The voter is not on the roll of this contest."""


class AlreadyVoted(EvoteError):
    """The voter's one ballot in this contest is in the box already."""


class NotOpen(StateError):
    """The vote is not open now."""


class InvalidBallot(EvoteError):
    """The ballot is refused; nothing was recorded."""


class ProtocolError(EvoteError):
    """A live counterpart broke the protocol."""


class FaultyTrustee(ProtocolError):
    """A trustee's contribution does not check; `subject` names the trustee."""


class FaultyBoard(ProtocolError):
    """The board showed something that an honest board does not show."""


class VerificationError(EvoteError):
    """Published evidence does not check; says nothing about who is at fault."""


class InvalidProof(VerificationError):
    """A zero-knowledge proof does not verify."""


class InvalidSignature(VerificationError):
    """A signature does not verify under the key that is pinned for it."""


class BoardInconsistency(VerificationError):
    """Log, entries and checkpoints do not belong together."""


class TallyMismatch(VerificationError):
    """Sums, openings, counts or seats are not what the record gives."""


REFUSALS: Final = (
    ParameterError,
    StateError,
    WrongFile,
    EncodingError,
    NotEligible,
    AlreadyVoted,
    InvalidBallot,
    ProtocolError,
    VerificationError,
)
"""All errors but the third answer: what to catch where something is concluded from an error."""
_ABOUT_THE_FILE: Final = (
    errno.ENOENT,
    errno.ENOTDIR,
    errno.EISDIR,
    errno.EEXIST,
    errno.ELOOP,
    errno.ENAMETOOLONG,
)


def is_about_the_file(error: OSError) -> bool:
    """Tell whether the system says what is there under a name; any other error is about the machine.

    Spec: ANS-1
    """
    return isinstance(error, WrongFile) or error.errno in _ABOUT_THE_FILE


def storage_error(
    error: OSError, sentence: LiteralString, /, *, check: str = "", subject: str = "", **values: object
) -> StorageError:
    """Return this library's error for one of the system; `{reason}` in the sentence stands for the system's."""
    kind = WrongFile if is_about_the_file(error) else CouldNotCheck
    return kind(sentence, reason=reason_of(error), check=check, subject=subject, **values)
