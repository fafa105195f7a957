# SPDX-License-Identifier: GPL-3.0-or-later
"""The same text gives the same people and doubts as a file and pasted, by command and on the desk (BOX-1)."""

from __future__ import annotations

import random
import re

import pytest
from click.testing import CliRunner

from evote import Office
from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.cli import main
from evote.storage.tables.line_report import format_lines
from support.desk_client import NOW, Laptop
from support.people_layouts import random_layout, random_typed_list
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import voter_upload
from voting_site.desk.roll.voter_table import full_name

MOTION = QUESTION_TEMPLATES["referendum"](NOW)


@pytest.mark.parametrize(
    "seeds", [range(15), pytest.param(range(15, 150), marks=pytest.mark.exhaustive)], ids=["few", "many"]
)
def test_layout_gives_the_same_people_and_doubts_everywhere(at: Laptop, english, tmp_path, seeds) -> None:
    draft, file = DeskElection(at.open("club", MOTION).folder), tmp_path / "members.txt"

    def outcome(table):
        preview = voter_upload.preview(draft)
        return list(map(full_name, table.rows.values())), preview.report.doubts, preview.are_columns_unclear

    for seed in seeds:
        dice = random.Random(seed)
        layout = random_layout(dice, always=["email"]) if seed % 3 else random_typed_list(dice)
        text = "\r\n".join(layout.data.decode().splitlines())
        names, doubts, is_unclear = uploaded = outcome(voter_upload.read(draft, file.name, layout.data))
        assert outcome(voter_upload.read_pasted(draft, text)) == uploaded, text
        if is_asked := bool(voter_upload.preview(draft).questions):
            names, doubts, is_unclear = outcome(
                voter_upload.read(draft, file.name, layout.data, ignore_other_columns=True)
            )
        if layout.is_clean:
            assert list(map(name_key, names)) == [name_key(person.name) for person in layout.people], text

        file.write_bytes(layout.data)
        Office.create(folder := tmp_path / f"command-{seed}", MOTION)
        command = ["roll", "import", str(folder), str(file), *["--ignore-other-columns"] * is_asked]
        said = CliRunner().invoke(main, command).output
        if is_unclear:
            assert re.search("--column|--no-header|--header-line", said), (text, said)
        elif doubts:
            assert re.findall(r"--keep-line\s+([-,0-9]+)", said) == [format_lines(d.line for d in doubts)], (
                text
            )
        else:
            assert [voter.name for voter in Office(folder).voters()] == names, (text, said)
            assert "--keep-line" not in said, text
