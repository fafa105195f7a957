# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote minutes` and `evote results` work on any copy of a record and flag an invalid one."""

from __future__ import annotations

import csv
import io
import json
import re
import shutil
import sys
from dataclasses import replace
from functools import partial

import pypdfium2
import pytest
import typst

from evote._core.record import paths
from evote._core.record.minutes import Minutes
from evote.office.documents.record_reader import verify_so_far
from evote.storage.election.operations_journal import Journal
from evote.storage.election.record_folder import RecordFolder
from evote.verify import VerifyOptions
from evote.verify.report import no_progress
from support import sample_results
from support.honest_server import copy

from .conftest import run, succeed


@pytest.fixture
def record(stages, tmp_path):
    """Return a copy of an ended record, alone."""
    return shutil.copytree(stages["ended"] / "record", tmp_path / "copy")


def made(folder) -> set[str]:
    return {path.name for path in folder.iterdir()}


@pytest.mark.e2e
def test_minutes_command_writes_html_and_pdf_from_record_copy(record, tmp_path) -> None:
    out = tmp_path / "out"
    said = succeed("--lang", "en", "minutes", record, "--out", out)
    assert made(out) == {"minutes-en.html", "minutes-en.pdf"}
    assert f"Wrote {out / 'minutes-en.pdf'}" in said
    html = (out / "minutes-en.html").read_text()
    for words in (
        "Contest one",
        "Contest two",
        "Minutes of the operations",
        "Proof of the count",
        "no error",
    ):
        assert words in html
    assert "NOT VERIFIED" not in html
    assert "<title>TEST" in html
    with pypdfium2.PdfDocument(out / "minutes-en.pdf") as document:
        assert len(document) >= 5


def test_minutes_default_to_election_languages(stages, tmp_path) -> None:
    succeed("minutes", stages["ended"], "--out", tmp_path / "out", "--html")
    assert made(tmp_path / "out") == {"minutes-fr.html"}
    assert '<html lang="fr">' in (tmp_path / "out" / "minutes-fr.html").read_text()


def test_minutes_without_typst_writes_html_and_exits_with_one_line_error(tmp_path, monkeypatch) -> None:
    """DOC-3"""
    monkeypatch.setattr("evote.cli.documents._verify_and_read", lambda *_: sample_results.reading())
    monkeypatch.setitem(sys.modules, "typst", None)
    found = run("minutes", tmp_path, "--out", tmp_path / "out")
    assert found.exit_code == 1
    assert made(tmp_path / "out") == {"minutes-fr.html", "minutes-en.html"}
    assert "[DOC-3]" in found.stderr
    assert found.stderr.count("\n") == 1


def test_minutes_identify_software_by_digest(stages, tmp_path) -> None:
    """DOC-6: no name that anybody could register elsewhere, but release and digest."""
    succeed("--lang", "en", "minutes", stages["ended"], "--out", tmp_path, "--html")
    html = (tmp_path / "minutes-en.html").read_text()
    assert "pip install" not in html
    assert "evote --version" in html
    digest = succeed("--version").split(": ")[1].strip()
    assert digest in re.sub(r"<[^>]+>|\s+", " ", html).replace("  ", " ")


def test_french_minutes_translate_operation_details(stages, tmp_path) -> None:
    """DOC-6, EVT-2"""
    folder = stages["ended"]
    succeed("minutes", folder, "--out", tmp_path, "--html")
    html = (tmp_path / "minutes-fr.html").read_text()
    details = [event.detail for event in Journal(folder / "private").events() if event.detail]
    assert "4 voters, 7 ballots to cast." in details
    assert not [one for one in details if one in html and not one.isalpha()]
    assert "4 électeurs, 7 bulletins à déposer." in html


@pytest.mark.e2e
def test_minutes_for_one_contest_are_written_as_html_and_png(record, tmp_path) -> None:
    out = tmp_path / "out"
    succeed("--lang", "en", "minutes", record, "--out", out, "--contest", "two", "--png", "--html")
    html = (out / "minutes-en.html").read_text()
    assert "<h2>Contest two</h2>" in html
    assert "<h2>Contest one</h2>" not in html
    assert "Minutes of the operations" not in html
    pictures = sorted(made(out) - {"minutes-en.html"})
    assert pictures[0] == "minutes-en-1.png"
    assert (out / pictures[0]).read_bytes().startswith(b"\x89PNG")


