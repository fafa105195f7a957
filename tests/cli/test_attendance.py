# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter checks offline whether they are marked; the bureau exports its list and checks it."""

from __future__ import annotations

import csv
import hmac
import json
import re
import stat
from base64 import urlsafe_b64decode
from email.message import EmailMessage
from email.policy import SMTP
from pathlib import Path

import pytest

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.crypto.merkle import leaf_hash, root_of
from evote.box import BallotBox
from evote.office.box.shared_box_resources import BoxContext
from evote.storage.election.record_folder import RecordFolder
from evote.verify.claims.saved_attendance import MAX_SAVED_BYTES
from support.honest_server import ROLL, encrypt

from .conftest import contents, run, succeed

REASON = ("--reason", "check of the closing")


def prove(folder: Path, voter: str, contest: str = "one") -> Path:
    out = folder.parent / f"{voter}-{contest}.json"
    said = succeed("attendance", "prove", folder, "--voter", voter, "--contest", contest, "--out", out)
    assert "nobody else" in said
    return out


def export(folder: Path) -> tuple[Path, str]:
    out = folder.parent / "attendance.csv"
    return out, succeed("attendance", "export", folder, "--out", out, *REASON)


def refused(check: str, *arguments: object, status: int = 1) -> None:
    result = run(*arguments)
    assert result.exit_code == status
    assert isinstance(result.exception, SystemExit)
    assert len(result.stderr.splitlines()) == 1
    assert result.stderr.rstrip().endswith(f"[{check}]"), result.stderr


@pytest.mark.parametrize("stage", ["closed", "ended"])
def test_attendance_check_reports_whether_voter_has_voted(at, stage) -> None:
    folder = at(stage)
    before = contents(folder)
    for voter, contest, sentence in (
        ("ada", "one", "This voter is marked as having voted."),
        ("cyd", "one", "This voter is not marked as having voted."),
        ("ada", "two", "This voter is not marked as having voted."),
        ("dan", "two", "This voter is marked as having voted."),
    ):
        file = prove(folder, voter, contest)
        said = succeed("attendance", "check", file, "--record", folder / "record")
        assert said.splitlines()[-1] == sentence
        assert voter in said.splitlines()[0]
        assert stat.S_IMODE(file.stat().st_mode) == 0o600
    assert contents(folder) == before


def test_attendance_check_accepts_signed_proof_of_voting_and_rejects_altered_one(at, tmp_path) -> None:
    """ATT-12"""
    folder, file = at("opened"), tmp_path / "attendance.txt"
    with BallotBox.open(folder) as box:
        box.cast("ada", encrypt(box, "ada", "one", "blank").to_bytes())
        note = box.attendance_note("ada", "one")
    file.write_bytes(note)
    told = succeed("--lang", "en", "attendance", "check", file, "--record", folder / "record")
    assert re.search(r"Voter: +ada\nContest: +one, .*\nVoted: +\d+ .* CES?T\n", told)
    assert told.endswith("The register certifies that this voter has voted.\n")
    answer = json.loads(succeed("attendance", "check", file, "--record", folder / "record", "--json"))
    assert answer["minute"] % 60 == 0
    file.write_bytes(note.replace(b"\n", b"\r\n"))  # as some programs save what was mailed
    assert succeed("--lang", "en", "attendance", "check", file, "--record", folder / "record") == told
    file.write_bytes(b"Hello,\n\n" + note + b"\nThe club")  # the whole mail
    assert succeed("--lang", "en", "attendance", "check", file, "--record", folder / "record") == told
    file.write_bytes(note.replace(b"\nada\n", b"\neve\n"))
    refused("BRD-6", "attendance", "check", file, "--record", folder / "record")


def mail(text: str, *, html: bool = False, **options: str) -> EmailMessage:
    message = EmailMessage()
    message["Subject"] = "Votre preuve d’émargement"
    message.set_content(text, **options)
    if html:
        message.add_alternative(f"<p>{text.replace(chr(10), '<br>')}</p>", subtype="html")
        message.add_attachment(bytes(100_000), maintype="image", subtype="png")
    return message


