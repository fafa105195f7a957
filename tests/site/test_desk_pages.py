# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's pages one by one: what they save, what they refuse, and how an election travels."""

from __future__ import annotations

import ast
import json
import shutil
import time
from collections.abc import Iterator
from contextlib import closing
from html import unescape
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import urljoin

import httpx
import pytest
from babel.messages.pofile import read_po

from circle.room import Room, until
from evote import Office
from evote.errors import StateError
from evote.keys.ceremony import read_keys
from evote.keys.share_file import read_share_file
from evote.languages import CATALOGUES
from evote.manifest.kinds import KINDS
from evote.manifest.template import cspm_2024, small
from evote.office.setup import voter_ids
from evote.trial.bureau import hold_ceremony
from support.circle import bureau_of
from support.desk import HOLDERS, PDF, Laptop, laptop
from voting_site.digests import PACKAGE

NOW = int(time.time())


class Fields(HTMLParser):
    """What a browser would send of a page's first form that posts."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.values, self._name, self._forms = dict[str, str](), "", 0
        self.feed(text)

    def handle_starttag(self, tag, attrs) -> None:
        given = dict(attrs)
        self._forms += tag == "form" and given.get("method") == "post"
        if self._forms != 1:
            return
        self._name = given.get("name", "") if tag in ("textarea", "select") else self._name
        if tag == "input" and given.get("type") != "file":
            if given.get("type") not in ("radio", "checkbox") or "checked" in given:
                self.values[given["name"]] = given.get("value") or ""
        elif tag == "option" and ("selected" in given or self._name not in self.values):
            self.values[self._name] = given.get("value")

    def handle_data(self, data) -> None:
        if self.lasttag == "textarea" and self._name:
            self.values[self._name], self._name = data.removeprefix("\n"), ""


class Visitor:
    """Fills in the desk's forms without a browser."""

    def __init__(self, machine: Laptop, client: httpx.Client) -> None:
        self.machine, self.client = machine, client
        self.page = client.get(machine.start())
        self.home = str(self.page.url)
        client.headers["Origin"] = self.home.rsplit("/", 2)[0]

    @property
    def text(self) -> str:
        return unescape(self.page.text)

    @property
    def office(self) -> Office:
        return Office(self.machine.folder / self.page.url.path.split("/")[3])

    def go(self, path: str) -> None:
        self.page = self.client.get(urljoin(self.home, path))

    def step(self, name: str) -> None:
        self.go(f"elections/{self.office.folder.name}/{name}")

    def send(self, changes: dict | None = None, to: str = "", **files: bytes) -> None:
        data = Fields(self.page.text).values | (changes or {})
        files = {name.replace("_", "-"): ("file", one) for name, one in files.items()}
        self.page = self.client.post(urljoin(str(self.page.url), to), data=data, files=files or None)
        assert self.page.status_code < 500

    def begin(self, example: str, title: str) -> None:
        self.go("new/")
        self.send({"title": title, "example": example, "trial": "on"})

    def open(self, name: str, draft) -> Office:
        office = Office.create(self.machine.folder / name, draft)
        self.go(f"elections/{name}/")
        return office

    def answer(self, changes: dict | None = None, **files: bytes) -> None:
        """Answer a session's question, and wait for the next."""
        self.send(changes, **files)
        self.wait()

    def wait(self) -> None:
        while 'id="work"' in self.page.text:
            time.sleep(0.1)
            self.go(str(self.page.url))

    def choose(self, words: str) -> None:
        way = self.text.partition(f">{words}")[0].rpartition('name="way" value="')[2].partition('"')[0]
        assert f">{words}" in self.text, self.text
        self.answer({"way": way})


@pytest.fixture(scope="module")
def visitors(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[Visitor]]:
    home = tmp_path_factory.mktemp("desks")
    options = {"follow_redirects": True, "headers": {"Accept-Language": "en"}, "timeout": 120}
    with (
        laptop(home / "one") as one,
        laptop(home / "two") as two,
        httpx.Client(**options) as first,
        httpx.Client(**options) as second,
    ):
        yield [Visitor(one, first), Visitor(two, second)]
    assert "ERROR" not in one.said.read_text() + two.said.read_text()


