# SPDX-License-Identifier: GPL-3.0-or-later
"""The join file, which carries to a further server what the mirror does not.

SRV-32: A join file holds the site key, the databases' connection strings, the site's secret, the backup key, the
settings and any OpenID client certificate with its key. It holds no delivery key and no key of an election.

SRV-33: Joining refuses unknown fields and file names, a file that other users can access, and a folder that is
neither empty nor of this site.

Spec: SRV-32, SRV-33
"""

from __future__ import annotations

import hmac
import re
from contextlib import closing
from pathlib import Path
from typing import Annotated, Final, Literal

from click import ClickException, UsageError
from pydantic import AfterValidator, BaseModel, ConfigDict, Field

from evote._core.encoding.text_decoding import decode_text
from evote.cli.terminal.i18n import translated
from evote.errors import REFUSALS
from evote.frontend.files import make_folder, remove_file, write_durably
from evote.standby import Mirror, SharedFolder
from evote.storage.election.outside_record import verify_outside_record
from evote.storage.files import exists, is_file, read_bounded
from voting_site.backup.key import KEY_FILE, backup_key
from voting_site.backup.unpacking import fit_service_file, is_unfinished, with_settings
from voting_site.command.sharing.creation import (
    create_shared_site,
    finish_creation,
    require_shared_site,
    shared_site,
)
from voting_site.command.sharing.databases import verify_requirements
from voting_site.command.site_folder_creation import SetupOptions, is_empty
from voting_site.configuration import FILE
from voting_site.settings_file import parse_settings

_JOINING: Final = ".server/joining"
_MAX_BYTES: Final = 16 << 20
_OWN_SETTINGS: Final = ("ADDRESS", "PORT", "HEALTH_ADDRESS", "HEALTH_PORT")
_CERTIFICATE_FILES: Final = {"OPENID_CERTIFICATE": "openid.pem", "OPENID_KEY": "openid-key.pem"}
"""Their names on the joining server, which writes no file whose name it does not know."""
_Database = Annotated[str, Field(pattern="^(site|register|box|files)$")]
_CARRIED: Final = re.compile(
    r"settings\.toml|secret|backup\.(key|tested)|Caddyfile|nginx\.conf|evote-site\.service"
    r"|emblem\.\w+|openid(-key)?\.pem|\w+\.py"
)


def _site_files(files: dict[str, bytes]) -> dict[str, bytes]:
    if not ({FILE, KEY_FILE} <= set(files) and all(map(_CARRIED.fullmatch, files))):
        raise ValueError("not the files of a site")
    return files


class _JoinFile(BaseModel):
    model_config = ConfigDict(
        frozen=True, strict=True, extra="forbid", ser_json_bytes="hex", val_json_bytes="hex"
    )

    type: Literal["evote/join"]
    version: Literal[1]
    site: str
    site_key: Annotated[bytes, Field(min_length=32, max_length=32)]
    databases: Annotated[dict[_Database, str], Field(min_length=4)]
    files: Annotated[dict[str, bytes], AfterValidator(_site_files)]


def prepare_folder(site: Path, options: SetupOptions, service: str, join_file: Path | None) -> None:
    """Do what `serve --postgresql` or `serve --join` asks for, and refuse to serve an unfinished folder."""
    if service and join_file:
        raise UsageError(
            translated("--postgresql is for the first server, and --join for the second: give only one.")
        )
    if join_file:
        join_site(site, join_file)
    verify_finished(site)
    if service:
        create_shared_site(site, options, service)
    elif shared_site(site):
        finish_creation(site)


def write_join_file(site: Path, file: Path) -> None:
    """Write the secret file with which another server joins a shared site."""
    verify_outside_record(file)
    shared = require_shared_site(site)
    verify_finished(site)
    if SharedFolder.find(file):
        raise ClickException(
            translated(
                "Name a file outside {site}, whose files go into the database and the backups.", site=site
            )
        )
    if exists(file) and not _read(file):
        raise ClickException(translated("{file} exists and is not a join file: name a new file.", file=file))
    finish_creation(site)
    backup_key(site)  # or each server would make its own
    names = (path.name for path in site.iterdir() if is_file(path))
    files = {name: read_bounded(site / name, _MAX_BYTES) for name in names if _CARRIED.fullmatch(name)}
    changes, values = dict.fromkeys(_OWN_SETTINGS, ""), parse_settings(decode_text(files[FILE]))
    for setting, name in _CERTIFICATE_FILES.items():
        if path := values.get(setting):
            files[name] = read_bounded(site / str(path), _MAX_BYTES)
            changes[setting] = name
    files[FILE] = with_settings(files[FILE], changes)
    content = _JoinFile(
        type="evote/join",
        version=1,
        site=str(site.absolute()),
        site_key=shared.site_key(),
        databases=shared.databases(),
        files=files,
    ).model_dump_json()
    if len(content) > _MAX_BYTES:
        raise ClickException(
            translated("The emblem and the settings are too large for a join file: keep them under 8 MB.")
        )
    write_durably(file, content.encode(), mode=0o600)


def verify_finished(site: Path) -> None:
    """Refuse a folder whose restore or joining was interrupted."""
    if is_unfinished(site):
        raise ClickException(
            translated("The restore into {site} is unfinished: repeat evote-site restore.", site=site)
        )
    if is_file(site / _JOINING):
        raise ClickException(
            translated("{site} has not finished joining: repeat evote-site serve with --join.", site=site)
        )


def _read(file: Path) -> _JoinFile | None:
    try:
        return _JoinFile.model_validate_json(decode_text(read_bounded(file, _MAX_BYTES)))
    except (ValueError, *REFUSALS):  # their texts would quote secrets
        return None


def join_site(site: Path, file: Path) -> None:
    """Fill an empty folder as a further server of a shared site. Safe to repeat, also once the file is deleted."""
    shared, is_interrupted = shared_site(site), is_file(site / _JOINING)
    if not exists(file):
        if shared and not is_interrupted:
            return
        raise ClickException(
            translated(
                "{file} does not exist. Write it on the other server: evote-site share SITE FILE", file=file
            )
        )
    if not (joined := _read(file)):
        raise ClickException(
            translated(
                "{file} is not a join file of this release: write it again with evote-site share.", file=file
            )
        )
    if file.stat().st_mode & 0o077:
        raise ClickException(
            translated(
                "{file} holds the site's keys, and is open to other users: chmod 600 {file}", file=file
            )
        )
    if shared and not hmac.compare_digest(shared.site_key(), joined.site_key):
        raise ClickException(
            translated("{site} belongs to another site than {file}: name a new folder.", site=site, file=file)
        )
    if shared and not is_interrupted:
        return
    if not (is_interrupted or is_empty(site)):
        raise ClickException(
            translated("{site} is not empty, and joining overwrites nothing: name a new folder.", site=site)
        )
    verify_requirements(joined.databases)  # this server has a pg_service.conf of its own
    make_folder(site, mode=0o700)
    make_folder(SharedFolder(site).server, mode=0o700)
    write_durably(site / _JOINING, b"")
    if not shared:
        for name, data in joined.files.items():
            write_durably(site / name, data, mode=0o600)
        fit_service_file(site.absolute(), joined.site)
        SharedFolder.create(site, joined.databases, joined.site_key)
    with closing(Mirror(site)) as mirror:
        mirror.catch_up()
    remove_file(site / _JOINING)
