# SPDX-License-Identifier: GPL-3.0-or-later
"""Attendance commands: a voter's proof and the bureau's list."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

import click

from evote._core.manifest.validation import issuer_key
from evote._core.record import paths
from evote._core.record.attendance import AttendanceNote, AttendanceProof
from evote._core.record.attendance_list import MAX_LIST_BYTES, read_attendance_list
from evote._core.record.issuer_note import IssuerNote
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote._internal.translatable_count_phrases import voters_in_words
from evote.cli.hosted.address import Place, place_argument
from evote.cli.hosted.site import opened_office, opened_place
from evote.cli.terminal import options
from evote.cli.terminal.console import format_time, progress_bar, say, say_digest, say_each, say_json
from evote.cli.terminal.i18n import Misuse, language_chosen, usage_error
from evote.cli.terminal.options import FOLDER_PATH
from evote.errors import REFUSALS, CouldNotCheck, ParameterError, StateError, TooEarly, WrongFile
from evote.office.box.attendance_and_turnout import export_attendance, prove_attendance
from evote.office.box.shared_box_resources import BoxContext
from evote.office.documents.attendance_list import ONLINE_ONLY
from evote.office.readers.roll.reading import MAX_ROLL_BYTES
from evote.office.signature_repair import repair_signatures
from evote.office.trustee.paper_sheets import compare_with_roll_file
from evote.phrases import Phrase, printable
from evote.storage.credentials.files import MAX_FILE_BYTES, VoterKeys, read_notes
from evote.storage.files import open_plain, read_bounded, storing, write_durably
from evote.verify.claims.attendance_proof_checks import (
    read_closing,
    verify_attendance,
    verify_attendance_list,
    verify_roll,
)
from evote.verify.claims.credential_checks import verify_credentials
from evote.verify.claims.saved_attendance import MAX_SAVED_BYTES, find_note, saved_texts

_file_argument = click.argument("file", metavar="FILE", type=options.FILE_PATH)


@click.group(cls=options.OrderedGroup)
def attendance() -> None:
    """Who has voted: a voter's own proof, the committee's list."""


@attendance.command(short_help="Create a proof of whether a voter is marked as having voted.")
@place_argument
@click.option("--voter", required=True, help="Voter id as on the roll.")
@click.option("--contest", required=True, help="Contest id.")
@click.option("--out", type=options.OUT_FILE, help="File to write; by default it is printed.")
def prove(directory: Place, voter: str, contest: str, out: Path | None) -> None:
    """Create a proof of whether the closing records a voter as having voted.

    It is for that voter alone, and only available after the closing.

    Example: evote attendance prove election --voter 1003 --contest cspm-2 --out 1003.json
    """
    with opened_place(directory) as found:
        if isinstance(found, Path):
            with BoxContext.open(found) as context:
                data = prove_attendance(context, voter, contest).to_bytes()
        else:
            data = found.prove_attendance(voter, contest).to_bytes()
    if out is None:
        click.echo(data)
        return
    write_durably(out, data, mode=0o600)
    say("Created {path}: give it to this voter and to nobody else.", path=printable(out))
    say("They check it: evote attendance check {path} --record RECORD", path=printable(out))


@attendance.command(short_help="Check a voter's proof of attendance against a record; offline.")
@_file_argument
@options.record_option
@options.json_option
def check(file: Path, record: Path, *, as_json: bool) -> None:
    """Check a voter's proof of attendance against a record; offline.

    FILE is the signed note that a voter gets once they have voted, or the proof that is made after the closing, or a
    saved email that holds one.

    Exit status 0 if it is valid, whatever it says; 1 if it is not; 3 if no proof can be read in the file. Compare the
    voter and election id with your own; evote verify says whether the record is valid.

    Example: evote attendance check 1003.json --record election/record
    """
    options.verify_exist(file)
    folder = options.open_record_argument(record)
    election = folder.election()
    try:
        texts = saved_texts(read_bounded(file, MAX_SAVED_BYTES))
    except WrongFile:  # such as a whole mailbox, which may well hold a genuine proof
        texts = []
    if signed := find_note(texts):
        note = AttendanceNote.from_note(signed, election)
        _print_attendance(
            election, note.contest, note.voter, present=True, minute=note.minute, as_json=as_json
        )
        return
    proof = AttendanceProof.from_bytes(_proof_in(texts, file))
    if not folder.has(paths.CLOSE):
        early = TooEarly(
            "The vote is not closed, or this record is from another election: it holds no closing.",
            check="REC-2",
        )
        raise Misuse(early)
    verify_attendance(election, read_closing(folder, election), proof)
    _print_attendance(election, proof.contest, proof.voter, present=proof.present, as_json=as_json)


def _proof_in(texts: list[str], file: Path) -> bytes:
    """Return the first of a file's texts that is a proof in JSON, unverified."""
    for text in map(str.strip, texts):
        if text.startswith("{") and '"evote/attendance-proof"' in text and "\ufffd" not in text:
            return text.encode()
    raise CouldNotCheck(
        "No proof of voting can be read in {path}; save the original message as an .eml file, or as plain text in "
        "UTF-8.",
        path=printable(file),
        check="ATT-12",
    )


