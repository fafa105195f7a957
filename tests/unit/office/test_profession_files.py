# SPDX-License-Identifier: GPL-3.0-or-later
"""The column «Profession de foi» names files (MAN-16)."""

import pytest

from evote import Office
from evote._core.manifest.templates import small_list_election
from evote.errors import ParameterError
from evote.office.readers.candidates import profession_files
from evote.office.readers.candidates.profession_files import ProfessionFiles
from evote.storage import MemoryStorage
from evote.storage.tables.row_errors import BadLine

FILES = {
    "professions/Che\u0302ne.PDF": b"%PDF-1",
    "beside.pdf": b"%PDF-2",
    "twice.pdf": b"%PDF-3",
    "professions/twice.pdf": b"%PDF-4",
    "personnel.csv": b"secret",
    "empty.pdf": b"",
    "large.pdf": b"%PDF-" * 9,
}
TABLE = """Liste;Nom;Né le;Profession de foi
A;Roy;01/02/1970;
A;Rey;01/02/1971;{}
B;Ray;01/02/1972;aucune
"""


@pytest.fixture(params=["folder", "uploads"])
def files(request, tmp_path, monkeypatch):
    monkeypatch.setattr(profession_files, "MAX_PROFESSION_BYTES", 20)
    if request.param == "uploads":
        return ProfessionFiles(FILES)
    (tmp_path / "professions").mkdir()
    for name, data in FILES.items():
        (tmp_path / name).write_bytes(data)
    return ProfessionFiles.beside(tmp_path / "table.csv")


def fault_of(files, cell):
    with pytest.raises(BadLine) as caught:
        files.read(cell)
    return str(caught.value.phrase)


def test_file_is_found_however_systems_write_its_name(files):
    for cell in ("chêne.pdf", "Chêne", "professions\\CHÊNE.pdf", "./Professions/Chêne.pdf"):
        assert files.read(cell)[1] == b"%PDF-1"
    assert files.read("beside.pdf") == ("beside.pdf", b"%PDF-2")


def test_file_that_cannot_be_published_is_a_fault(files):
    for cell, said in {
        "besides.pdf": "did you mean 'beside.pdf'",
        "beside.pdf/other/Chêne.pdf": "there is no file",
        "twice.pdf": "several different files",
        "../beside.pdf": "leads out",
        "..\\beside.pdf": "leads out",
        "/beside.pdf": "leads out",
        "C:\\beside.pdf": "leads out",
        "personnel.csv": "would be published",
        "empty.pdf": "is empty",
        "large.pdf": "exceeds the limit",
        ".": "there is no file",
    }.items():
        assert said in fault_of(files, cell)


def test_link_may_not_lead_out_of_the_folder(tmp_path):
    (tmp_path / "outside.pdf").write_bytes(b"%PDF-")
    (tmp_path / "inside").mkdir()
    (tmp_path / "inside" / "link.pdf").symlink_to(tmp_path / "outside.pdf")
    assert "leads out" in fault_of(ProfessionFiles(tmp_path / "inside"), "link.pdf")


@pytest.fixture
def office():
    return Office.create(MemoryStorage(), small_list_election(1_900_000_000))


def test_one_cell_is_enough_and_the_review_names_the_lists_without(office):
    office.import_lists(TABLE.format("beside.pdf"), professions=FILES)
    assert list(office.attachments().values()) == [b"%PDF-2"]
    (finding,) = (each for each in office.review() if each.kind == "some-professions")
    assert "but not: B." in str(finding.text)
    assert not finding.blocks
    with pytest.raises(ParameterError, match="line 3: its list has another profession de foi on line 2"):
        office.import_lists(TABLE.format("beside").replace("1970;", "1970;Chêne"), professions=FILES)


def test_column_with_other_contents_is_refused_only_if_files_were_given(office, tmp_path, said):
    table = tmp_path / "table.csv"
    table.write_text(TABLE.format("reçue le 3 mai"), encoding="utf-8")
    with pytest.raises(ParameterError, match="line 3: there is no file"):
        office.import_lists(table, professions=tmp_path)
    assert list(office.import_lists(table).contests) == ["comite"]
    assert "could not be used: line 3: there is no file" in said()