def test_minutes_operations_option_writes_operations_log_without_tally_minutes(record, tmp_path) -> None:
    succeed("--lang", "en", "minutes", record, "--out", tmp_path / "out", "--operations", "--html")
    html = (tmp_path / "out" / "minutes-en.html").read_text()
    assert "Log of operations" in html
    assert "Minutes of the count" not in html


def test_minutes_zone_option_changes_times_and_rejects_unknown_zone(record, tmp_path) -> None:
    succeed("minutes", record, "--out", tmp_path / "a", "--html", "--zone", "UTC")
    succeed("minutes", record, "--out", tmp_path / "b", "--html", "--zone", "Asia/Tokyo")
    one, two = ((tmp_path / name / "minutes-fr.html").read_text() for name in "ab")
    assert one != two
    assert "[DOC-2]" in run("minutes", record, "--out", tmp_path / "c", "--html", "--zone", "Nowhere").stderr


def test_minutes_of_invalid_record_are_marked_not_verified(record, tmp_path) -> None:
    name = paths.minutes_path("one")
    minutes = Minutes.from_bytes((record / name).read_bytes())
    (record / name).write_bytes(minutes.replace(registered=minutes.registered + 1).to_bytes())
    result = run("--lang", "en", "minutes", record, "--out", tmp_path / "out", "--html")
    assert result.exit_code == 1
    assert "NOT fully verified" in result.stderr
    assert "FAILED MIN-1" in result.stderr
    html = (tmp_path / "out" / "minutes-en.html").read_text()
    assert "NOT VERIFIED" in html.split("</title>")[0]
    assert "MIN-1" in html


def test_unverified_documents_do_not_overwrite_verified_ones(record, tmp_path) -> None:
    """DOC-4"""
    out = tmp_path / "out"
    commands = (
        ("--lang", "en", "minutes", record, "--out", out, "--html"),
        ("results", record, "--out", out / "results.json"),
    )
    for command in commands:
        succeed(*command)
    good = {name: (out / name).read_bytes() for name in made(out)}
    (record / paths.README).write_bytes(b"")
    assert [run(*command).exit_code for command in commands] == [1, 1]
    assert {name: (out / name).read_bytes() for name in good} == good
    assert made(out) - set(good) == {"minutes-en.unverified.html", "results.unverified.json"}
    assert "NOT VERIFIED" in (out / "minutes-en.unverified.html").read_text()


def test_pdf_minutes_warn_about_name_without_font(tmp_path, monkeypatch) -> None:
    """DOC-3"""
    reading = sample_results.reading()
    reading = replace(reading, events=(reading.events[0].replace(actor="முருகன்"),))
    monkeypatch.setattr("evote.cli.documents._verify_and_read", lambda *_: reading)
    monkeypatch.setattr(typst, "compile", partial(typst.compile, ignore_system_fonts=True))
    found = run("--lang", "en", "minutes", tmp_path, "--out", tmp_path / "out", "--operations", "--pdf")
    assert found.exit_code == 0
    assert "no font for முருகன்" in found.stderr
    assert "apt install fonts-noto-core" in found.stderr


def test_printed_candidate_lists_show_all_candidates_in_order_with_election_id(stages, tmp_path) -> None:
    """DOC-8"""
    succeed("--lang", "en", "lists", "print", stages["sealed"], "--out", tmp_path)
    assert made(tmp_path) == {"lists-en.html", "lists-en.pdf"}
    html = (tmp_path / "lists-en.html").read_text()
    election = RecordFolder(stages["sealed"] / "record").election()
    parties = [party for contest in election.manifest.contests for party in contest.lists]
    names = [one.name for party in parties for one in (party, *party.candidates)]
    assert re.findall(r"<(?:h3>\d+\. |li>)(.+?)</", html) == names
    assert f"shows: {election.id.hex()[:4]} {election.id.hex()[4:8]} " in html
    assert "TEST" in html


def test_lists_print_filters_by_contest_and_rejects_unknown_contest(stages, tmp_path) -> None:
    succeed(
        "--lang", "en", "lists", "print", stages["sealed"], "--out", tmp_path, "--contest", "two", "--html"
    )
    html = (tmp_path / "lists-en.html").read_text()
    assert "Contest two" in html
    assert "Contest one" not in html
    assert "All contests" not in html
    assert "[MAN-1]" in run("lists", "print", stages["sealed"], "--out", tmp_path, "--contest", "ten").stderr


