# SPDX-License-Identifier: GPL-3.0-or-later
"""The box into which voters are pasted: what it reads, what it refuses, and editing the roll in it."""

from __future__ import annotations

import random
import re
from functools import lru_cache
from unittest.mock import Mock

import pytest

from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.errors import ParameterError
from evote.storage.tables.reading import TableReader
from support.desk_client import NOW, Laptop, server
from support.form_client import text_of
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import pasted_voters, voter_import, voter_upload
from voting_site.desk.roll.import_obstacles import obstacles
from voting_site.desk.roll.voter_row_checks import check_rows
from voting_site.desk.roll.voter_spreadsheet_parsing import read_table
from voting_site.form_validation import FormError

MOTION = QUESTION_TEMPLATES["referendum"](NOW)
NAMES = ["Ada Roy", "Zoé d’Été", "Roy, Bo", "Jan van Dam", "ROY Cy", "Total", "Ελένη Παππά", "J.-P. O'Neil"]
FORMS = ["{address}", "mailto:{address}", "<{address}>", '"{name}" <{address}>', "{address} <{address}>"]
FORMS_ALONE = [*FORMS, "{name} {address}", "{name}, {address}", "{name}\t{address}", "{address}\xa0{name}"]
NOISE = [*" ,;\t\n\"<>()@.\\\xa0\u200b\0'", "mailto:", "Roy", "roy", "\r\n"]


@lru_cache(1)
def read(text):
    reader = TableReader(text.encode(), keep_lines=range(100))
    table = read_table("", reader, MOTION)
    table.pasted, table.kept = text, []
    return table, reader


def entries(text):
    table = read(text)[0]
    return [
        (int(table.line_shown(line)), row["name"].replace(row["email"], ""), row["email"])
        for line, row in table.rows.items()
    ]


def mistakes(text):
    """Return the lines that are refused, left out, or asked about for their addresses."""
    table, reader = read(text)
    lines = {error.line for error in check_rows(table, MOTION)[1]}
    lines |= {str(noted.line) for noted in reader.lines.left_out}
    lines |= {str(noted.line) for noted in reader.lines.kept if noted.reason == "several_addresses"}
    return sorted(int(table.line_shown(line)) for line in lines)


def generated(chance):
    """Return a text as people paste it, and the line, name and address of everybody in it."""
    lines, people = [], []
    for _ in range(chance.randint(1, 5)):
        lines += [""] * chance.randint(0, 1)
        count, parts = chance.choice([1, 1, 5]), []
        for _ in range(count):
            form, name = chance.choice(FORMS if count > 1 else FORMS_ALONE), chance.choice(NAMES)
            if form == "{name}, {address}":  # another comma would make three columns
                name = name.replace(",", "")
            address = f"v{len(people)}z@x.org"
            parts.append(form.format(name=name, address=address))
            people.append((len(lines) + 1, name if "name" in form else "", address))
        lines.append(chance.choice([", ", ";", "; ", " "]).join(parts) + chance.choice(["", ",", " ;"]))
    return chance.choice(["\n", "\r\n"]).join(lines), people


@pytest.mark.parametrize("rounds", [25, pytest.param(2500, marks=pytest.mark.exhaustive)])
def test_list_is_read_exactly_and_damage_loses_nobody_silently(english, rounds):
    for seed in range(rounds):
        chance = random.Random(seed)
        text, people = generated(chance)
        assert (entries(text), mistakes(text)) == (people, []), text
        for _ in range(chance.randint(1, 4)):
            place = chance.randrange(len(text))
            text = text[:place] + chance.choice(NOISE) + text[place + chance.randint(0, 1) :]
        try:
            is_accepted = entries(text) and not mistakes(text)
        except (FormError, ParameterError):
            continue
        if is_accepted:
            read = " ".join(entry[2] for entry in entries(text))
            # An address in the place of a name, before another in brackets, is that person's.
            intact = re.findall(r'v[0-9]+z@x\.org(?!\S*" ?<)', text)
            assert [address for address in intact if address not in read] == [], text


@pytest.mark.parametrize(
    ("text", "people"),
    [
        ("To: Roy, Ada <a@x.org>; 'Bo Rey' <b@x.org<mailto:b@x.org>>", [("Roy, Ada", "a@x.org"), ("Bo Rey", "b@x.org")]),
        ('"old@x.org" <a@x.org>, "Bo (b@x.org)" <b@x.org>, cy.li <c@x.org>', [("", "a@x.org"), ("Bo", "b@x.org"), ("cy.li", "c@x.org")]),
        ("Nom;Courriel\n- Ada Roy (a@x.org)\n2. bo bo@x.org", [("Ada Roy", "a@x.org"), ("bo", "bo@x.org")]),
    ],
)  # fmt: skip
def test_mail_programs_and_typed_lists_are_read(text, people):
    assert [entry[1:] for entry in entries(text)] == people


