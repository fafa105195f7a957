# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-12, ARC-4, ATT-7: a board's manifestos, downloads, results and attendance, in dicts and in each database."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import random
import tracemalloc
from functools import partial
from hashlib import sha256
from io import SEEK_END

import httpx
import pytest

from evote import CouldNotCheck, SqlBoard, StateError, verify
from evote._core.record.attendance_list import read_attendance_list
from evote._core.record.signed_acts import Closing
from evote.board.api import context_of
from evote.board.attendance import attendance_list, voted
from evote.keys.sealed_election import without_attachments
from evote.notices import collect_notices
from evote.office.archive.writer import pack_record
from evote.office.documents.render import render_documents
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import open_plain, write_durably
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.table import ROWS, SqlTable
from evote.verify.claims.attendance_proof_checks import verify_attendance_list
from evote.web._board.box import BoardBox
from evote.web._board.files import BoardFiles
from evote.web._board.record_box import RecordBox
from evote.web._board.results import open_archive, record_of, render_results
from evote.web.app import create_board_app
from support.asgi import AsgiTransport
from support.board_election import CLOSES, OPENS, BoardElection, with_manifesto
from support.forgery import refused
from support.served_board import refusal, serve_board  # noqa: F401 - a fixture
from support.sql_boards import address_on

MIB = 1 << 20
MANIFESTO = random.Random(1).randbytes(2 * MIB + 700)
ROW = "record/professions/blue.txt"
DATABASES = [
    "sqlite",
    *(pytest.param(one, marks=pytest.mark.resilience) for one in ("postgresql", "mariadb")),
]
in_databases = pytest.mark.parametrize("url", DATABASES, indirect=True)
everywhere = pytest.mark.parametrize("url", ["dict", *DATABASES], indirect=True)


@pytest.fixture
def url(request, tmp_path) -> str:
    kind = getattr(request, "param", "sqlite")
    if kind in ("dict", "sqlite"):
        return f"sqlite:///{tmp_path}/votes.db" if kind == "sqlite" else ""
    return address_on(request.getfixturevalue("postgres" if kind == "postgresql" else kind), kind)


def opened(url: str, manifesto: bytes = MANIFESTO):
    """Return a vote, run by a secret without its manifesto, and its public table."""
    vote = BoardElection(with_manifesto(manifesto), attachments={"blue.txt": manifesto})
    (SqlBoard.create(vote.secret, url) if url else vote.board).advance(OPENS)
    vote.secret = without_attachments(vote.secret)
    vote.board = SqlBoard(vote.secret, url) if url else vote.other_board()
    assert vote.ask_trustees(OPENS) == "voters"
    return vote, context_of(vote.board).tables._public


def ended(url: str):
    vote, public = opened(url)
    receipt = vote.cast("voter-a")
    vote.cast("voter-c", "blue", now=OPENS + 75)
    vote.finish()
    return vote, public, receipt


def put(table, name: str, data: bytes | None) -> None:
    with table._database.begin():
        del table[name]
        if data is not None:
            table[name] = data


@pytest.fixture
def table(url) -> SqlTable:
    database = Database(url, create=True)
    with database.begin() as connection:
        ROWS.create(connection)
    return SqlTable(database, "vote.test", "public")


@in_databases
def test_row_is_a_seekable_file_of_any_length(table) -> None:
    rows = {f"a_/{size}": MANIFESTO[:size] for size in (0, 1, MIB, MIB + 1, 2 * MIB, len(MANIFESTO))}
    for name, data in {**rows, "ab/other": b"x"}.items():
        put(table, name, data)
    assert list(table.rows("a_/").items()) == sorted(rows.items())
    assert list(table.sizes("a_/").items()) == sorted((name, len(data)) for name, data in rows.items())
    assert table.present(["a_/0", "A_/1", "absent"]) == {"a_/0"}
    assert table.present([]) == set()
    for name, data in rows.items():
        with table.open(name) as file:
            assert file.seek(0, SEEK_END) == len(data)
            file.seek(MIB - 2)
            assert file.read(5) == data[MIB - 2 : MIB + 3]
            file.seek(0)
            assert file.read() == data
    with pytest.raises(KeyError):
        table.open("absent")


@in_databases
def test_reading_fails_if_the_row_changes_or_goes(table) -> None:
    for other in (b"?" + MANIFESTO[1:], MANIFESTO[:-1] + b"?", MANIFESTO + b"?", b"short", None):
        put(table, "row", MANIFESTO)
        begun, unread = table.open("row"), table.open("row")
        begun.read(10)
        put(table, "row", other)
        for read in (begun.read, partial(unread.read, 1)):
            with refused(CouldNotCheck, "BRD-17"):
                read()


def test_pieces_of_an_earlier_release_are_read(table) -> None:
    with table._database.begin() as connection:
        for piece in range(3):
            key = {"origin": "vote.test", "part": "public", "name": "row", "piece": piece}
            connection.execute(ROWS.insert(), {**key, "data": MANIFESTO[piece * MIB : (piece + 1) * MIB]})
    assert table.open("row").read() == table["row"] == MANIFESTO