def _print_attendance(
    election: PublicElection, contest_id: str, voter: str, *, present: bool, as_json: bool, minute: int = 0
) -> None:
    """Print whether a verified attendance proof shows that a voter has voted.

    `minute` is the time of the vote, or 0 if the proof does not give it.
    """
    if as_json:
        answer = {"election": election.id.hex(), "contest": contest_id, "voter": voter, "present": present}
        answer |= {"minute": minute} if minute else {}
        answer |= {"online_only": True} if election.manifest.paper else {}
        say_json(answer)
        return
    contest = election.manifest.contest(contest_id)
    say("Voter:    {voter}", voter=printable(voter))
    say("Contest:  {contest}, {title}", contest=contest.id, title=contest.title)
    if minute:
        say("Voted:    {time}", time=format_time(minute))
    say_digest(election.id, "Election:")
    if minute:
        say("The register certifies that this voter has voted.")
    elif present:
        say("This voter is marked as having voted.")
    else:
        say("This voter is not marked as having voted.")
    say_each([ONLINE_ONLY] if election.manifest.paper else ())


@attendance.command(short_help="Write the committee's attendance list; secret.")
@place_argument
@click.option("--out", required=True, type=options.OUT_FILE, help="File to write.")
@click.option("--reason", required=True, help="Why the list is exported; published in the log of operations.")
@options.actor_option
def export(directory: Place, out: Path, reason: str, actor: str) -> None:
    """Write the committee's attendance list: the whole roll, who voted and when, and what opens every mark.

    Before the vote opens it holds only the roll; while the vote is open it is not available.

    Example: evote attendance export election --out attendance.csv --reason "check of the closing"
    """
    with opened_place(directory, actor) as found:
        if isinstance(found, Path):
            with BoxContext.open(found) as context:
                data = export_attendance(context, actor=actor, reason=reason)
                has_voting_codes = bool(context.manifest.issuer)
        else:
            data, has_voting_codes = found.export_attendance(reason=reason), bool(found.draft.issuer)
    write_durably(out, data, mode=0o600)
    say("Wrote {path}, readable only by you.", path=printable(out))
    say("The log of operations records who exported it and why.")
    say(
        "This list is SECRET: it shows who voted, who did not, and what opens every mark. "
        "It is for the committee alone."
    )
    # Not this folder's record: whoever made the list could have made a record to match it.
    say("The committee checks it on its own computer, against the published record and its own roll.")
    check = Phrase(
        "Next: evote attendance check-list {path} --record RECORD --roll ROLL", path=printable(out)
    )
    say(Phrase("{command} --letters FOLDER", command=check) if has_voting_codes else check)


@attendance.command(name="print", short_help="Write the attendance list to print and sign.")
@place_argument
@click.option("--out", required=True, type=options.OUT_FILE, help="File to write, ending in .pdf or .html.")
@click.option("--reason", required=True, help="Why the list is exported; published in the log of operations.")
@options.actor_option
def print_(directory: Place, out: Path, reason: str, actor: str) -> None:
    """Write the attendance list to print and sign, once the vote is closed. It is confidential.

    Example: evote attendance print election --out attendance.pdf --reason "for the committee's signatures"
    """
    if (form := out.suffix.lower()) not in (".pdf", ".html"):
        raise usage_error("The file name must end in .html or .pdf.")
    with opened_office(directory, actor) as office:
        data = office.attendance_list(reason=reason, language=language_chosen(), pdf=form == ".pdf")
    write_durably(out, data, mode=0o600)
    say("Wrote {path}, readable only by you.", path=printable(out))


@attendance.command(short_help="Check the committee's list against the seal and closing; offline.")
@_file_argument
@options.record_option
@click.option(
    "--roll",
    "roll_file",
    type=options.FILE_PATH,
    help="The committee's own roll file, to compare every voter with.",
)
@click.option("--letters", type=FOLDER_PATH, metavar="FOLDER",
              help="With voting codes: the issuer's folder, with keys.csv and notes.csv.")  # fmt: skip
@click.option("--keys", "keys_file", type=options.FILE_PATH,
              help="The issuer's keys.csv, if it is elsewhere. Never take it from the service.")  # fmt: skip