@pytest.fixture
def at(visitors: list[Visitor]) -> Visitor:
    return visitors[0]


@pytest.mark.parametrize("kind", [*KINDS, "cspm", "small"])
def test_pages_saved_unchanged_leave_a_manifest_as_it_is(at: Visitor, kind: str) -> None:
    draft = (KINDS | {"cspm": cspm_2024, "small": small})[kind](NOW)
    office = at.open(f"same-{kind}", draft)
    for name in ("ballots/", "hours/", "bureau/"):
        at.step(name)
        at.send()
        assert at.page.url.path.endswith("/review/"), at.text
    assert office.draft == draft


def test_a_manifest_opens_and_a_missing_statement_is_not_dropped_in_silence(
    at: Visitor, tmp_path: Path
) -> None:
    office = Office.create(tmp_path / "made", small(NOW).replace(event="Ouvert"))
    (tmp_path / "a.pdf").write_bytes(PDF)
    office.add_profession("comite", "liste-a", tmp_path / "a.pdf")
    at.go("new/")
    at.send({"open": ""}, manifest=b"[")
    assert "not JSON" in at.text
    at.send({"open": ""}, manifest=(office.folder / "manifest.json").read_bytes())
    at.send()
    assert "Add it again, or remove it." in at.text
    at.send(b0_0_0_file=b"GIF89a")
    assert "not a PDF" in at.text
    at.send(b0_0_0_file=PDF)
    assert at.office.draft.options[0].professions[0].digest == office.draft.options[0].professions[0].digest


def test_names_are_pasted_and_their_ticks_follow_the_seats(at: Visitor) -> None:
    at.begin("board", "Conseil <b>du club</b>")
    assert "<b>du" not in at.page.text
    at.send({"b0-0-lines": "Martin\tAda\r\n\r\nBo Roy\r\nCy Duc\r\nbo roy", "b0-0-seats": "2"})
    assert "bo roy appears twice" in at.text
    at.send({"b0-0-lines": "Martin\tAda\r\n\r\nBo Roy\r\nCy Duc"})
    at.step("ballots/")
    at.send({"b0-0-seats": "3"})
    (question,) = at.office.draft.questions.values()
    assert ([one.name for one in question.options], question.most) == (["Martin Ada", "Bo Roy", "Cy Duc"], 3)


def test_dates_of_birth_become_ranks_and_somebody_can_withdraw(at: Visitor) -> None:
    at.begin("order", "Ordre")
    at.send({"b0-0-lines": "A Roy + B Duc", "b0-0-seats": "1", "b0-0-tie": "oldest-candidate"})
    assert "Add the date of birth" in at.text
    at.send({"b0-0-lines": "A Roy ; 1/2/1970 + B Duc ; 31/05/1964\nC Lys ; 2/2/1950 + D Val ; 3/3/1990"})
    assert not [one for one in at.office.folder.rglob("*") if one.is_file() and b"1964" in one.read_bytes()]
    at.step("ballots/")
    at.send({"b0-0-lines": "A Roy ; 3 + B Duc ; 2\nE Nez ; 1/1/1980 + F Pin ; 1/1/1981"})
    assert "Enter everybody’s again" in at.text
    at.send({"b0-0-lines": "A Roy ; 3 + B Duc ; 2"})
    assert [one.age_rank for one in at.office.draft.options[0].candidates] == [2, 1]


def colleges(at: Visitor, name: str, *ballots: tuple[str, str]) -> None:
    draft = small(NOW)
    contests = [
        draft.contests[0].replace(id="-".join(title.lower().split()), title=title, college=college)
        for title, college in ballots
    ]
    at.open(name, draft.replace(contests=contests, counting=draft.usual({"contests": contests})["counting"]))
    at.step("electors/")


