# SPDX-License-Identifier: GPL-3.0-or-later
"""A personnel export gives the same roll, or the same refusal, on the desk and by every command (BOX-1)."""

from __future__ import annotations

from pathlib import Path

import pytest
from click.testing import CliRunner
from django.utils.translation import override

from evote import Office
from evote._core.record.roll import RegisteredVoter
from evote.cli import main
from evote.errors import ParameterError
from evote.office import EligibilityRules
from evote.storage.tables.reading import TableReader
from support.hospital_desk import FILES

SAMPLES = {file.stem: file.read_text("utf-8") for file in Path(__file__).with_name("exports").iterdir()}
TWICE = SAMPLES["personnel-deux-matricules"]
THREE = TWICE.replace("M877;19900000001;75/20001;ARVEL", "M877;19900000003;75/20003;CAZALIS")
FORMER = TWICE.replace("En activité", "Retraité", 1)
REPEATED = "RPPS number 19900000001 is already on line 2"
EXPORTS = {
    "example": ((FILES / "personnel.csv").read_text("utf-8"), 537),
    "staff numbers": (THREE, 3),
    "two columns of ids": (THREE.replace("Matricule", "N° matricule"), 3),
    "former post": (FORMER, 2),
    "former post, one id": (FORMER.replace("Matricule", "Service"), 2),
    "two hospitals": (TWICE, REPEATED),
    "spaced": (TWICE.replace("M877;19900000001", "M877;199 0000 0001"), REPEATED),
    "other heading": (TWICE.replace("N° RPPS", "Code R.P.P.S."), REPEATED),
    "labels": (SAMPLES["personnel-libelles"], "'Cardiologie' (1 person, line 5)"),
    "category": (SAMPLES["personnel-attaches"], "'Praticien attaché' (2 people, such as line 2)"),
}
ASKED = ("two columns of ids", "former post, one id", "other heading")


def test_desk_and_commands_read_every_export_alike(site, tmp_path):
    from voting_site.desk.roll import voter_spreadsheet_parsing as desk
    from voting_site.desk.roll.voter_row_checks import check_rows
    from voting_site.office.account_table import read_table
    from voting_site.office.roll_index import RollIndex

    def people(voters):
        return sorted((voter.name, sorted(slot.contest for slot in voter.slots)) for voter in voters)

    folder, file, rules = str(tmp_path / "e"), tmp_path / "export.csv", EligibilityRules.of_cspm_2024()
    CliRunner().invoke(main, ["new", folder])
    office = Office(folder)
    for name, (text, expected) in EXPORTS.items():
        file.write_bytes(data := text.encode())
        with override("en"):
            table = desk.read_table(
                "",
                TableReader(data, ignore_other_columns=name in ASKED),
                office.draft,
                rules.to_csv().decode(),
                for_doctors=True,
            )
            prepared, errors = check_rows(table, office.draft)
        on_desk = [
            *(error.text for error in errors),
            *(str(each.summary) for each in prepared.unknown_labels),
        ]
        # The set-up reads as the guided session does.
        for command in (["roll", "import", folder], ["setup", folder, "--roll"]):
            said = (
                CliRunner()
                .invoke(
                    main,
                    [*command, str(file), *["--ignore-other-columns"] * (name in ASKED)],
                    catch_exceptions=False,
                )
                .output
            )
            if isinstance(expected, str):
                assert "not imported" in said, name
                assert expected in said, name
                assert expected in " ".join(on_desk), name
            else:
                assert f"{expected} voters imported" in said, name
                assert (on_desk, people(prepared.roll.entries)) == ([], people(office.voters())), name
        if expected == REPEATED:
            roll = RollIndex(RegisteredVoter(voter, "", ()) for voter in ("V101", "V102", "M877"))
            with pytest.raises(ParameterError, match=f"line 4: the {REPEATED}"):
                read_table(TableReader(data), roll)
        for voters in (office.voters(), prepared.roll.entries) if isinstance(expected, int) else ():
            accounts = read_table(TableReader(data), RollIndex(voters), rules=rules)
            assert accounts.keys() == {voter.id for voter in voters}, name
