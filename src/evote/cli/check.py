# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote check`: looking for a ballot in a record, and raising or settling a dispute over a missing one."""

from __future__ import annotations

import re
import sys
import time
from dataclasses import asdict
from functools import partial
from pathlib import Path

import click

from evote._core.record import paths
from evote._core.record.amendments import CANCELLED
from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import Dispute, parse_code, read_reference, signed_references
from evote._core.record.log_tiles import CHECKPOINT
from evote._core.record.sealed_election_data import PublicElection
from evote.cli.receipt_files import receipt_text
from evote.cli.terminal import options
from evote.cli.terminal.console import format_time, say, say_each, say_json
from evote.cli.terminal.i18n import Misuse, Unchecked, usage_error
from evote.errors import ParameterError
from evote.notices import notice
from evote.office.wizard.prompts import ask
from evote.phrases import Phrase
from evote.storage.election.ballot_lookup import FoundBallot, check_reference_in, find_code_in
from evote.storage.election.closed_box import describe_found
from evote.storage.election.record_folder import RecordFolder
from evote.storage.files import read_document, write_durably
from evote.verify.claims.missing_ballot_dispute import SENTENCES, settle_dispute

_MAX_RECEIPT_BYTES = 1 << 20
_LOOKS_LIKE_REFERENCE = re.compile(
    r"[\w-]{20}|^[ \t]*r[eé]f([eé]r[eê]n[a-z]{1,3})?\b", re.IGNORECASE | re.MULTILINE
)
"""A reference, even a cut one, has a long word or its label. That is a whole word, since a code can begin with REF."""


@click.command()
@click.argument("text", required=False, metavar="REFERENCE|CODE")
@options.record_option
@click.option(
    "--ballot",
    "ballot_file",
    type=options.FILE_PATH,
    help="With --complain: the encrypted ballot that was kept when it was cast.",
)
@click.option(
    "--complain",
    "out",
    type=options.OUT_FILE,
    help="Write a dispute file: reference, ballot and this record's checkpoints, no secret.",
)
@click.option(
    "--dispute",
    "dispute_file",
    type=options.FILE_PATH,
    help="Settle a dispute file: is the complaint made up, or the box altered?",
)
@options.json_option
def check(
    text: str | None,
    record: Path,
    ballot_file: Path | None,
    out: Path | None,
    dispute_file: Path | None,
    *,
    as_json: bool,
) -> None:
    """Check a ballot reference, or look up a code, in a record; offline.

    If omitted, it is prompted for, which keeps it out of the shell history; a script can write it, or the whole
    receipt, to standard input.

    After the closing, it also says whether the ballot is in the box that the trustees closed.

    Exit status 0 if the ballot is found, or accepted and not due yet.

    Example: evote check --record election/record
    """
    folder = options.open_record_argument(record)
    options.verify_exist(ballot_file, dispute_file)
    election = folder.election()
    if dispute_file is not None:
        raise SystemExit(judge_dispute(folder, election, dispute_file, as_json=as_json))
    text = text or _ask_reference()
    if (number := len(set(signed_references(election, text)))) > 1:
        notice(
            "Only the last of these {number} references is checked. Give the others one at a time.",
            number=number,
        )
    if out is not None:
        write_dispute(folder, election, text, ballot_file, out, as_json=as_json)
    look = _check_reference if number > 0 or _LOOKS_LIKE_REFERENCE.search(text) else _look_up_code
    answer, lines, status = folder.while_still(partial(look, folder, election, text))
    if as_json:
        say_json(answer)
    else:
        say_each(lines)
    raise SystemExit(status)


def _ask_reference() -> str:
    """Prompt for a ballot reference or tracking code; if standard input is not a terminal, read all of it instead."""
    if sys.stdin.isatty():
        return ask("Ballot reference or code:")
    data = sys.stdin.buffer.read(_MAX_RECEIPT_BYTES + 1)
    if not data.strip() or len(data) > _MAX_RECEIPT_BYTES:
        raise usage_error("Give a reference, a code, or --dispute FILE.")
    return receipt_text(data)


_CheckResult = tuple[dict[str, object], list[Phrase], int]
"""The result of `evote check`: its JSON object, its lines of text, and its exit status."""