def test_attendance_check_reads_saved_mail_and_gives_no_verdict_on_unreadable_file(at, tmp_path) -> None:
    """ATT-12, ANS-1"""
    folder, file = at("opened"), tmp_path / "proof.txt"
    with BallotBox.open(folder) as box:
        box.cast("ada", encrypt(box, "ada", "one", "blank").to_bytes())
        note = box.attendance_note("ada", "one").decode()
    text = f"Voici votre preuve d’émargement.\n\nNom\u00a0: Ada Lefèvre\n\n{note}\nLe club"
    forwarded = mail("See below.")
    forwarded.add_attachment(mail(text, cte="base64"))
    attached = mail("See below.")
    attached.add_attachment(note, filename="attendance.txt")
    arguments = ("attendance", "check", file, "--record", folder / "record")
    for saved in (
        *(text.encode(encoding) for encoding in ("utf-8-sig", "utf-16", "cp1252")),
        *(mail(text, cte=cte).as_bytes(policy=SMTP) for cte in ("8bit", "quoted-printable", "base64")),
        note.encode("cp1252"),  # one byte is too little to tell the code page by
        mail(text, charset="windows-1252").as_bytes(),
        mail(text, html=True).as_bytes(unixfrom=True),
        forwarded.as_bytes(),
        attached.as_bytes(),
        re.sub(r"(— \S+) ", "\\1 \n", text).encode(),  # wrapped
    ):
        file.write_bytes(saved)
        assert json.loads(succeed(*arguments, "--json"))["voter"] == "ada"
    file.write_bytes(mail(text.replace("\nada\n", "\neve\n"), cte="base64").as_bytes())
    refused("BRD-6", *arguments)
    for saved in (
        b"",
        b"%PDF-1.7\n\xff\xfe\x00",
        b"{\\rtf1 " + text.replace("\n", "\\par\n").encode(),
        text.encode("ascii", "replace"),
        note[:-20].encode(),
        text.replace("\n", "<br>").encode(),
        text.replace("\n", "\n> ").encode(),
        mail(text).as_bytes().replace(b"utf-8", b"unheard-of"),
        b"Content-Type: message/rfc822\n\n" * 2000,
        bytes(MAX_SAVED_BYTES + 1),
    ):
        file.write_bytes(saved)
        refused("ATT-12", *arguments, status=3)


def test_attendance_prove_prints_proof_and_check_returns_json(at) -> None:
    folder = at("closed")
    printed = succeed("attendance", "prove", folder, "--voter", "cyd", "--contest", "one")
    file = prove(folder, "cyd")
    assert printed.encode() == file.read_bytes() + b"\n"
    file.write_text(printed, encoding="utf-16")  # as PowerShell saves what is printed
    answer = json.loads(succeed("attendance", "check", file, "--record", folder / "record", "--json"))
    assert set(answer) == {"election", "contest", "voter", "present"}
    assert (answer["voter"], answer["present"]) == ("cyd", False)


def test_attendance_check_rejects_altered_proof(at) -> None:
    folder = at("closed")
    file = prove(folder, "ada")
    honest = file.read_text()
    for old, new, check in (
        ("", "", ""),
        ('"voter":"ada"', '"voter":"bea"', "ATT-5"),
        ('"contest":"one"', '"contest":"three"', "ATT-4"),
        ('"present":true', '"present":false', "ATT-6"),
        ("}", " }", "ENC-1"),
        ('"version":1', '"version":2', "ENC-5"),
    ):
        file.write_text(honest.replace(old, new))
        arguments = ("attendance", "check", file, "--record", folder / "record")
        refused(check, *arguments) if check else succeed(*arguments)


def test_exported_attendance_list_is_private_and_verifies_against_closing(at) -> None:
    folder = at("closed")
    out, said = export(folder)
    before = contents(folder)
    assert "SECRET" in said
    assert "The log of operations records who exported" in said
    assert "check of the closing" in succeed("events", folder)
    assert stat.S_IMODE(out.stat().st_mode) == 0o600
    roll = folder.parent / "voters.csv"
    roll.write_text(ROLL)
    arguments = ("attendance", "check-list", out, "--record", folder / "record")
    said = succeed(*arguments, "--roll", roll)
    assert "one: 3 voters on the roll, 2 marked as having voted" in said
    assert "two: 4 voters on the roll, 1 marked as having voted" in said
    assert contents(folder) == before
    honest = out.read_text()
    lines = honest.splitlines()
    for text, check in (
        (honest.replace(lines[1] + "\n", ""), "ATT-8"),
        (honest + lines[1] + "\n", "ATT-8"),
        (honest.replace(lines[1].split(",")[5], ""), "ATT-9"),
        (honest.replace("voter_id", "voter"), "ATT-7"),
    ):
        assert text != honest
        out.write_text(text)
        refused(check, *arguments)
    out.write_text(honest.replace(",Ada,", ",Ida,"))
    assert "Names were not checked" in succeed(*arguments)
    assert "Names were not checked" not in said
    refused("ATT-10", *arguments, "--roll", roll)