def test_nobody_gets_a_ballot_by_a_guess(at: Visitor) -> None:
    colleges(
        at,
        "guess",
        ("Cadres", "Cadres"),
        ("Cadres bis", "Cadres"),
        ("Autres", "Non cadre"),
        ("Trois", "Collège 3"),
    )
    at.send(
        table="Nom;Courriel;Collège\nA;a@example.org;cadre\nB;b@example.org;3\nC;c@example.org;non\n".encode()
    )
    assert "1 line to correct" in at.text
    at.send({"4-contests": "NON CADRES"})
    assert all(one in at.text for one in ("Cadres – 1", "Cadres bis – 1", "Autres – 1", "Trois – 1"))
    colleges(at, "forgotten", ("Titulaires cadres", "Tous"), ("Titulaires autres", "Tous"))
    at.send(table="Nom;Courriel;Collège\nA;a@example.org;Cadres\nB;b@example.org;Autres\n".encode())
    assert "has no ballots of its own" in at.text
    assert not voter_ids(at.office.folder)


def test_a_table_without_numbers_gives_nobody_two_votes(at: Visitor) -> None:
    colleges(at, "twice", ("Conseil", "Tous"))
    for table, words in (
        (b"Nom\nA\n", "no column called Email"),
        (b"PK\x03\x04", "not imported"),
        (b"", "no column"),
    ):
        at.send(table=table)
        assert words in at.text
    at.send(
        table="Nom;Prénom;Mail\nRoy;Ada;r@example.org\nRoy;Bo;r@example.org\nROY;Ada;R@example.org\nTotal : 3;;\n".encode()
    )
    assert "This person is already on line 2." in at.text
    at.send({"4-remove": "on", "5-remove": "on"})
    assert voter_ids(at.office.folder) == ["1001", "1002"]


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"closes_day": "2001-01-01"}, "must close after it opens"),
        ({"opens_day": ""}, "Enter a day and a time"),
        ({"opens_day": "2099-10-25", "opens_hour": "02:30"}, "The clocks change"),
        ({"zone": "../etc"}, "not a time zone"),
    ],
)
def test_wrong_hours_are_named(at: Visitor, changes: dict, words: str) -> None:
    at.begin("referendum", "Heures")
    at.step("hours/")
    at.send({"opens_day": "2099-01-04", "closes_day": "2099-01-05"} | changes)
    assert words in at.text


def test_going_back_from_the_second_page_leaves_one_election(at: Visitor) -> None:
    at.begin("board", "Retour")
    at.begin("association", "Retour")
    assert [one.name for one in at.machine.folder.glob("retour*")] == ["retour"]
    assert at.office.draft.contests[0].questions[1:]


def test_a_clubs_table_is_read_and_its_oddities_are_named(at: Visitor) -> None:
    at.go("new/")
    at.send({"title": "Assemblée", "organiser": "Tennis club", "example": "board"})
    assert at.office.draft.title == "Tennis club"
    at.step("electors/")
    rows = "N° de licence;Nom;Courriel;Tél.\n71;Ada;a@example.org;\n72;Bo;A@example.org;\n73;Cy;;0612345678\n;TOTAL;;\n"
    at.send(table=rows.encode())
    at.send()
    assert sorted(voter_ids(at.office.folder)) == ["71", "72", "73"]
    assert "one could vote for another: Ada, Bo." in at.text
    assert "sends text messages: Cy." in at.text


def test_voters_are_asked_for_their_number_as_the_table_calls_it(at: Visitor) -> None:
    at.open("licences", KINDS["board"](NOW))
    at.step("electors/")
    at.send(table="N° de licence;Nom;Courriel\n71;Ada;a@example.org\n".encode())
    at.step("")
    at.send(to="do/rehearse/")
    at.wait()
    assert "<th>Licence number</th>" in at.text


def test_a_random_code_survives_a_slip(at: Visitor) -> None:
    office = at.open("slip", small(NOW).replace(mode="TEST", parameters="toy-512"))
    office.import_roll([{"voter_id": "1", "name": "Ada", "contests": office.draft.contests[0].id}])
    at.send(to="do/ceremony/")
    at.wait()
    at.choose("Yes")
    at.choose("To each holder")
    at.answer({"random": ""})
    at.choose("Yes")
    shown = at.text.partition("data-secret>")[2].partition("<")[0]
    at.answer()
    at.answer({"secret": shown.upper() + "x"})
    assert f"data-secret>{shown}<" in at.text
    at.answer()
    at.answer({"secret": shown})
    assert shown not in at.text
    assert list(office.draft.policy.members)[1][1].name in at.text
    at.send({"pause": ""})


