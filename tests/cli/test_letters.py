# SPDX-License-Identifier: GPL-3.0-or-later
"""The issuer's commands (ELG-3, ELG-9, ELG-12), with a key derivation of one round."""

from __future__ import annotations

import csv
import re
import shlex
import shutil
import sys
from itertools import count
from pathlib import Path

import pypdfium2
import pytest
from click.testing import CliRunner

from cli.conftest import present_draft
from evote import BallotBox, Choice, Office, encrypt_ballot
from evote._core.crypto.password_encryption import TOY_COST
from evote.cli import main
from evote.credentials import Credential
from evote.issuer import Batch, Issuer, LetterText
from evote.office.issuer import key_derivation
from evote.office.issuer.encrypted_store import EncryptedStore
from evote.office.readers.roll.reading import read_roll
from evote.storage import read_files
from evote.storage.credentials.files import VoterKeys, read_notes
from evote.storage.folder import FolderStorage
from support.guide_blocks import blocks
from support.honest_server import set_up
from support.simulator import contest, draft
from support.spreadsheets import TABLES

PASSPHRASE = "walnut harbour fiddle crayon"
ORIGIN = "vote.example.org/council"
VOTERS = """Matricule;Nom;Prénom;Adresse;Code postal;Ville;contests
1001;Aubert;Ada;1 rue Haute;75001;Paris;one
1002;Brun;Béa;2 rue Basse;69001;Lyon;one
1003;Caron;Cyd;3 #panic() *quai*;59000;Lille;one
1004;Durand;Dan;;;;two:x
"""
MAKE = f"letters make voters.csv --origin {ORIGIN} --out issuer"
REPLACE = "letters replace --out issuer"
PROXY = "letters proxy table.csv --out issuer --limit 1"
PRINT = " --print --title Council --site vote.example.org"
DOCS = Path(__file__).parents[2] / "docs"