def test_slow_readers_share_one_copy_of_a_piece(table) -> None:
    put(table, "row", MANIFESTO)
    table.open("row").read(1)
    tracemalloc.start()
    try:
        files = [table.open("row") for _ in range(20)]
        assert {len(file.read(10)) for file in files} == {10}
        assert tracemalloc.get_traced_memory()[0] < 5 * MIB
    finally:
        tracemalloc.stop()


@in_databases
def test_no_download_holds_a_manifesto_whole(url) -> None:
    manifesto = MANIFESTO * 8
    vote, public = opened(url, manifesto)
    vote.finish()
    files = BoardFiles(context_of(vote.board))
    openers = [
        partial(BoardBox(vote.board).open_record_file, "professions/blue.txt"),
        partial(files.open, ROW),
        partial(open_plain, record_of(public).path / "professions/blue.txt"),
        partial(open_archive, public),
    ]
    tag = sha256(manifesto).hexdigest()[:32]
    tracemalloc.start()
    try:
        for opener in openers:
            with opener() as file:
                assert sum(map(len, iter(partial(file.read, 1 << 16), b""))) >= len(manifesto)
        assert files.listing()[ROW] == (len(manifesto), tag)
        for record in (record_of(public).path, vote.board.record):
            verify.verify_record(record, election=vote.board.election.id)
        assert tracemalloc.get_traced_memory()[1] < 10 * MIB
    finally:
        tracemalloc.stop()


@everywhere
def test_results_and_archive_are_those_of_a_folder(url, tmp_path) -> None:
    vote, public, _ = ended(url)
    for name, data in vote.board.record.items():
        write_durably(ElectionFolder(tmp_path / "folder").record.path / name, data)
    pack_record(tmp_path / "folder", tmp_path / "record.tar")
    with open_archive(public) as archive:
        assert archive.read() == (tmp_path / "record.tar").read_bytes()
    files, expected = render_results(public), render_documents(tmp_path / "folder")[0]
    assert files.keys() == expected.keys()
    assert files["results.csv"] == expected["results.csv"]


def test_invalid_record_has_no_results() -> None:
    _, public, _ = ended("")
    for name in public.keys() - {"record/seal.json"}:
        assert render_results({**public, name: public[name][:-1] + b"?"}) is None, name


def test_failure_of_the_database_is_no_verdict_on_the_record(url, monkeypatch) -> None:
    _, public, _ = ended(url)
    opening = public.open
    for failing in list(public):

        def fail(name, failing=failing):
            if name == failing:
                raise CouldNotCheck("The database is down.")
            return opening(name)

        monkeypatch.setattr(public, "open", fail)
        with pytest.raises(CouldNotCheck):
            render_results(public)


def test_results_come_without_the_pdf_if_the_typesetter_dies(monkeypatch) -> None:
    def die(_):
        raise CouldNotCheck("The typesetter has died.")

    monkeypatch.setattr("evote.office.documents.render.render_pdf", die)
    public = ended("")[1]
    with collect_notices() as notices:
        files = render_results(public)
    assert len(notices.sentences) == 1
    assert {name.rpartition(".")[2] for name in files} == {"html", "csv", "json"}


def test_archive_fails_if_a_row_goes_meanwhile() -> None:
    _, public, _ = ended("")
    archive = open_archive(public)
    del public[ROW]
    with refused(CouldNotCheck, "BRD-17"):
        archive.read()


@everywhere
def test_record_box_serves_what_is_public_and_refuses_the_rest(url, serve_board) -> None:
    vote, public, receipt = ended(url)
    served = serve_board(vote, CLOSES)
    app = create_board_app(RecordBox(public), authenticate=lambda _: "voter-a", host="vote.test")
    client = httpx.Client(transport=AsgiTransport(app), base_url="https://vote.test/v1")
    for route in ("election", "seal.json", "record/checkpoint", "record/professions/blue.txt"):
        assert client.get(route).raise_for_status().content == served.visitor().get(route).content
    assert client.get("turnout").json()["contests"][0]["voted"] == 2
    assert client.get("record/tile/0/099").status_code == 404
    assert client.post("reference", json={"reference": str(receipt.reference)}).json()["index"] > 0
    assert len(client.post("code", json={"code": receipt.code}).json()["ballots"]) == 1
    personal = [
        *map(client.get, ("voter", "voter/attendance/council")),
        *(client.post(route, json={"contest": "council"}) for route in ("slot", "ballot", "receipt")),
    ]
    assert set(map(refusal, personal)) == {(503, "ARC-6")}


@everywhere
def test_attendance_list_fits_the_closing(url) -> None:
    vote, public = opened(url)
    board = context_of(vote.board)
    vote.cast("voter-c", now=OPENS + 75)
    assert voted(board) == {("council", "voter-c"): OPENS + 60}
    with refused(StateError, "ATT-11"):
        attendance_list(board, {})
    vote.finish()
    lines = read_attendance_list(attendance_list(board, {"voter-c": "Zoé, C."}))
    assert [(line.voter, line.name, line.minute) for line in lines] == [
        ("voter-a", "", 0),
        ("voter-b", "", 0),
        ("voter-c", "Zoé, C.", OPENS + 60),
    ]
    verify_attendance_list(vote.board.election, Closing.from_bytes(public["record/close.json"]), lines)
