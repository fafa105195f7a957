# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that pass between the desk and the bureau's issuer of voting codes (ELG-3)."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from typing import Final

from django.core.files.uploadedfile import UploadedFile
from django.utils.translation import gettext as _

from evote._core.encoding.csv_writing import write_table
from evote._core.manifest.regime import SECOND_ROUND_SUFFIX
from evote._core.record.roll import RegisteredVoter
from evote.encoding import decode_base64url
from evote.errors import REFUSALS
from evote.office.setup.election_folder_creation import voters_without_key
from evote.storage.credentials.files import MAX_FILE_BYTES, VoterKeys
from evote.storage.tables.postal_columns import postal_address
from voting_site.desk import exposed_keys
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import issued_numbers, voter_import
from voting_site.desk.roll.voter_table import VoterTable
from voting_site.desk.roll.voter_table_warnings import abbreviated
from voting_site.form_validation import FormError, exposed_codes, read_upload, translated

_PDF_OR_ZIP: Final = (b"%PDF", b"PK\3\4")


def commands(desk_election: DeskElection) -> dict[str, str]:
    """Return the issuer's commands by name. In a second round, only notes name that round's origin (ELG-2)."""
    election = desk_election.election
    # The site's home page leads to every round. The laptop does not know it.
    site = backend().host or "ADDRESS"
    common = ("--origin", election.origin, "--out", "letters")
    printing = ("--print", "--title", election.event, "--site", site)
    first = _origin_of(election.issuer) if election.issuer else election.origin
    arguments: dict[str, tuple[str, ...]] = {
        "make": ("voters.csv", "--origin", first, "--out", "letters", *printing),
        "replace": ("lost.csv", *common, "--print"),
    }
    if election.proxy_limit:
        arguments["proxy"] = ("mandates.csv", *common, "--limit", str(election.proxy_limit))
    return {name: shlex.join(("evote", "letters", name, *rest)) for name, rest in arguments.items()}


def _origin_of(issuer: str) -> str:
    return issuer.partition("+")[0].removesuffix("/issuer")


def export_voters(
    desk_election: DeskElection, voters: Sequence[RegisteredVoter], table: VoterTable | None
) -> bytes:
    """Return `voters.csv`, and fix its numbers. With `contests`, it also serves the bureau's check (ATT-10)."""
    rows = table.rows.values() if table else ()
    issued_numbers.remember(desk_election, rows)
    addresses = {row["voter_id"]: postal_address(row) for row in rows}
    lines = (
        (
            voter.id,
            voter.name,
            addresses.get(voter.id, ""),
            ";".join(f"{slot.contest}:{slot.section}:{slot.weight}" for slot in voter.slots),
        )
        for voter in voters
    )
    return write_table([("voter_id", "name", "address", "contests"), *lines], separator=";", mark=True)


def read_file(file: UploadedFile[bytes] | None, field_id: str) -> bytes:
    """Return an uploaded file of the issuer, unless it may be the letters, as printed or in their packed folder."""
    data = read_upload(file, MAX_FILE_BYTES, field_id)
    if data.startswith(_PDF_OR_ZIP):
        words = _("This is not a CSV file, and it was not kept. Check whether it held the letters.")
        raise exposed_codes(words, field_id)
    return data


def read_keys(file: UploadedFile[bytes] | None, desk_election: DeskElection) -> VoterKeys:
    """Parse an uploaded `keys.csv`. Another election's is refused, since its codes may have been typed there."""
    data, election = read_file(file, "keys"), desk_election.election
    try:
        keys = VoterKeys.from_csv(data)
    except REFUSALS as error:
        advice = _("Choose keys.csv, as the issuer wrote it.")
        raise FormError(f"{advice} {translated(error)}", "keys") from None
    origins = (election.origin, election.origin.removesuffix(SECOND_ROUND_SUFFIX))
    if keys.issuer != election.issuer and _origin_of(keys.issuer) not in origins:
        words = _(
            "These keys were made for another election. The committee must use the command on this page."
        )
        raise FormError(words, "keys")
    if not exposed_keys.stored(desk_election).isdisjoint(keys.keys.values()):
        raise FormError(_exposed(), "keys")
    return keys


def _exposed() -> str:
    return _(
        "These voting codes were sent here, and no longer protect anything. The committee must make them all again, "
        "in a new folder."
    )


def keys_on_roll(desk_election: DeskElection) -> dict[str, bytes]:
    """Return the key of each elector who has one."""
    voters = desk_election.office.voters()
    return {voter.id: decode_base64url(key) for voter in voters if (key := voter.slots[0].key)}


def missing_keys(desk_election: DeskElection) -> str:
    """Return a sentence that says which electors need a new key before the sealing, or ""."""
    if exposed_keys.are_in_use(desk_election):
        return _exposed()
    voters = voters_without_key(desk_election.folder) if desk_election.election.issuer else []
    names = abbreviated([f"{voter.name} ({voter.id})" for voter in voters])
    return names and _("These electors have no voting code yet: %(names)s.") % {"names": names}


def changed_names(desk_election: DeskElection) -> str:
    """Return a warning if a letter may have gone to somebody other than the elector who now has its number, or ""."""
    table = voter_import.imported_table(desk_election) if desk_election.election.issuer else None
    names = abbreviated(issued_numbers.renamed(desk_election, table.rows.values()) if table else [])
    return names and _(
        "The committee was first given these numbers with other names: %(names)s. If a letter went to another person, "
        "the committee must replace it."
    ) % {"names": names}