@pytest.fixture(scope="module")
def waiting(stages, tmp_path_factory):
    """Return a folder whose minutes wait for the bureau's signatures."""
    folder = copy(stages["quorum"], tmp_path_factory.mktemp("waiting") / "election")
    run("tally", "finish", folder, "--signed")
    assert (folder / "record" / paths.minutes_path("one")).is_file()
    assert not (folder / "record" / paths.END).exists()
    return folder


def test_unsigned_minutes_are_verified_and_marked_draft(waiting, tmp_path) -> None:
    said = succeed("--lang", "en", "minutes", waiting, "--out", tmp_path / "out", "--html")
    assert "Wrote" in said
    html = (tmp_path / "out" / "minutes-en.html").read_text()
    assert "TEST – DRAFT – NOT SIGNED" in html.split("</title>")[0]
    assert "NOT VERIFIED" not in html
    assert "No error was found so far; the record is not final." in html
    answer = json.loads(succeed("results", waiting))
    assert (answer["verified"], answer["ended"], answer["signed"]) == (True, False, False)


def test_draft_minutes_with_wrong_figures_are_marked_not_verified(waiting, tmp_path) -> None:
    record = shutil.copytree(waiting / "record", tmp_path / "record")
    name = paths.minutes_path("one")
    minutes = Minutes.from_bytes((record / name).read_bytes())
    (record / name).write_bytes(minutes.replace(registered=minutes.registered + 1).to_bytes())
    result = run("--lang", "en", "minutes", record, "--out", tmp_path / "out", "--html")
    assert result.exit_code == 1
    html = (tmp_path / "out" / "minutes-en.html").read_text()
    assert "DRAFT – NOT SIGNED – NOT VERIFIED" in html.split("</title>")[0]
    assert "MIN-1" in html


@pytest.mark.parametrize("name", ["checkpoint", "open.json", "close.json", "events/1.json", "sums/one-*"])
def test_draft_minutes_blame_only_the_file_that_a_copy_left_empty(waiting, tmp_path, name) -> None:
    record = shutil.copytree(waiting / "record", tmp_path / "record")
    (file,) = record.glob(name)
    file.write_bytes(b"")
    report = verify_so_far(record, no_progress, VerifyOptions())
    first, *others = report.failures
    assert first.subject == str(file.relative_to(record))
    assert "get a complete copy" in first.detail
    assert {finding.subject for finding in others} <= {"event", "sum"}  # the entry that names it
    assert len({step.number for step in report.steps}) == len(report.steps)


def test_draft_minutes_give_each_finding_once(waiting, tmp_path) -> None:
    record = shutil.copytree(waiting / "record", tmp_path / "record")
    shutil.copy(record / "events/2.json", record / "events/1.json")
    found = [(one.check, one.subject) for one in verify_so_far(record, no_progress, VerifyOptions()).failures]
    assert found.count(("REC-3", "event")) == 1


def test_draft_minutes_compare_no_file_with_a_damaged_log(waiting, tmp_path) -> None:
    record = shutil.copytree(waiting / "record", tmp_path / "record")
    (record / "checkpoint").write_text("not a checkpoint")
    assert [one.subject for one in verify_so_far(record, no_progress, VerifyOptions()).failures] == [
        "checkpoint"
    ]


@pytest.mark.parametrize("command", ["minutes", "results"])
@pytest.mark.parametrize("stage", ["opened", "closed"])
def test_minutes_and_results_are_rejected_before_tally(stages, tmp_path, stage, command) -> None:
    options = ("--out", tmp_path / "out") if command == "minutes" else ()
    result = run(command, stages[stage], *options)
    assert (result.exit_code, "[DOC-4]" in result.stderr) == (1, True)
    assert not (tmp_path / "out").exists()


def test_minutes_command_without_record_exits_with_1(tmp_path) -> None:
    result = run("minutes", tmp_path, "--out", tmp_path / "out")
    assert (result.exit_code, "[ACT-1]" in result.stderr) == (1, True)