def test_attendance_list_salts_and_entries_match_specification(at) -> None:
    """ATT-1, ATT-2"""
    folder = at("sealed")
    with BoxContext.open(folder) as context:
        roll_salt = context.register.roll_salt()
    entries = []
    for line in csv.DictReader(export(folder)[0].read_text(encoding="utf-8-sig").splitlines()):
        voter, salt = line["voter_id"].encode(), urlsafe_b64decode(line["salt"] + "=")
        message = framed_digest("evote/v1/voter-salt", (line["contest"].encode(), voter))
        assert salt == hmac.digest(roll_salt, message, "sha256")
        if line["section"] == "y":
            weight = int(line["weight"]).to_bytes(8, "big")
            entries.append(framed_digest("evote/v1/roll-entry", (b"two-y", voter, b"y", weight, salt)))
    sealed = RecordFolder(folder / "record").election().manifest.roll[-1]
    assert (sealed.unit, sealed.root) == ("two-y", root_of([leaf_hash(one) for one in sorted(entries)]))


def test_attendance_list_check_before_opening_reports_that_no_attendance_was_checked(at) -> None:
    folder = at("sealed")
    out, _ = export(folder)
    said = succeed("attendance", "check-list", out, "--record", folder / "record")
    assert "not closed, so no mark was checked" in said
    assert "Ask them" not in said


@pytest.mark.parametrize(
    ("stage", "command", "check"),
    [
        ("ready", "prove", "ATT-11"),
        ("voted", "prove", "ATT-11"),
        ("ready", "export", "ACT-1"),
        ("voted", "export", "ATT-11"),
    ],
)
def test_premature_attendance_prove_or_export_fails_without_changes(at, stage, command, check) -> None:
    folder = at(stage)
    before = contents(folder)
    out = folder.parent / "out"
    options = ("--voter", "ada", "--contest", "one") if command == "prove" else REASON
    refused(check, "attendance", command, folder, "--out", out, *options)
    assert not out.exists()
    assert contents(folder) == before


def test_attendance_check_against_unclosed_record_exits_with_2(at, stages) -> None:
    file = prove(at("closed"), "ada")
    result = run("attendance", "check", file, "--record", stages["opened"] / "record")
    assert result.exit_code == 2
    assert "not closed, or this record is from another election" in result.stderr
    assert result.stderr.rstrip().endswith("[REC-2]")


def test_malformed_attendance_list_gives_one_error_with_line_number(at) -> None:
    folder = at("closed")
    (folder / "x.csv").write_text("a,b\n")
    result = run("attendance", "check-list", folder / "x.csv", "--record", folder / "record")
    assert result.stderr.count("attendance list") == 1
    assert "line 1:" in result.stderr


def test_attendance_commands_reject_bad_voter_folder_reason_or_file_size(at) -> None:
    folder = at("closed")
    refused("BOX-7", "attendance", "prove", folder, "--voter", "zoe", "--contest", "one")
    refused("BOX-7", "attendance", "prove", folder, "--voter", "dan", "--contest", "one")
    refused("BOX-12", "attendance", "prove", folder / "shares", "--voter", "ada", "--contest", "one")
    assert not (folder / "shares" / "private").exists()
    refused("ATT-7", "attendance", "export", folder, "--out", folder.parent / "x", "--reason", " ")
    file = prove(folder, "ada")
    refused("ACT-1", "attendance", "check", file, "--record", folder, status=2)
    file.write_bytes(file.read_bytes().replace(b"}", b" " * (64 << 10) + b"}"))
    result = run("attendance", "check", file, "--record", folder / "record")
    assert result.exit_code == 1
    assert "exceed the limit" in result.stderr