@pytest.mark.parametrize(
    "line",
    [
        "b.x.org",
        "b@x,org",
        "bo rey@x.org",
        "bo;rey@x.org",
        "b.x.org, c@x.org",
        "Bo Rey",
        "Bo Rey <>",
        "<>",
        "Bo Rey; Cy <c@x.org>",
        "b@x.org, Bo Rey, c@x.org",
        '"Bo <b@x.org>, "Cy" <c@x.org>',
        "Ada Roy <A@x.org>",
    ],
)
def test_mistake_is_reported_with_its_line_of_the_box(english, line):
    assert mistakes(f"a@x.org, Yu <u@x.org>, Zoé <z@x.org>\n\n{line}\ny@x.org") == [3]


def test_roll_is_pasted_corrected_and_given_names_in_the_box(at: Laptop) -> None:
    at.open("club", MOTION)
    typed = "ada@x.org, bo@x.org\ncy@x"
    at.step("electors/").fill(voters=typed).press("Save the list")
    assert "Line 2, “cy@x”: This is not an email address." in at.alert
    assert at.step("electors/").field("voters").text.split() == typed.split()
    at.fill(voters=f"{typed}.org").press("Save the list")
    assert at.field("voters").text.split() == ["ada@x.org", "bo@x.org", "cy@x.org"]
    at.fill(voters="Ada Roy ada@x.org\nBO@x.org").press("Save the list")
    assert "Take 1 elector off the roll? Not in “List of electors”: cy@x.org." in at.text
    at.press("Take them off").follow("Print the roll")
    assert list(map(text_of, at.page.select(".posted-roll li"))) == ["Ada Roy", "B•••@x.org"]


def test_member_with_two_addresses_gets_one_vote_after_one_question(at: Laptop) -> None:
    at.open("club", MOTION)
    at.step("electors/").fill(voters="Ada Roy a@x.org / r@y.org\nBo Duc b@x.org").press("Save the list")
    assert "several email addresses" in at.text
    assert not at.office.voters()
    at.press("Use these lines")
    assert [voter.name for voter in at.office.voters()] == ["Ada Roy", "Bo Duc"]


def test_cells_are_read_like_a_file_and_shown_again_unless_that_loses_something(at: Laptop, english) -> None:
    draft = DeskElection(at.open("club", MOTION).folder)

    def shown(text):
        table = voter_upload.read_pasted(draft, text)
        assert obstacles(draft, table, "voters")[:2] == ([], False)
        assert voter_import.import_table(draft, table, agreed=True)
        return voter_import.as_pasted(draft)

    assert voter_import.as_pasted(draft) == ""
    assert shown("Ada\tRoy\ta@x.org\nBo\tLe Rey\tb@x.org") == "Ada Roy <a@x.org>\nBo Le Rey <b@x.org>"
    shown("a.b@x.org")
    assert obstacles(draft, voter_upload.read_pasted(draft, "b.a@x.org"), "voters").leaving == ["a.b@x.org"]
    numbered = "Membership number\tLast name\tFirst name\tEmail\n7\tRoy\tAda\ta@x.org"
    assert shown(numbered) == numbered
    assert obstacles(
        draft, voter_upload.read_pasted(draft, "Name\tEmail\tWeight\nAda\ta@x.org\t3"), ""
    ).needs_page
    table = voter_upload.read(draft, "a.csv", b"Name;Email;Language\nAda Roy;a@x.org;de")
    assert voter_import.import_table(draft, table)
    assert voter_import.as_pasted(draft) is None
    with pytest.raises(FormError, match="too long to paste"):
        voter_upload.read_pasted(draft, "a" * (pasted_voters.MAX_CHARACTERS + 1))


def test_message_does_not_name_a_voter_by_their_own_address(english) -> None:
    from voting_site.accounts.models import name_of_addressee

    def addressee(name):
        return name_of_addressee(Mock(user=Mock(email="a@x.org", get_full_name=lambda: name)))

    assert (addressee("A@x.org"), addressee("Ada Roy")) == ("", "Ada Roy")


@pytest.mark.e2e
def test_server_takes_a_long_paste_or_says_why_not(tmp_path, caplog) -> None:
    with server(tmp_path) as desk:
        desk.begin("referendum").step("electors/")
        assert desk.page.select_one("[data-longest]")["data-longest"] == str(pasted_voters.MAX_CHARACTERS)
        desk.fill(voters="a" * (1 << 20)).press("Save the list")
        assert desk.response.status_code == 413
        assert desk.response.text.startswith("Too much text was pasted")
        caplog.clear()
        many = "\n".join(f"member{number}@example.org" for number in range(3000))
        desk.step("electors/").fill(voters=many).press("Save the list")
        assert re.search("3,?000 electors", desk.text)