def test_minutes_command_rejects_unknown_contest(record, tmp_path) -> None:
    result = run("minutes", record, "--out", tmp_path / "out", "--contest", "three")
    assert (result.exit_code, "[MAN-1]" in result.stderr) == (1, True)


def test_results_command_exports_json_csv_and_excel_csv(record, tmp_path) -> None:
    answer = json.loads(succeed("results", record))
    assert [one["contest"] for one in answer["contests"]] == ["one", "two"]
    assert (answer["verified"], answer["mode"]) == (True, "TEST")
    lines = list(csv.DictReader(io.StringIO(succeed("results", record, "--csv"))))
    votes = {(one["contest"], one["list"]): one["votes"] for one in lines}
    assert votes["one", "a"] == str(answer["contests"][0]["lists"][0]["votes"])
    succeed("results", record, "--excel", "--out", tmp_path / "results.csv")
    assert (tmp_path / "results.csv").read_bytes().startswith(b"\xef\xbb\xbfelection;")


def test_only_results_in_the_offices_folder_rely_on_the_count(stages, tmp_path, monkeypatch) -> None:
    """REC-7"""
    folder = copy(stages["quorum"], tmp_path / "election")
    succeed("tally", "finish", folder)
    received = shutil.copytree(folder, tmp_path / "received", ignore=shutil.ignore_patterns("private"))
    expected = succeed("results", received)
    drills = []
    monkeypatch.setattr("evote.verify.audit.verify_drill", lambda *_, trusting: drills.append(trusting))
    assert (succeed("results", folder), drills) == (expected, [])
    succeed("results", received)
    succeed("results", folder / "record")
    succeed("minutes", folder, "--out", tmp_path / "out", "--html")
    assert drills == [False] * 3


def test_results_in_the_offices_folder_still_verify_the_count(stages, tmp_path) -> None:
    folder = copy(stages["quorum"], tmp_path / "election")
    succeed("tally", "finish", folder)
    file = folder / "record" / paths.minutes_path("one")
    minutes = Minutes.from_bytes(file.read_bytes())
    file.write_bytes(minutes.replace(registered=minutes.registered + 1).to_bytes())
    result = run("results", folder)
    assert (result.exit_code, json.loads(result.stdout)["verified"]) == (1, False)


def test_ballot_damaged_after_the_count_is_found_despite_the_cache(stages, tmp_path) -> None:
    folder = copy(stages["quorum"], tmp_path / "election")
    succeed("tally", "finish", folder)
    (file,) = folder.glob("record/ballots/*/*")
    data = bytearray(file.read_bytes())
    data[len(data) // 2] ^= 1
    file.write_bytes(data)
    result = run("results", folder)
    assert (result.exit_code, json.loads(result.stdout)["verified"]) == (1, False)


def test_spreadsheet_export_of_results_has_human_readable_headings(record) -> None:
    lines = succeed("--lang", "en", "results", record, "--table").lstrip("\ufeff").splitlines()
    assert lines[0].startswith('"Contest","College","Question","Registered","Voters","Blank votes"')
    assert lines[1].startswith('"Contest one",')


def test_lost_minutes_of_an_ended_election_are_a_finding_and_not_an_unfinished_count(record) -> None:
    (record / paths.minutes_path("one")).unlink()
    result = run("results", record)
    assert (result.exit_code, "[DOC-4]" in result.stderr, "[REC-" in result.stderr) == (1, False, True)


def test_results_of_invalid_record_are_unverified_and_exit_with_1(record) -> None:
    (record / paths.README).write_bytes(b"")
    result = run("results", record)
    assert result.exit_code == 1
    assert json.loads(result.stdout)["verified"] is False


def test_verifying_up_to_the_closing_says_that_the_count_was_not_checked(record, stages) -> None:
    note = "files of the count, which were not checked"
    (record / paths.minutes_path("one")).write_bytes(b"")
    assert note in succeed("verify", record, "--until", "closed", "--workers", 1)
    assert note not in succeed("verify", stages["closed"] / "record", "--until", "closed", "--workers", 1)


def test_lost_tile_is_reported_once(record) -> None:
    max((record / "tile" / "0" / "000.p").iterdir(), key=lambda tile: int(tile.name)).unlink()
    found = verify_so_far(record, no_progress, VerifyOptions()).failures
    assert found
    assert len(found) == len(set(found))