def check_list(
    file: Path, record: Path, roll_file: Path | None, letters: Path | None, keys_file: Path | None
) -> None:
    """Check the committee's list against the seal and closing; offline. Exit status 0 if everything matches.

    Example: evote attendance check-list attendance.csv --record published/record --roll voters.csv
    """
    options.verify_exist(file, roll_file, letters, keys_file)
    lines = read_attendance_list(read_bounded(file, MAX_LIST_BYTES))
    folder = options.open_record_argument(record)
    election = folder.election()
    verify_usable(election)
    closing, report = read_closing(folder, election) if folder.has(paths.CLOSE) else None, None
    if election.manifest.issuer or letters or keys_file:
        keys, notes = _read_issuer_files(letters, keys_file, election.manifest.issuer)
        if closing is None and any(line.voted for line in lines):
            raise CouldNotCheck(
                "The list has marks, but this record has no closing; get the newest record.", check="ELG-11"
            )
        with progress_bar("Checking the voting codes") as progress:
            report = verify_credentials(election, closing, lines, keys, notes, progress=progress)
    elif closing:
        verify_attendance_list(election, closing, lines)
    else:
        verify_roll(election.manifest, lines)
    if closing:
        marked = Phrase("The marks are those of the closing")
    else:
        marked = Phrase("The vote is not closed, so no mark was checked")
    if roll_file is not None:
        compare_with_roll_file(lines, read_bounded(roll_file, MAX_ROLL_BYTES), election.manifest)
    say_digest(election.id, "Election:")
    say(
        "The list matches the sealed roll, {lines}, nobody twice in a contest.",
        lines=Phrase("{number} line", "{number} lines", len(lines)),
    )
    if roll_file is not None:
        say("Every line matches {path}.", path=printable(roll_file))
    else:
        say("Names were not checked. Give the committee's own roll with --roll.")
    say("{marked}:", marked=marked)
    for contest in election.manifest.contests:
        marks = [line.voted for line in lines if line.contest == contest.id]
        say(
            "  {contest}: {voters} on the roll, {marked} marked as having voted",
            contest=contest.id,
            voters=voters_in_words(len(marks)),
            marked=sum(marks),
        )
    say_each([ONLINE_ONLY] if closing and election.manifest.paper else ())
    say_each(report.describe() if report else ())
    if not election.manifest.issuer and any(line.voted for line in lines):
        say("This does not show that these people voted. Ask them.")


def _read_issuer_files(
    folder: Path | None, keys_file: Path | None, issuer: str | None
) -> tuple[VoterKeys, Iterable[IssuerNote]]:
    """Read the issuer's keys and notes. A wrong file is the user's mistake, and no verdict on the list."""
    if (folder := folder or (keys_file and keys_file.parent)) is None:
        raise usage_error("This election uses voting codes: name the issuer's folder with --letters.")
    keys_file, notes_file = keys_file or folder / "keys.csv", folder / "notes.csv"
    options.verify_exist(keys_file, notes_file)
    try:
        keys = VoterKeys.from_csv(read_bounded(keys_file, MAX_FILE_BYTES))
        # Another election's files are the caller's mistake. Another key under this election's name is a finding.
        if not issuer or issuer_key(keys.issuer).name != issuer_key(issuer).name:
            raise ParameterError(
                "The election was not sealed with this issuer's keys. Make sure that these are its files.",
                check="ELG-5",
            )
        return keys, read_notes(read_bounded(notes_file, MAX_FILE_BYTES), keys.issuer)
    except REFUSALS as error:
        raise Misuse(error) from None


@attendance.command(short_help="Repair damaged signatures in the register from a backup.")
@options.folder_argument
@_file_argument
@click.option("--key-file", required=True, type=options.FILE_PATH, help="File that holds the backup key.")
def repair(directory: Path, file: Path, key_file: Path) -> None:
    """Repair damaged signatures in the register from the backup FILE; voting can continue.

    Only signatures made with the voter's voting code are taken, and nothing else changes.

    Example: evote attendance repair election last.evote-backup --key-file site/backup.key
    """
    # Like whatever made the backup, these need the extra `web`. The other commands do not.
    from evote.web._hosting.backup.file import SITE_FORMAT, VOTE_FORMAT, begins_with, read_backup
    from evote.web._hosting.backup.key import parse_key

    options.verify_exist(file)
    options.verify_exist(key_file)
    key = parse_key(read_bounded(key_file, 1024).decode("ascii", "ignore"))
    with storing(file), open_plain(file) as backup:
        kind = VOTE_FORMAT if begins_with(file, VOTE_FORMAT) else SITE_FORMAT
        repaired, left = repair_signatures(directory, read_backup(backup, key, kind))
    say("Signatures repaired: {number}.", number=repaired)
    if left:
        raise StateError(
            "Marks that still have no valid signature: {number}. Try a backup that was made after these votes and "
            "before the damage.",
            number=left,
            check="ELG-10",
        )
