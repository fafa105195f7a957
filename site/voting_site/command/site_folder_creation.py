# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the folder of a new site: settings, secret, pages, and files for Caddy, nginx and systemd."""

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

from evote import RecordFolder
from evote._core.record import paths
from evote.ballot import verify_site_host
from evote.cli.terminal.i18n import translated
from evote.frontend.files import write_durably
from voting_site.command.django_setup import as_click_errors
from voting_site.configuration import FILE, PAGE_SETTINGS_FILE, SECRET_FILE

PACKAGE = Path(__file__).parents[1]


@dataclass(frozen=True)
class SetupOptions:
    """The options of `evote-site setup`. With `settings_page`, an organiser sets name and mail server on a page."""

    host: str
    without_tls: bool
    elections: tuple[Path, ...] = ()
    desk: bool = True
    organiser: str = ""
    emblem: Path | None = None
    accent: str = ""
    support_email: str = ""
    support_phone: str = ""
    alerts_to: tuple[str, ...] = ()
    postgresql: str = ""
    settings_page: bool = False

    @classmethod
    def for_address(cls, address: str) -> SetupOptions:
        """Return the options of a site that `evote-site serve` creates; only a trial on localhost has no TLS."""
        address = address.strip().lower() or f"localhost:{os.environ.get('PORT') or 8000}"
        host = bare_host(address)
        is_local = host.partition(":")[0] in ("localhost", "127.0.0.1") and not address.startswith("https://")
        if address.startswith("http://") and not is_local:
            raise click.ClickException(
                translated("Browsers encrypt ballots only over TLS, or on localhost. Use https://.")
            )
        return cls(f"{host}:8000" if is_local and ":" not in host else host, is_local, settings_page=True)


def bare_host(address: str) -> str:
    """Return the host name and port of an address as people type it."""
    return re.sub("^https?://|/$", "", address.strip().lower())


def is_empty(folder: Path) -> bool:
    """Tell whether a folder is missing, or holds only what a file system or a file manager puts there."""
    return not (folder.exists() and _entries(folder))


def _entries(folder: Path) -> list[Path]:
    return [entry for entry in folder.iterdir() if entry.name not in ("lost+found", ".DS_Store")]


def verify_sealed(election: Path) -> None:
    """Raise ClickException unless the folder holds an election that is sealed, that is, frozen before voting."""
    if not (election / "private").is_dir():
        raise click.ClickException(
            translated("{election} is not an election folder. Make one with: evote new", election=election)
        )
    if not RecordFolder(election / "record").has(paths.SEAL):
        raise click.ClickException(
            translated("{folder} is not sealed yet. See what is due: evote status {folder}", folder=election)
        )


@contextmanager
def new_site(folder: Path, options: SetupOptions) -> Iterator[None]:
    """Write a new site's folder; empty it again if the `with` block fails, so that the command can be repeated."""
    with as_click_errors():
        files = _site_files(folder.absolute(), options)
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        if not is_empty(folder):
            raise click.ClickException(
                translated(
                    "{folder} is not empty. Name a new folder, or edit the {settings} of an existing site.",
                    folder=folder,
                    settings=FILE,
                )
            )
    try:
        for name, data in files.items():
            is_private = name in (FILE, SECRET_FILE, PAGE_SETTINGS_FILE)
            write_durably(folder / name, data, mode=0o600 if is_private else 0o644)
        if options.desk:
            (folder / "elections").mkdir(mode=0o700)
        yield
    except BaseException:
        for entry in _entries(folder):
            shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
        raise


def _site_files(folder: Path, options: SetupOptions) -> dict[str, bytes]:
    host = bare_host(options.host)
    verify_site_host(host)
    for election in options.elections:
        verify_sealed(election)
    emblem = f"emblem{options.emblem.suffix.lower()}" if options.emblem else ""
    name, _, port = host.partition(":")
    settings = vars(options) | {
        "elections": [str(election.absolute()) for election in options.elections],
        "desk": "elections" if options.desk else "",
        "host": host,
        "emblem": emblem,
        "port": int(port) if port and options.without_tls else "",  # a trial has no proxy
    }
    texts = {
        FILE: _fill_template(
            FILE, {key: json.dumps(value, ensure_ascii=False) for key, value in settings.items()}
        ),
        SECRET_FILE: secrets.token_hex(32),
        "evote-site.service": _fill_template(
            "evote-site.service",
            {
                "user": _owner_name(),
                "python": _quote_for_systemd(sys.executable),
                "folder": _quote_for_systemd(str(folder).replace("$", "$$")),  # only arguments have variables
                "writable": " ".join(  # with "-", the site still starts once an election has been removed
                    _quote_for_systemd(f"-{path.resolve()}") for path in (folder, *options.elections)
                ),
            },
        ),
        "nginx.conf": _read_template("nginx.conf").replace("vote.example.org", name),
        "Caddyfile": _read_template("Caddyfile").replace(
            "vote.example.org", name if options.without_tls else host
        ),
    }
    if options.settings_page:
        texts[PAGE_SETTINGS_FILE] = "{}"
    files = {file: text.encode() for file, text in texts.items()}
    files |= {f"pages/{page.name}": page.read_bytes() for page in (PACKAGE / "texts").glob("*.md")}
    return files | ({emblem: options.emblem.read_bytes()} if options.emblem else {})


def _owner_name() -> str:
    """Return the name of the operating-system user who runs this process, or the numeric user id if it has no name.

    The environment is not used: `su` can leave another name there, and a container none at all.
    """
    try:
        return pwd.getpwuid(os.geteuid()).pw_name
    except KeyError:
        return str(os.geteuid())


def _quote_for_systemd(path: str) -> str:
    return json.dumps(path.replace("%", "%%"), ensure_ascii=False)


def _read_template(name: str) -> str:
    return (PACKAGE / "deployment" / name).read_text(encoding="utf-8")


def _fill_template(name: str, values: dict[str, str]) -> str:
    return Template(_read_template(name)).substitute(values)