def test_hours_are_in_their_zone(at: Visitor) -> None:
    at.begin("referendum", "La Réunion")
    at.step("hours/")
    at.send({"opens_day": "2099-01-04", "closes_day": "2099-01-07", "zone": "Indian/Reunion"})
    written = json.loads((at.office.folder / "manifest.json").read_text())
    assert (written["timetable"]["opens"], len(written["publication"]["times"])) == (
        "2099-01-04T09:00:00+04:00",
        3,
    )
    at.step("review/")
    assert "09:00" in at.text
    at.send()
    assert "not finished yet" in at.text


def test_the_bureau_has_a_rule_by_role_and_substitutes(at: Visitor) -> None:
    at.begin("lists", "Bureau")
    at.step("bureau/")
    at.send({f"name-{place}": name for place, name in enumerate(HOLDERS)} | {"needed": "1"})
    assert "open the box alone" in at.text
    at.send({"rule": "officer", "role-4": "substitute"})
    assert "Two separate groups" in at.text
    at.send({"rivals": "on"})
    groups = at.office.draft.policy.groups
    assert [(one.threshold, [each.index for each in one.members]) for one in groups] == [
        (1, [1, 2]),
        (1, [1, 2, 2]),
    ]


def dealt(at: Visitor, name: str) -> Office:
    """Return an election whose share files are all in one folder."""
    office = at.open(name, small(NOW).replace(parameters="toy-512", event=name))
    office.import_roll([{"voter_id": "1", "name": "A"}])
    hold_ceremony(office.folder)
    at.step("")
    return office


def test_a_share_survives_a_download_that_is_abandoned(at: Visitor) -> None:
    office = dealt(at, "abandoned")
    at.send(to="do/ceremony/")
    at.wait()
    at.choose("Anne Lefèvre (president) takes their share")
    at.answer({"download": ""})
    assert "Download my share" in at.text
    session = at.page
    at.step("hours/")
    assert "Pause it before" in at.text
    at.page = session
    at.answer({"pause": ""})
    assert (office.folder / "shares" / "lefevre.share").exists()
    assert not list((at.machine.folder / ".desk").rglob("*.share"))


def test_a_trustees_desk_shows_what_is_due_and_nothing_else(visitors: list[Visitor]) -> None:
    office, trustee = dealt(visitors[0], "carried"), visitors[1]
    with pytest.raises(StateError, match="Signatures are missing"):
        Office(office.folder, signed=True).seal()
    trustee.machine.plug_in("BUREAU")
    office.export(stick := trustee.machine.sticks / "BUREAU")
    trustee.go("")
    address = trustee.text.partition('action="')[2].partition("do/trustee/")[0].rpartition('"')[2]
    for page in ("ballots/", "review/", "send/", "delete/"):
        trustee.go(address + page)
        assert "See what is due from me" in trustee.text or trustee.page.status_code == 404
    trustee.go(address)
    trustee.send(to="do/trustee/")
    trustee.wait()
    stick.rename(stick.with_name(".out"))  # to make room for their own
    trustee.go(str(trustee.page.url))
    assert "Plug in the USB stick" in trustee.text
    stick.with_name(".out").rename(stick)
    trustee.answer(file=(office.folder / "shares" / "petit.share").read_bytes())
    assert "to sign" in trustee.text
    trustee.choose("Yes")
    codes = dict(
        line.split("\t") for line in (office.folder / "shares" / "codes.tsv").read_text().splitlines()
    )
    trustee.answer({"secret": codes["petit"]})
    assert "Signed by Claire Petit" in trustee.text
    assert [name for name, _ in office.collect(stick).brought] == ["Claire Petit"]


