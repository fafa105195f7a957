# SPDX-License-Identifier: GPL-3.0-or-later
"""An uploaded table of proxies: imported at once if it is clear, and otherwise kept until the organiser answers."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from contextlib import suppress
from typing import Any, Final

from django.utils.translation import gettext as _

from evote.errors import ParameterError
from evote.frontend.files import make_folder, remove_file, write_durably
from evote.notices import collect_notices, notice
from evote.office.box.proxies import OmittedProxiesError
from evote.office.readers.doubts import in_all_languages
from evote.office.readers.proxies.table import MAX_PROXIES_BYTES, read_proxy_table
from evote.storage.files import hold_lock, read_bounded
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.column_menus import TablePreview
from voting_site.desk.election_folders import DeskElection, read_json, write_json
from voting_site.form_validation import FormError

_FILE: Final = "proxies-upload"
_PREVIEW: Final = "proxies-preview.json"
_LOCK: Final = "proxies.lock"


def read(desk_election: DeskElection, name: str, data: bytes) -> None:
    """Import a new file, or keep it if there is something to ask."""
    make_folder(desk_election.desk_path(""), mode=0o700)  # an election made by commands has none
    with hold_lock(desk_election.desk_path(_LOCK)):
        _read(desk_election, name, TableReader(data))


def read_again(desk_election: DeskElection, form: Mapping[str, Any]) -> None:
    """Read the file that was kept, as the submitted menus and boxes say."""
    make_folder(desk_election.desk_path(""), mode=0o700)
    with hold_lock(desk_election.desk_path(_LOCK)):
        stored = read_json(desk_election.desk_path(_PREVIEW))
        if not stored or stored["upload"] != form.get("upload"):
            raise FormError(_("This is no longer possible."))
        preview = TablePreview(**stored["preview"])
        options, earlier = preview.options_from(form), preview.options["choices"]
        # A menu that nobody touched must not switch off the comparison of numbers with names.
        options["choices"] = {
            name: choice
            for name, choice in options["choices"].items()
            if choice != "" or name in preview.positions or name in earlier
        }
        data = read_bounded(desk_election.desk_path(_FILE), MAX_PROXIES_BYTES)
        # The answer covers only the proxies that the question named.
        is_current = stored.get("in_force") == desk_election.office.proxies()
        keep_others = {"keep": True, "revoke": False}.get(form["columns"]) if is_current else None
        _read(desk_election, stored["file"], TableReader(data, **options), keep_others=keep_others)


def _read(
    desk_election: DeskElection, name: str, reader: TableReader, *, keep_others: bool | None = None
) -> None:
    office = desk_election.office
    discard(desk_election)
    with collect_notices(alone=True), suppress(ParameterError):  # the import below reports the same
        read_proxy_table(reader, office.voters(), Faults("{reason}", "PRX-2", "proxies"))
    preview = TablePreview.of(reader)
    if preview.headings and preview.is_unclear:
        _keep(desk_election, name, reader.data, preview)
        return
    try:
        with collect_notices(alone=True) as noticed:
            office.import_proxies(reader, keep_others=keep_others)
    except OmittedProxiesError as error:
        omitted = in_all_languages(error.named)
        _keep(desk_election, name, reader.data, preview, omitted=omitted, in_force=office.proxies())
        return
    except ParameterError:
        if preview.headings:
            _keep(desk_election, name, reader.data, preview)
        raise
    for remark in (reader.lines.describe_people(), preview.describe(_labels()), *noticed.sentences.values()):
        notice("{remark}", remark=remark)


def _keep(
    desk_election: DeskElection, name: str, data: bytes, preview: TablePreview, **question: object
) -> None:
    write_durably(desk_election.desk_path(_FILE), data, mode=0o600)
    stored = {"file": name, "upload": secrets.token_hex(8), "preview": vars(preview), **question}
    write_json(desk_election.desk_path(_PREVIEW), stored)


def discard(desk_election: DeskElection) -> None:
    """Delete the file that was kept, and its preview."""
    for name in (_PREVIEW, _FILE):
        remove_file(desk_election.desk_path(name))


def context(desk_election: DeskElection) -> dict[str, Any]:
    """Return what the page shows of a file that was kept."""
    if not (stored := read_json(desk_election.desk_path(_PREVIEW))):
        return {}
    shown = TablePreview(**stored["preview"]).context(_labels())
    omitted = stored.get("omitted", {}).get(language())
    return shown | {"file": stored["file"], "upload": stored["upload"], "omitted": omitted}


def _labels() -> dict[str, str]:
    return {
        "giver": _("Giver"),
        "giver_first_name": _("Giver’s first name"),
        "giver_number": _("Giver’s number"),
        "holder": _("Proxy holder"),
        "holder_first_name": _("Proxy holder’s first name"),
        "holder_number": _("Proxy holder’s number"),
        "received_from": _("Proxies received from"),
    }