def _look_up_code(folder: RecordFolder, election: PublicElection, text: str) -> _CheckResult:
    """Search the published log for ballots with a tracking code; return JSON data, lines to print and exit status."""
    try:
        code = parse_code(text)
    except ParameterError as error:
        raise Misuse(error) from error
    matches = find_code_in(folder, election, code)
    lines = [Phrase("Ballots with this code in the published log: {number}.", number=len(matches))]
    lines += [_describe_ballot(election, match) for match in matches]
    if matches:  # one closing decides for all of them
        first = matches[0]
        lines.append(
            describe_found(
                first.closing_signer,
                confirmed=first.confirmed,
                unread=first.closing_unread,
                has_witnesses=bool(election.manifest.witnesses),
            )
        )
    elif not election.cancellation:
        lines.append(Phrase("It is not published yet, or was mistyped; the full reference tells which."))
    if election.cancellation:
        lines.insert(0, CANCELLED)
    answer: dict[str, object] = {
        "code": code,
        "found": len(matches),
        "entries": [match.index for match in matches],
        "ballots": [asdict(match) for match in matches],
        **({"cancelled": True} if election.cancellation else {}),
    }
    if any(match.closing_unread for match in matches):
        return {**answer, "unchecked": str(lines[-1]), "verified": None}, lines, Unchecked.exit_code
    return answer, lines, int(not matches)


def _describe_ballot(election: PublicElection, found: FoundBallot) -> Phrase:
    if not found.contest:
        return Phrase(
            "  Place {place}; this copy lacks the ballot itself, e.g. after the retention period.",
            place=found.index,
        )
    title = election.manifest.contest(found.contest).title
    section = Phrase(", section {section}", section=found.section) if found.section else ""
    return Phrase(
        "  Place {place}: {title} ({contest}), college {college}{section}.",
        place=found.index,
        title=title,
        contest=found.contest,
        college=found.college,
        section=section,
    )


def _check_reference(folder: RecordFolder, election: PublicElection, text: str) -> _CheckResult:
    verdict = check_reference_in(folder, election, text, time.time())
    lines = [verdict.signature_phrase, verdict.presence_phrase]
    if verdict.overdue:
        lines.append(
            Phrase(
                "It was promised by {time}; it is now {now}.",
                time=format_time(verdict.publish_by),
                now=format_time(int(time.time())),
            )
        )
    elif verdict.presence == "pending" and not verdict.withdrawn:  # a restore may have lost it
        lines.append(Phrase("It will be published by {time}.", time=format_time(verdict.publish_by)))
    known = (
        Phrase("Event: {value}", value=verdict.event),
        Phrase("College: {value}", value=verdict.college),
        Phrase("Contest: {value}", value=verdict.contest),
        Phrase("Section: {value}", value=verdict.section),
        Phrase("Code: {value}", value=verdict.code),
    )
    lines += [detail for detail in known if detail.values["value"]]
    if verdict.overdue or verdict.closing_unread:
        answer = {**verdict.to_dict(), "unchecked": verdict.presence_sentence, "verified": None}
        return answer, lines, Unchecked.exit_code
    return verdict.to_dict(), lines, 0 if verdict else 1


def write_dispute(
    folder: RecordFolder,
    election: PublicElection,
    text: str,
    ballot_file: Path | None,
    out: Path,
    *,
    as_json: bool,
) -> None:
    """Write the file with which a voter disputes a missing ballot.

    It holds the ballot reference, the ballot saved by `evote vote --ballot`, and the record's log checkpoints.

    Spec: REF-9
    """
    if ballot_file is None:
        raise usage_error("--complain needs --ballot: the file saved when voting.")
    dispute = Dispute.make(
        election=election.id,
        reference=str(read_reference(election, text)),
        ballot=read_document(ballot_file, Ballot),
        checkpoints=tuple(
            folder.bytes_of(name) for name in (CHECKPOINT, paths.CLOSING_CHECKPOINT) if folder.has(name)
        ),
    )
    write_durably(out, dispute.to_bytes(), mode=0o600)
    if not as_json:
        say(
            "{path} holds the reference, encrypted ballot and checkpoints: hand it to the committee or an expert.",
            path=out,
        )


def judge_dispute(folder: RecordFolder, election: PublicElection, path: Path, *, as_json: bool) -> int:
    """Check a voter's untrusted complaint about a missing ballot against the record, and print the finding.

    Return the exit status: 0 if the ballot is in the box or its publication is not yet due, and otherwise 1.

    `folder` should be the latest available copy of the record.

    Spec: REF-9
    """
    dispute = read_document(path, Dispute)
    found = settle_dispute(folder, election, dispute, time.time())
    if as_json:
        say_json({"finding": found.finding, "reasons": found.reasons, "reference": found.reference.to_dict()})
    else:
        say_each(found.reasons)
        say(SENTENCES[found.finding])
    return 0 if found else 1
