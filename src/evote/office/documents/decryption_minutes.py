# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes' account of whose key shares decrypted the results, and the fingerprints that identify them.

Spec: DOC-5, DOC-6
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE
from evote._core.record.minutes import KeyHolder
from evote.office.documents.building_blocks import Block, Column, Section, Table, fingerprint_table, prose
from evote.office.documents.identifier_display_names import MACHINES, ROLES, display_name
from evote.office.documents.question_text import contest_name
from evote.office.documents.record_reader import ContestResult, RecordContents
from evote.phrases import Phrase


def election_fingerprints(reading: RecordContents) -> Table:
    """Return the fingerprints of what was sealed and of the closed box.

    The closing root is what the commands and the minutes of releases up to 0.4.0 give for the box.
    """
    election = reading.election
    software = []
    if election.manifest.software != UNSPECIFIED_SOFTWARE:
        software.append((Phrase("Software as sealed"), election.manifest.software.digest))
    return fingerprint_table(
        Phrase("What was sealed"),
        (Phrase("Election"), election.id),
        (Phrase("Manifest"), election.seal.manifest),
        (Phrase("Public key"), election.seal.keys),
        (Phrase("Key drill"), election.seal.drill),
        *software,
        (Phrase("Ballot box at the closing"), reading.box_fingerprint),
        (Phrase("Closing root"), reading.checkpoint.root),
    )


def decryption_section(reading: RecordContents, contests: Sequence[ContestResult], *more: Block) -> Section:
    """Return the section that names the trustees who decrypted these contests, and each contest's fingerprint."""
    manifest = reading.election.manifest
    digests = [(contest_name(manifest, each.contest.id), each.minutes.digest()) for each in contests]
    fingerprints = fingerprint_table(
        Phrase("Minutes of each contest"),
        *((Phrase("{text}", text=name), digest) for name, digest in digests),
    )
    blocks = (fingerprints, *_software_blocks(reading, contests), *more)
    if reading.is_server_held:
        return Section(Phrase("Fingerprints"), blocks)
    return Section(Phrase("Trustees and fingerprints"), (*_trustee_blocks(reading, contests), *blocks))


def _software_blocks(reading: RecordContents, contests: Sequence[ContestResult]) -> Iterator[Block]:
    """Yield the fingerprint of the software that counted, if an amendment has replaced the sealed one."""
    used = {each.minutes.software.digest for each in contests} - {reading.election.manifest.software.digest}
    if used:
        yield fingerprint_table(
            Phrase("Fingerprints"), *((Phrase("Software"), digest) for digest in sorted(used))
        )


def _trustee_blocks(reading: RecordContents, contests: Sequence[ContestResult]) -> Iterator[Block]:
    """Yield one table for each set of trustees that decrypted; usually the same set decrypted every contest."""
    by_holders: dict[tuple[KeyHolder, ...], list[str]] = {}
    for counted in contests:
        is_opened = counted.electronic_ballots and not counted.outcome.withheld
        holders = tuple(counted.minutes.key_holders) if is_opened else ()
        by_holders.setdefault(holders, []).append(contest_name(reading.election.manifest, counted.contest.id))
    unopened = by_holders.pop((), [])
    for holders, names in by_holders.items():
        caption = Phrase("Trustees whose key shares opened the result")
        if len(by_holders) > 1:
            caption = Phrase("{name}: {detail}", name=caption, detail="; ".join(names))
        columns = (
            Column(Phrase("Name"), width=2),
            Column(Phrase("Role"), width=2),
            Column(Phrase("Machine used"), width=2),
        )
        rows = [
            (holder.name, display_name(ROLES, holder.role), display_name(MACHINES, holder.machine))
            for holder in holders
        ]
        yield Table(caption, columns, rows)
    if unopened:
        yield prose(
            "No electronic ballot was opened, so no key share was used, for: {contests}.",
            contests="; ".join(unopened),
        )
