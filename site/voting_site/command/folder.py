# SPDX-License-Identifier: GPL-3.0-or-later
"""Writing the folder of a new site."""

from __future__ import annotations

import json
import os
import pwd
import re
import secrets
import shutil
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from string import Template

import click

from evote.ballot.qr import verify_host
from evote.board.record_folder import RecordFolder
from evote.errors import EvoteError
from evote.record import layout
from evote.storage.files import write_durably
from voting_site.configuration import FILE, SECRET_FILE

PACKAGE = Path(__file__).parents[1]


@dataclass(frozen=True)
class Order:
    """The options of `evote-site setup`."""

    elections: tuple[Path, ...]
    desk: bool
    host: str
    organiser: str
    emblem: Path | None
    accent: str
    support_phone: str
    alerts_to: tuple[str, ...]
    postgresql: str
    without_tls: bool


def verify_sealed(election: Path) -> None:
    """Refuse a folder that is not a sealed election."""
    if not (election / "private").is_dir():
        raise click.ClickException(f"{election} is not an election folder. Make one with: evote new")
    if not RecordFolder(election / "record").has(layout.SEAL):
        raise click.ClickException(f"{election} is not sealed yet. See what is due: evote status {election}")


@contextmanager
def new_site(folder: Path, order: Order) -> Iterator[None]:
    """Write a site's folder, and empty it again if what follows fails, so that the command can simply be repeated."""
    try:
        files = _files(folder.absolute(), order)
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        if any(folder.iterdir()):
            raise click.ClickException(
                f"{folder} is not empty. Name a new folder, or edit the {FILE} of an existing site."
            )
    except (EvoteError, OSError) as error:
        raise click.ClickException(str(error)) from None
    try:
        for name, data in files.items():
            write_durably(folder / name, data, mode=0o600 if name in (FILE, SECRET_FILE) else 0o644)
        if order.desk:
            (folder / "elections").mkdir(mode=0o700)
        yield
    except BaseException:
        for made in folder.iterdir():
            shutil.rmtree(made) if made.is_dir() else made.unlink()
        raise


def _files(folder: Path, order: Order) -> dict[str, bytes]:
    host = re.sub("^https?://|/$", "", order.host.strip().lower())
    verify_host(host)
    for election in order.elections:
        verify_sealed(election)
    emblem = f"emblem{order.emblem.suffix.lower()}" if order.emblem else ""
    name, _, port = host.partition(":")
    settings = vars(order) | {
        "elections": [str(one.absolute()) for one in order.elections],
        "desk": "elections" if order.desk else "",
        "host": host,
        "emblem": emblem,
        "port": int(port) if port and order.without_tls else "",  # a trial has no proxy
    }
    texts = {
        FILE: _filled(FILE, {key: json.dumps(value, ensure_ascii=False) for key, value in settings.items()}),
        SECRET_FILE: secrets.token_hex(32),
        "evote-site.service": _filled(
            "evote-site.service",
            {
                "user": _user(),
                "python": _for_systemd(sys.executable),
                "folder": _for_systemd(str(folder).replace("$", "$$")),  # only arguments have variables
            },
        ),
        "nginx.conf": _model("nginx.conf").replace("vote.example.org", name),
    }
    files = {file: text.encode() for file, text in texts.items()}
    files |= {f"pages/{page.name}": page.read_bytes() for page in (PACKAGE / "texts").glob("*.md")}
    return files | ({emblem: order.emblem.read_bytes()} if order.emblem else {})


def _user() -> str:
    """Return who owns the new files. `su` can leave another name in the environment, and a container none at all."""
    try:
        return pwd.getpwuid(os.geteuid()).pw_name
    except KeyError:
        return str(os.geteuid())


def _for_systemd(path: str) -> str:
    return json.dumps(path.replace("%", "%%"), ensure_ascii=False)


def _model(name: str) -> str:
    return (PACKAGE / "deployment" / name).read_text(encoding="utf-8")


def _filled(name: str, values: dict[str, str]) -> str:
    return Template(_model(name)).substitute(values)
