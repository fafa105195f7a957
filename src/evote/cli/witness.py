# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for witnesses: new, serve, cosign."""

from __future__ import annotations

import socket
from pathlib import Path

import click

from evote._core.crypto.signed_notes import NoteKey
from evote._core.record.sealed_election_data import PublicElection
from evote.cli.terminal.console import say, say_digest
from evote.cli.terminal.i18n import Refusal
from evote.cli.terminal.options import FOLDER_PATH, OUT_FILE, OrderedGroup
from evote.errors import EncodingError, ParameterError, WrongFile, reason_of
from evote.phrases import printable
from evote.storage.election.record_folder import RecordFolder, log_key
from evote.storage.election.witness.client import cosign_record
from evote.storage.election.witness.server import KEY_FILE, Witness, WitnessApp
from evote.storage.files import is_file, is_folder, write_durably

_MAX_REQUESTS = 64
witness_folder_argument = click.argument("folder", type=FOLDER_PATH)


@click.group(cls=OrderedGroup)
def witness() -> None:
    """A witness: cosigns the log of an election, so that no ballot is confirmed in another one."""


@witness.command()
@witness_folder_argument
@click.option(
    "--name", required=True, help="Name of the witness, e.g. observer.example/evote; without spaces."
)
def new(folder: Path, name: str) -> None:
    """Create a witness's folder with its key, and print the key for the manifest.

    Never restore the folder from a backup: a witness that has lost its state could cosign two histories.

    Example: evote witness new witness --name observer.example/evote
    """
    key = Witness.create(folder, name)
    say("Give this text to the committee, for 'witnesses' in the manifest:")
    say(key.to_text())
    say("Next, when the election is sealed: evote witness serve {folder} --log KEY_OR_RECORD", folder=folder)


@witness.command()
@witness_folder_argument
@click.option("--log", "logs", multiple=True, required=True, metavar="KEY_OR_RECORD",
              help="A log to witness: its key as text, or a record. Can be repeated.")  # fmt: skip
@click.option("--listen", default="127.0.0.1:8765", show_default=True, metavar="HOST:PORT")
def serve(folder: Path, logs: tuple[str, ...], listen: str) -> None:
    """Cosign each checkpoint received, provided it extends the last one.

    Put an HTTPS server in front of it. It can be stopped at any time, in any way.

    Example: evote witness serve witness --log record --listen 127.0.0.1:8765
    """
    try:
        import uvicorn
    except ImportError:
        raise Refusal("A witness on the web needs uvicorn; to install it: pip install uvicorn") from None

    _verify_is_witness(folder)
    served = Witness(folder, [_log_key(text) for text in logs])
    listener = _listening_socket(listen)
    host, port = listener.getsockname()[:2]
    address = f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"
    say("{name} is listening on {address}", name=served.key.name, address=address)
    config = uvicorn.Config(
        WitnessApp(served), log_level="warning", access_log=False, server_header=False,
        limit_concurrency=_MAX_REQUESTS,
        http="h11",  # httptools, if it is installed, would take headers of any length
    )  # fmt: skip
    uvicorn.Server(config).run(sockets=[listener])


def _verify_is_witness(folder: Path) -> None:
    """Raise `WrongFile` unless the folder holds the signing key of a witness, who cosigns the public log."""
    if not is_file(folder / KEY_FILE):
        raise WrongFile(
            "{folder} holds no witness; create one with: evote witness new {folder} --name NAME",
            folder=printable(folder),
            check="BRD-5",
        )


def _log_key(text: str) -> NoteKey:
    """Return the public key that verifies a log's checkpoints, given either as text or as the path of a record."""
    if not is_folder(Path(text)):
        try:
            return NoteKey.from_text(text)
        except EncodingError as error:
            raise EncodingError(
                "{text}: there is no such record, and it is not the text of a key.",
                text=printable(text),
                check=error.check,
            ) from None
    return _introduce_log(RecordFolder(text).election())


def _introduce_log(election: PublicElection) -> NoteKey:
    """Print the name of the public log that a witness will cosign and the id of its election; return the log's key."""
    key = log_key(election)
    say_digest(election.id, "Log {name}. Election id, to compare aloud with the committee:", name=key.name)
    return key


def _listening_socket(listen: str) -> socket.socket:
    """Return a socket that listens on HOST:PORT; raise `Refusal` if the address cannot be used."""
    host, _, port = listen.rpartition(":")
    host = host.removeprefix("[").removesuffix("]")
    if not host or not port.isascii() or not port.isdigit() or int(port) >= 1 << 16:
        raise ParameterError("Give the address as HOST:PORT, as in 127.0.0.1:8765.")
    try:
        family = socket.AF_INET6 if ":" in host else socket.AF_INET
        return socket.create_server((host, int(port)), family=family)
    except OSError as error:  # another address is needed
        raise Refusal("{address}: {reason}.", address=printable(listen), reason=reason_of(error)) from None


@witness.command()
@witness_folder_argument
@click.argument("record", type=FOLDER_PATH)
@click.option("--out", default="cosignature.txt", show_default=True,
              type=OUT_FILE, help="Where to write the cosignature.")  # fmt: skip
def cosign(folder: Path, record: Path, out: Path) -> None:
    """Cosign the checkpoint of a local record, without a network.

    Example: evote witness cosign witness record
    """
    _verify_is_witness(folder)
    files = RecordFolder(record)
    election = files.election()
    key = _introduce_log(election)
    note = cosign_record(Witness(folder, [key]), files, election)
    write_durably(out, note)
    say(note.decode().rstrip("\n"))
    say("Written to {path}. Next, on the committee's machine: evote board cosign DIR {path}", path=out)