def test_a_circle_on_the_desks(visitors: list[Visitor], tmp_path: Path) -> None:
    """The bureau's desk is the relay, one holder uses a desk, and two use commands."""
    bureau, own = visitors
    with closing(Room(tmp_path, bureau_of(3))) as room:
        shutil.copytree(room.office.folder, bureau.machine.folder / "circle")
        bureau.go("elections/circle/")
        bureau.send(to="do/ceremony/")
        bureau.wait()
        bureau.choose("Yes")
        assert "In a circle no machine ever has it" in bureau.text
        bureau.choose("Do without a dealer")
        bureau.choose("Begin, over the local network")
        assert "could take the key unseen" in bureau.text
        assert "Holder 1, Holder 2" in bureau.text
        bureau.send({"way": "0"})
        until(lambda: bureau.go(str(bureau.page.url)) or "joins with this address" in bureau.text)
        joined = [room.join(one, "--relay", "127.0.0.1") for one in ("h2", "h3")]

        shutil.copytree(room.base / "h1" / "election", own.machine.folder / "circle")
        own.go("elections/circle/")
        own.send(to="do/trustee/")
        own.wait()
        own.choose("Join the circle over the local network")
        own.answer({"text": "127.0.0.1"})
        own.choose("Yes")
        own.choose("Holder 1")
        own.answer(dict.fromkeys(("secret", "again"), HOLDERS["Anne Lefèvre"]))
        assert "Fingerprint of this attempt" in own.text
        own.choose("Yes")
        own.answer({"typed": "", "path": str(tmp_path / "h1")})
        assert "Switch this machine off" in own.text
        own.answer()
        assert [one.wait(120) for one in joined] == [0, 0]
    bureau.wait()
    assert "Fingerprint of the public key" in bureau.text
    bureau.send({"pause": ""})
    assert (
        read_share_file(tmp_path / "h1" / "h1.share").header.keys == read_keys(bureau.office.folder).digest()
    )
    assert not list(bureau.office.folder.rglob("*.share"))


def test_an_election_travels_whole_once_and_without_its_shares(visitors: list[Visitor]) -> None:
    at, other = visitors
    office = dealt(at, "voyage")
    office.seal()
    at.step("")
    at.send(to="do/hand-over/")
    password = at.text.partition('id="password">')[2].partition("<")[0]
    parcel = at.client.get(urljoin(str(at.page.url), "send/")).content
    flipped = parcel[:-50] + bytes([parcel[-50] ^ 1]) + parcel[-49:]
    other.go("receive/")
    for file, typed, words in (
        (b"PK", password, "not handed over by a desk"),
        (parcel, "", "Enter the transport password"),
        (parcel[:-32], password, "incomplete or damaged"),
        (flipped, password, "incomplete or damaged"),
    ):
        other.send({"password": typed}, parcel=file)
        assert words in other.text
        assert not list(other.machine.folder.glob("voyage*"))
    other.send({"password": password}, parcel=parcel)
    assert other.office.election == office.election
    assert voter_ids(other.office.folder) == ["1"]
    assert not [one for one in other.office.folder.rglob("*") if one.suffix in (".share", ".tsv")]
    for visitor in visitors:
        visitor.go("receive/")
        visitor.send({"password": password}, parcel=parcel)
        assert "already has this election" in visitor.text
    at.go("elections/voyage/ballots/")
    assert "Receive it back" in at.text
    at.go("elections/voyage/take-back/")
    at.send()
    assert "Open the vote" in at.text


def test_the_librarys_texts_that_the_desk_uses_have_their_french() -> None:
    with (CATALOGUES / "fr" / "LC_MESSAGES" / "evote.po").open("rb") as file:
        known = read_po(file)
    calls = [
        node
        for path in (PACKAGE / "desk").rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Call)
    ]
    used = {
        one.args[0].value
        for one in calls
        if getattr(one.func, "id", "") in ("Phrase", "Faults", "VerificationError")
        and isinstance(one.args[0], ast.Constant)
    }
    assert len(used) > 8
    assert not [one for one in used if one not in known]