@pytest.fixture(autouse=True)
def _cheap_issuer(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("evote.office.issuer.encrypted_store.STANDARD_COST", TOY_COST)
    monkeypatch.setattr("evote.storage.credentials.credential._ROUNDS", 1)
    write("voters.csv", VOTERS)
    write("passphrase", PASSPHRASE + "\r\n")


def write(name: str, text: str) -> None:
    Path(name).write_bytes(text.encode())


def evote(line: str, *, succeeds: bool = True) -> str:
    extra = " --passphrase-file passphrase" * ("--out issuer" in line)
    result = CliRunner().invoke(main, shlex.split(line + extra), catch_exceptions=False)
    assert (result.exit_code == 0) == succeeds, (line, result.output)
    return " ".join(result.output.split())


def refused(line: str) -> str:
    before = read_files("issuer")
    output = evote(line, succeeds=False)
    assert read_files("issuer") == before
    return output


def rows(batch: int) -> dict[str, dict[str, str]]:
    with Path(f"issuer/print/batch-{batch}/letters.csv").open(encoding="utf-8-sig", newline="") as file:
        return {row["voter_id"]: row for row in csv.DictReader(file)}


def keys() -> VoterKeys:
    return VoterKeys.from_csv(Path("issuer/keys.csv").read_bytes())


def printed_keys(batch: int) -> dict[str, bytes]:
    return {
        voter: Credential.derive(row["code"], keys().issuer, voter).public
        for voter, row in rows(batch).items()
    }


def notes(origin: str = ORIGIN) -> list[tuple[str, int, str, bytes]]:
    found = read_notes(Path("issuer/notes.csv").read_bytes(), keys().issuer)
    return [(note.voter, note.number, note.holder, note.key) for note in found if note.origin == origin]


def pages(batch: int) -> list[str]:
    found = []
    for path in sorted(Path(f"issuer/print/batch-{batch}").glob("*.pdf")):
        with pypdfium2.PdfDocument(path) as document:
            found += [" ".join(page.get_textpage().get_text_bounded().split()) for page in document]
    return found


def assert_codes_only_in_print(batch: int) -> None:
    assert {path.name for path in Path("issuer").iterdir()} == {
        "issuer.lock",
        "issuer.secret",
        "keys.csv",
        "notes.csv",
        "print",
    }
    kept = EncryptedStore.load(Path("issuer"), PASSPHRASE)[1].to_bytes()
    kept += b"".join(path.read_bytes() for path in Path("issuer").glob("*.*"))
    assert not any(
        row["code"].replace("-", "").encode() in kept.replace(b"-", b"") for row in rows(batch).values()
    )


def test_make_writes_matching_keys_and_keeps_codes_only_for_the_printer() -> None:
    output = evote(MAKE + PRINT)
    assert keys().keys == printed_keys(1)
    assert notes() == []
    assert "Destroy it" in output
    assert "no postal address: 1004" in output
    assert not any(row["code"] in output for row in rows(1).values())
    assert not any(path.stat().st_mode & 0o077 for path in Path("issuer").rglob("*"))
    assert b"Aubert" not in Path("issuer/issuer.secret").read_bytes()
    assert_codes_only_in_print(1)
    shutil.rmtree("issuer/print")
    assert "nothing to print" in evote(MAKE + PRINT, succeeds=False)


@pytest.mark.parametrize(
    "table",
    [
        "Staff\n\nNom;Prénom\nAubert;Ada\n\nBrun;Béa\n",
        "id,name\n007,Ada\n'1.5,Bea\n１２,Cyd\n'=x,Dan\n a  b ,Eve\n",
    ],
)
def test_ids_and_names_are_those_of_the_roll(table: str) -> None:
    write("voters.csv", table)
    evote(MAKE)
    roll = read_roll(table, draft((contest("one"),)), numbering=True).roll.entries
    assert set(keys().keys) == {voter.id for voter in roll}
    assert [row["name"] for row in rows(1).values()] == [voter.name for voter in roll]
    evote(REPLACE + "".join(f" --voter '{voter.id}'" for voter in roll))
    assert [note[0] for note in notes()] == [voter.id for voter in roll]


@pytest.mark.parametrize(
    ("name", "flags"),
    [
        ("roll-no-header.csv", ""),
        ("roll-name-surname.csv", ""),
        ("roll-second-table.csv", ""),
        ("roll-with-footer.csv", ""),
        ("roll-some-without-names.csv", ""),
        ("roll-one-line-per-purchase.csv", "--skip-line 4"),
        ("roll-struck-through.xlsx", "--skip-hidden"),
        ("roll-vote-weight.csv", "--column weight="),
    ],
)
def test_same_file_and_flags_give_the_people_of_the_roll(name: str, flags: str) -> None:
    evote("new election --template referendum")
    evote(f"roll import election {TABLES / name} {flags} --ignore-other-columns")
    assert "read as people" in evote(f"letters make {TABLES / name} --origin {ORIGIN} --out issuer {flags}")
    letters = {voter: row["name"] for voter, row in rows(1).items()}
    assert letters == {voter.id: voter.name for voter in Office("election").voters()}


def test_attendance_export_prints_a_check_whose_letters_option_is_outside_the_quotes(at) -> None:
    folder = at("ready")
    voters = "".join(f"{voter.id},Name {voter.id}\n" for voter in Office(folder).voters())
    write("voters.csv", "voter_id,name\n" + voters)
    evote(f"letters make voters.csv --origin {Office(folder).draft.origin} --out issuer")
    Office(folder).import_keys(keys())
    evote("seal election")
    said = evote("attendance export election --out list.csv --reason check")
    assert said.endswith("check-list list.csv --record RECORD --roll ROLL --letters FOLDER")


def test_mandates_and_lost_letters_are_read_as_people_write_them() -> None:
    evote(f"letters make {TABLES / 'proxies-roll.csv'} --origin {ORIGIN} --out issuer")
    shutil.copy(TABLES / "proxies-number-and-name-differ.csv", "table.csv")
    assert "line 2: 0043 is Odile Carrel, not Yanis Benali" in refused(PROXY)
    shutil.copy(TABLES / "proxies-attendance-sheet.csv", "table.csv")
    assert "This line gives no proxy: line 3" in evote(PROXY)
    write("lost.csv", "Matricule;Nom\n43;Carrel\n")
    assert "43 has a letter as 0043" in refused(f"{REPLACE} lost.csv")
    write("lost.csv", "Matricule;Nom\n0043;Mme Carrel\nTotal;1\n")
    assert "looks like a total: line 3" in evote(f"{REPLACE} lost.csv")
    assert [(voter, holder) for voter, _, holder, _ in notes()] == [("0041", "0042"), ("0043", "")]


def test_table_options_choose_the_address() -> None:
    write("voters.csv", "id,name,Where,Town\n1,Ada,1 High St,Hull\nTotal,1\n")
    evote(MAKE + " --column postal_street=C --skip-line 3")
    assert rows(1)["1"]["address"] == "1 High St\nHull"


def test_late_voters_get_their_own_batch_and_a_new_name_needs_confirmation() -> None:
    evote(MAKE)
    first = printed_keys(1)
    write("voters.csv", VOTERS.replace("1001;Aubert", "01001;Aubert"))
    assert "01001 has a letter as 1001" in refused(MAKE)
    write("voters.csv", VOTERS.replace("Brun", "Blanc") + "1005;Even;Eve;;;;one\n")
    assert "Béa Brun, not Béa Blanc" in refused(MAKE)
    evote(MAKE + " --renamed 1002")
    assert "New letters: 0" in evote(MAKE)
    assert list(rows(2)) == ["1005"]
    assert keys().keys == first | printed_keys(2)


def test_letters_say_that_the_election_is_a_test_and_where_to_write() -> None:
    evote(MAKE + PRINT + " --test --email bureau@example.org")
    page = pages(1)[0]
    assert "Test election: Council" in page
    assert "bureau@example.org" in page


@pytest.mark.e2e
def test_pdf_has_one_page_per_letter_and_only_missing_parts_are_written(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("evote.office.issuer.printing._LETTERS_PER_PART", 3)
    monkeypatch.setattr("evote.office.issuer.printing._LETTERS_PER_AUDIT", 4)
    write("voters.csv", VOTERS.replace("Durand;Dan;", "W" * 190 + ';Dan;"' + "x\n" * 99 + '"'))
    evote(MAKE + PRINT + " --checker check.example.net --phone 3939")
    first, second = sorted(Path("issuer").rglob("*.pdf"))
    second.unlink()
    before = first.stat()
    evote(MAKE + " --print")
    assert (first.stat().st_ino, first.stat().st_mtime_ns) == (before.st_ino, before.st_mtime_ns)
    assert sorted(row["audit"] for row in rows(1).values()) == ["no", "no", "no", "yes"]
    for page, row in zip(pages(1), rows(1).values(), strict=True):
        assert re.findall(r"\w{4}-\w{4}-\w{4}", page) == [row["code"]]
        assert all(text in page for text in ("Council", "vote.example.org", "check.example.net", "3939"))
        assert ("drawn by lot" in page) == (row["audit"] == "yes")
    assert "Cyd Caron 3 #panic() *quai* 59000 Lille" in pages(1)[2]
    assert b"/URI" not in first.read_bytes()
    evote(MAKE + " --print --language fr")
    assert ["Votre code de vote" in page for page in pages(1)] == [True] * 4
    write("issuer/print/batch-1/letters.csv", "sorted in a spreadsheet")
    assert "was changed" in refused(MAKE + " --print")


def test_replacements_renew_and_revoke_proxies_and_carry_into_a_second_round() -> None:
    evote(MAKE)
    write("table.csv", "Mandant;Mandataire\nAUBERT Ada;1002\n")
    write("lost.csv", "Matricule;Nom;Adresse\n1002;Brun;9 rue Neuve\n")
    for line in (PROXY, f"{REPLACE} lost.csv", f"{REPLACE} --voter 1001"):
        evote(line)
        evote(line)
    holder, giver = printed_keys(2)["1002"], printed_keys(3)["1001"]
    assert rows(2)["1002"]["address"] == "9 rue Neuve"
    assert keys().keys == printed_keys(1)
    assert notes() == [
        ("1001", 2, "1002", keys().keys["1002"]),
        ("1002", 2, "", holder),
        ("1001", 3, "1002", holder),
        ("1001", 4, "", giver),
    ]
    assert "ELG-12" in refused(PROXY)
    evote(PROXY + " --again 1001")
    assert notes()[4:] == [("1001", 5, "1002", holder)]
    evote(PROXY + " --origin second")
    evote(REPLACE + " --voter 1002 --voter 1001")
    new = printed_keys(4)
    assert notes("second") == [
        ("1001", 2, "1002", holder),
        ("1002", 2, "", new["1002"]),
        ("1001", 3, "", new["1001"]),
    ]
    shutil.rmtree("issuer/print")
    write("lost.csv", "voter_id\n1002\n")
    evote(REPLACE + " lost.csv")
    assert notes("second")[3:] == [("1002", 3, "", printed_keys(5)["1002"])]


def test_bad_rows_and_options_change_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    write("voters.csv", VOTERS.replace(";one", ";one:all:1").replace(":x", ":x:1"))
    evote(MAKE)
    for row, reason in {
        "1003,1002": "limit of 1",
        "1002,1003": "both give and hold",
        "1001,1003": "already given",
        "1003,1004": "no elector in one",
        "1003,9": "not on the roll",
    }.items():
        write("table.csv", f"giver,holder\n1001,1002\n{row}\n")
        assert reason in refused(PROXY)
    for row, reason in {
        "9,": "has had no letter",
        "1002,Caron": "not Caron",
        "1001,": "already on line",
    }.items():
        write("table.csv", f"voter_id,name\n1001,\n{row}\n")
        assert reason in refused(f"{REPLACE} table.csv")
    for line, reason in {
        MAKE + " --origin rehearsal": "needs a new folder",
        MAKE + " --origin https://x": "not an origin",
        MAKE + " --record x": "either",
        MAKE + " --out .": "neither empty",
        MAKE + " --title x": "needs --print",
        MAKE + PRINT + " --site nowhere": "not a web address",
        MAKE + PRINT + " --title ''": "not one line",
        REPLACE: "either",
        REPLACE + " --voter 1001 --print": "--title and --site",
        REPLACE + " --voter 1001 --out other": "not an issuer's",
    }.items():
        assert reason in refused(line)
    with Issuer.open("issuer", PASSPHRASE):
        assert "Another command" in refused(MAKE)
    monkeypatch.setitem(sys.modules, "typst", None)
    assert "DOC-3" in refused(REPLACE + " --voter 1001" + PRINT)
    write("passphrase", "wrong")
    assert "KEY-9" in refused(MAKE)
    assert "KEY-13" in refused(MAKE + " --out other")


def test_new_passphrase_is_hidden_and_typed_twice(monkeypatch: pytest.MonkeyPatch) -> None:
    answers = [PASSPHRASE, "mistyped", PASSPHRASE, PASSPHRASE]
    monkeypatch.setattr("evote.cli.terminal.secret_input.ask_without_echo", lambda *_: answers.pop(0))
    assert "do not match" in evote(MAKE.replace("--out ", "--out="))
    with Issuer.open("issuer", PASSPHRASE) as issuer:
        [batch] = issuer.printable_batches()
        assert isinstance(batch, Batch)
        assert len(issuer.print_letters(batch, LetterText("Council", "vote.example.org"))) == 1


@pytest.mark.resilience
@pytest.mark.parametrize("batch", [1, 2], ids=["make", "replace"])
def test_interruption_after_any_write_changes_nothing_that_was_shown(
    batch: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("evote.office.issuer.printing.typesetter", lambda: lambda *data: repr(data).encode())
    line, real_write = (MAKE if batch == 1 else REPLACE + " --voter 1002") + PRINT, FolderStorage.write
    for stop in count(1):
        shutil.rmtree("issuer", ignore_errors=True)
        if batch == 2:
            evote(MAKE)
        written: list[tuple[str, bytes]] = []

        def write_and_stop(self, name, data, *, mode, written=written, stop=stop) -> None:
            real_write(self, name, data, mode=mode)
            written.append((name, data))
            if len(written) == stop:
                Path(name).with_name(".left-by-a-kill.tmp").write_bytes(data)
                raise KeyboardInterrupt

        with monkeypatch.context() as patch:
            patch.setattr(FolderStorage, "write", write_and_stop)
            if not CliRunner().invoke(main, [*shlex.split(line), "--passphrase-file=passphrase"]).exit_code:
                break
        evote(line)
        assert len(written) == stop
        assert all(Path(name).read_bytes() == data for name, data in written if not name.endswith(".secret"))
        assert keys().keys == printed_keys(1)
        assert notes() == ([("1002", 2, "", printed_keys(2)["1002"])] if batch == 2 else [])
        assert len(list(Path("issuer").rglob("*.pdf"))) == 1
        assert_codes_only_in_print(batch)
    assert stop > 8


def test_derived_keys_survive_an_interruption_encrypted(monkeypatch: pytest.MonkeyPatch) -> None:
    def stop(_what: str, done: int, total: int) -> None:
        if done == total:
            raise KeyboardInterrupt

    monkeypatch.setattr(key_derivation, "_VOTERS_PER_FILE", 1)
    with pytest.raises(KeyboardInterrupt), Issuer.open("issuer", PASSPHRASE, create_for=ORIGIN) as issuer:
        issuer.make_letters(VOTERS, progress=stop)
    saved, reports = b"".join(read_files("issuer").values()), []
    next(Path("issuer/unfinished").iterdir()).write_bytes(b"damaged")
    with Issuer.open("issuer", PASSPHRASE) as issuer:
        issuer.make_letters(VOTERS, progress=lambda _what, done, _total: reports.append(done))
    assert reports == [3, 4]
    assert keys().keys == printed_keys(1)
    assert not any(row["code"].encode() in saved for row in rows(1).values())


def commands_of(guide: str) -> list[str]:
    return "".join(blocks(DOCS / guide, "sh")).splitlines()


def test_french_guide_has_the_same_commands() -> None:
    english, french = (
        [re.sub('".*?"', "", line) for line in commands_of(guide)]
        for guide in ("options.md", "fr/options.md")
    )
    assert english == french


def test_guide_leads_from_the_letters_to_the_check_of_the_signatures() -> None:
    plan = present_draft()
    set_up(Path("election"), plan)
    write("mandates.csv", "Giver,Proxy holder\n1001,1002\n")
    letters, output = {}, ""
    make, print_letters, destroy, proxy, replace, _checker = commands_of("options.md")
    # The guide has the issuer's commands; `evote letters --help` describes the others.
    accept = "letters accept election issuer/notes.csv"
    check = "attendance check-list {} --record election/record --roll voters.csv --letters issuer"
    for line in (
        make,
        print_letters,
        destroy,
        "roll import election voters.csv --keys issuer/keys.csv",
        "proxies allow election --limit 2",
        "seal election",
        proxy,
        accept,
        "attendance export election --out before.csv --reason keys",
        check.format("before.csv"),
        replace,
        accept,
        "attendance export election --out after.csv --reason signatures",
        check.format("after.csv"),
    ):
        if line == "rm -r issuer/print":
            letters = rows(1)
            shutil.rmtree("issuer/print")
            continue
        if "letters replace" in line:
            evote("open election")
            assert "PRX-2" in refused("letters proxy mandates.csv --record election/record --out issuer")
        if "--out after.csv" in line:
            vote("1001", letters["1002"])
            vote("1003", rows(2)["1003"])
            evote(REPLACE + " --voter 1002 --record election/record --print")
            assert Office("election").election.id.hex(" ", -2) in pages(3)[0]
            evote(REPLACE + " --voter 1001")
            assert "Refused for 1001" in evote("letters accept election issuer/notes.csv", succeeds=False)
            evote("close election")
        output = evote(line.removeprefix("evote ").replace(ORIGIN, plan.origin))
    assert "With a replacement letter: 1. By proxy: 1." in output
    evote(MAKE + " --out other")
    assert "ELG-5" in refused(REPLACE + " --voter 1001 --out other --record election/record")


def vote(voter: str, letter: dict[str, str]) -> None:
    credential = Credential.derive(letter["code"], keys().issuer, letter["voter_id"])
    holder = {} if letter["voter_id"] == voter else {"holder": letter["voter_id"]}
    election = Office("election").election
    with BallotBox.open("election") as box:
        slot = box.slot(voter, "one", **holder)
        ballot = encrypt_ballot(election, slot, Choice.list("a"))
        box.cast(voter, ballot.to_bytes(), signature=credential.sign_mark(election, slot), **holder)
