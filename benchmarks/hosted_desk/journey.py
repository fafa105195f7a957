# SPDX-License-Identifier: GPL-3.0-or-later
"""What the organiser, the trustees and the voters do, step by step."""

from __future__ import annotations

import random
import re
import time
from collections.abc import Callable
from contextlib import suppress
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from unittest.mock import patch

import httpx
from benchmarks.hosted_desk import EXAMPLE, export, other_vote
from benchmarks.hosted_desk.meter import Meter
from benchmarks.hosted_desk.server import Server
from benchmarks.trustees_on_disk import TrusteesOnDisk

from evote import BallotBox, Choice, Office, encrypt_ballot
from evote.ballot import base_table
from evote.keys import deal_keys
from evote.office import Exchange
from support.form_client import Tab, text_of

INVITATIONS, PAGE_LOADS = 200, 4
"""The size of the samples."""
PARTS = ("prepare", "add_elector", "invite", "overview", "help_desk", "vote", "count", "close_file")
_HOUR, _POLL_SECONDS, _PATIENCE_SECONDS = 3600, 0.5, 3600
_SAVE, _SUBMIT = "Save and continue", "Submit the election"
_TRUSTEES = ("Anne", "Paul", "Claire", "Samir", "Lucie", "Hugo")
_TWO_LISTS = {
    "b0-0-seats": 1,
    "b0-0-0-name": "Avenir",
    "b0-0-0-people": "Ada Roy",
    "b0-0-1-name": "Ensemble",
    "b0-0-1-people": "Bo Duc",
}


def _wait(condition: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + _PATIENCE_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"Waited in vain for {what}.")
        time.sleep(_POLL_SECONDS / 5)


def _hours(opens: int, closes: int) -> dict[str, str]:
    fields = {"zone": "UTC"}
    for name, seconds in (("opens", opens), ("closes", closes)):
        moment = datetime.fromtimestamp(seconds, UTC)
        fields |= {f"{name}_day": f"{moment:%Y-%m-%d}", f"{name}_hour": f"{moment:%H:%M}"}
    return fields


def _begin(tab: Tab, title: str, template: str) -> str:
    """Create a test election, and return its name."""
    tab.visit("/office/desk/new/").fill(title=title, example=template, trial=True).press(_SAVE)
    return tab.path.split("/")[4]


def _answer(tab: Tab, **answers: object) -> Tab:
    """Answer those of the questions that this page asks: an earlier release asks them on the review."""
    return tab.fill({name: value for name, value in answers.items() if tab.page.find(attrs={"name": name})})


def open_other_vote(server: Server, tab: Tab) -> other_vote.OtherVoters:
    """Open a small vote whose key the server holds, and return its voters."""
    folder, now = server.desk / _begin(tab, "Club", "lists"), int(server.now())
    if server.database:
        Office(folder).use_stores(*server.database.fresh_urls())
    tab.fill(_TWO_LISTS).press(_SAVE).fill(_hours(now - 60, now + 20 * 24 * _HOUR)).press(_SAVE)
    rows = (f"{row};Member {row};m{row}@{other_vote.DOMAIN}\n" for row in range(1, other_vote.VOTERS + 1))
    tab.fill(table=("members.csv", f"Licence;Nom;Mail\n{''.join(rows)}".encode())).press("Read the file")
    _answer(tab.fill(key_holder="server"), sign_in="link").press(_SAVE)
    _answer(tab, sign_in="link").press(_SUBMIT)
    _wait(lambda: len(server.links_sent(other_vote.DOMAIN)) >= other_vote.VOTERS, "the other vote's links")
    _wait((folder / "record" / "open.json").exists, "the other vote's opening")
    return other_vote.OtherVoters(folder, server.links_sent(other_vote.DOMAIN))


class Trustees(TrusteesOnDisk):
    """Works through the trustees' API. The folder is only read, to know whose turn it is."""

    def __init__(self, server: Server, folder: Path, links: dict[str, str]) -> None:
        self.root, self.folder, self.clock = server.desk.parent, folder, server.now
        self.exchange = Exchange(folder, clock=server.now)
        self.office, self.codes, self.over_http, self._links = self.exchange.office, {}, True, links

    def client(self, participant: str = "") -> httpx.Client:
        address, _, token = self._links[participant].partition("#")
        headers = {"Authorization": f"Bearer {token}"}
        unkept = httpx.Limits(max_keepalive_connections=0)  # nobody closes these clients
        return httpx.Client(
            base_url=f"{address}v1/", headers=headers, timeout=_PATIENCE_SECONDS, limits=unkept
        )

    def bring_key(self) -> None:
        """Deal a key as the committee's laptop does."""
        dealt = deal_keys(self.office.draft)
        for trustee, secret in dealt.secrets.items():
            self._keep_share(dealt.record, trustee, secret)
        self.seat(Exchange.STATION).post_key({"keys.json": dealt.record.to_bytes()})

    def work_until(self, *stages: str) -> None:
        """Act until the election reaches one of these stages. All test their shares; one quorum does the rest."""
        groups = self.office.draft.policy.groups
        quorum = [member.id for group in groups for member in group.members[: group.threshold]]
        deadline = time.monotonic() + _PATIENCE_SECONDS
        while (status := self.exchange.status()).stage not in stages:
            if time.monotonic() > deadline or any(alert.kind == "failure" for alert in status.alerts):
                raise SystemExit(self._stuck())
            due = [
                (trustee, duty)
                for trustee, duties in status.duties.items()
                for duty in duties
                if duty.step == "drill" or (trustee in quorum and duty.step in ("sign", "decrypt", "end"))
            ]
            if due:
                self.do(*due[0])
            else:
                time.sleep(_POLL_SECONDS)


class Journey:
    """The large election. Each method that `PARTS` names takes and measures some steps."""

    _trustees: Trustees

    def __init__(
        self, server: Server, tab: Tab, meter: Meter, *, electors: int, ballots: int, one_contest: bool
    ) -> None:
        self._server, self._tab, self._meter, self._step = server, tab, meter, meter.step
        self._electors, self._ballots, self._one_contest = electors, ballots, one_contest
        self._export, self._known, self._latecomer = export.make_export(electors, one_contest=one_contest)
        self._opens = int(server.now()) // 60 * 60 + 3 * _HOUR
        self._name = _begin(tab, "Hospital", "lists" if one_contest else "hospital")
        self._folder = server.desk / self._name
        if server.database:
            Office(self._folder).use_stores(*server.database.fresh_urls())

    def _visit(self, page: str = "") -> Tab:
        tab = self._tab.visit(f"/office/desk/elections/{self._name}/{page}")
        tab.response.raise_for_status()
        return tab

    def _press(self, button: str) -> None:
        """Press a button that must succeed, without loading the page that follows."""
        with patch.object(self._tab.http, "follow_redirects", False):
            self._tab.press(button)
        if self._tab.page.main:
            raise SystemExit(f"“{button}” was refused: {self._tab.text}")

    def _load(self, name: str, load: Callable[[], object]) -> None:
        """Measure a page, as the mean of a few loads."""
        with self._step(name) as sample:
            sample.times = PAGE_LOADS
            for _ in range(PAGE_LOADS):
                load()

    def prepare(self) -> None:
        tab = self._tab
        self._enter_candidates()
        tab.fill(_hours(self._opens, self._opens + 3 * _HOUR)).press(_SAVE)
        with self._step("upload the export"):
            tab.fill(table=("personnel.csv", self._export)).press("Read the file")
        with self._step("accept the roll"):
            if tab.path.endswith("/electors/"):
                self._press("Continue")
        names = _TRUSTEES[:3] if self._one_contest else _TRUSTEES
        bureau = {f"name-{row}": name for row, name in enumerate(names)}
        answers = {"invite": False, "ballot_audit": "on", "small": "publish"}
        _answer(self._visit("bureau/").fill(bureau, key_holder="laptop"), **answers)
        self._press(_SAVE)
        if tab.visit(f"/office/desk/elections/{self._name}/invitation/").response.is_success:
            _answer(tab, **answers)
            self._press(_SAVE)
        with self._step("the review"):
            self._visit("review/")
        with self._step("submit"):
            _answer(tab, **answers)
            self._press(_SUBMIT)
        with self._step("key, seal and accounts", until_idle=True):
            ids = [member.id for _group, member in Office(self._folder).draft.policy.members]
            links = {participant: self._link(participant) for participant in (*ids, Exchange.STATION)}
            self._trustees = Trustees(self._server, self._folder, links)
            self._trustees.bring_key()
            self._seal()

    def _enter_candidates(self) -> None:
        if self._one_contest:
            self._tab.fill(_TWO_LISTS).press(_SAVE)
            return
        self._tab.fill(table=("candidats.csv", (EXAMPLE / "candidats.csv").read_bytes()))
        for file in sorted((EXAMPLE / "professions").iterdir()):
            self._tab.fill(statements=(file.name, file.read_bytes()))
        self._tab.press("Read the files").press("Continue")

    def _link(self, participant: str) -> str:
        http = self._tab.http
        form = {"trustee": participant, "csrfmiddlewaretoken": http.cookies["csrftoken"]}
        page = http.post(f"/office/desk/elections/{self._name}/link/", data=form).raise_for_status()
        return re.search(r'id="link"[^>]*>([^<]+)', page.text)[1]

    def _seal(self) -> None:
        """Have the seal and the opening signed, and wait for the voters' accounts."""
        self._trustees.work_until("scheduled")
        sealed = Office(self._folder).election.id.hex()
        loaded = self._folder / "private" / "desk" / "accounts-loaded.json"

        def has_accounts() -> bool:
            with suppress(FileNotFoundError):
                return sealed in loaded.read_text()
            return False

        _wait(has_accounts, "the accounts")

    def add_elector(self) -> None:
        with self._step("the form to add an elector"):
            tab = self._visit("add-elector/")
        person = self._latecomer
        by_name = {"voter_id": export.NUMBER, "ordre_number": export.ORDINAL, "name": export.NAME}
        by_name |= {
            "first_name": export.FIRST_NAME,
            "email": export.EMAIL,
            "phone": export.PHONE,
            "section": "Discipline",
        }
        for label in tab.page.main.select("label[for]"):
            field = tab.page.find(id=label["for"])["name"]
            if (column := by_name.get(field, text_of(label))) in person:
                tab.fill({field: person[column]})
        with self._step("add an elector"):
            self._press("Add to the roll")
        with self._step("seal again", until_idle=True):
            self._seal()
        with self._step("download the sealed roll"):
            self._post("sealed-roll.csv")

    def _post(self, page: str) -> httpx.Response:
        http = self._tab.http
        form = {"csrfmiddlewaretoken": http.cookies["csrftoken"]}
        address = f"/office/desk/elections/{self._name}/{page}"
        answer = http.post(address, data=form, follow_redirects=False)
        if answer.status_code not in (200, 302):
            raise SystemExit(f"{page} answered {answer.status_code}: {answer.text}")
        return answer

    def invite(self) -> None:
        server = self._server
        if early := server.links_sent(export.DOMAIN):
            raise SystemExit(f"{len(early)} invitations left early, so their cost is in the earlier steps.")
        with self._step("queue the invitations"):  # the first ones leave meanwhile
            self._post("do/invite/")
            _wait(
                lambda: not server.sql("SELECT 1 FROM outbox_mailing WHERE stage = 'scheduled'"), "the queue"
            )
        queued = "FROM outbox_message WHERE state = 'queued' AND account_id IS NOT NULL"
        if len(server.sql(f"SELECT 1 {queued} LIMIT {2 * INVITATIONS}")) == 2 * INVITATIONS:
            before = len(server.links_sent(export.DOMAIN))
            with self._step("send one invitation") as sample:
                _wait(lambda: len(server.links_sent(export.DOMAIN)) >= before + INVITATIONS, "invitations")
                sample.times = len(server.links_sent(export.DOMAIN)) - before
        sent = "UPDATE outbox_message SET state = 'sent', content = ''"
        server.sql(f"{sent} WHERE id IN (SELECT id {queued})")
        self._meter.wait_until_idle()

    def overview(self) -> None:
        self._load("the overview, before the opening", self._visit)
        self._load("its question for changes", lambda: self._visit("revision"))

    def help_desk(self) -> None:
        tab, person = self._tab, self._known
        address = f"/e/{self._name}/help-desk/identifiers/"
        self._load("help desk: the list", partial(tab.visit, address))
        tab.response.raise_for_status()
        form = {"csrfmiddlewaretoken": tab.http.cookies["csrftoken"]}

        def search(text: str) -> None:
            if person[export.NAME] not in tab.http.post(address, data=form | {"number": text}).text:
                raise SystemExit(f"The help desk did not find “{text}”.")

        self._load("help desk: by number", lambda: search(person[export.NUMBER]))
        self._load("help desk: by name", lambda: search(person[export.NAME]))

    def vote(self) -> None:
        office = Office(self._folder)
        with self._step("open", until_idle=True):
            self._server.move_clock_to(self._opens)
            self._trustees.work_until("voting")
        chance, voters = random.Random(0), office.voters()
        if len(voters) != self._electors - (self._latecomer[export.NUMBER] not in {one.id for one in voters}):
            raise SystemExit(f"The roll has {len(voters)} electors.")
        chance.shuffle(voters)
        rights = [(voter.id, slot.contest) for voter in voters for slot in voter.slots][: self._ballots]
        del voters
        with (
            self._step("cast, through the library"),
            BallotBox.open(self._folder, clock=self._server.now) as box,
        ):
            election = box.public
            powers = base_table(election.key)
            lists = {contest.id: contest.questions[0].ids for contest in election.manifest.contests}
            for voter, contest in rights:
                choice = Choice.list(chance.choice(lists[contest]))
                ballot = encrypt_ballot(election, box.slot(voter, contest), choice, powers=powers)
                box.cast(voter, ballot.to_bytes())
        self._load("the overview, during the vote", self._visit)

    def count(self) -> None:
        trustees = self._trustees
        with self._step("close, and sign the closing", trustees=trustees.seconds):
            self._server.move_clock_to(Office(self._folder).election.timetable.grace_ends)
            trustees.work_until("decryption")
        with self._step("decrypt, and sign the minutes", trustees=trustees.seconds):
            trustees.work_until("tie", "ended")
            while trustees.stage == "tie":
                self._draw_lots()
                trustees.work_until("tie", "ended")
        with self._step("verify and publish", until_idle=True):
            _wait((self._folder / "published" / "record.tar").exists, "the results")
        self._load("the overview, with the results", self._visit)
        with self._step("download the attendance list"):
            self._post("attendance/")

    def _draw_lots(self) -> None:
        tab = self._visit()
        form = tab.page.select_one("form[action$='/do/lots/']")
        for menu in form.select("select"):
            slips = [option["value"] for option in menu.select("option") if option.get("value")]
            tab.fill({menu["name"]: slips[int(menu["name"].rpartition("-")[2])]})
        tab.fill(witnesses=", ".join(_TRUSTEES[:2]))
        self._press(text_of(form.button))

    def close_file(self) -> None:
        tab = self._visit("archive/").fill({"keeper-1": "Ada", "keeper-2": "Bea"})
        with self._step("make and download the archive"):
            link = tab.press("Make the archive").page.select_one("a[href$='.tar']")["href"]
            with tab.http.stream("GET", link) as answer:
                for _block in answer.raise_for_status().iter_raw():
                    pass
        self._visit("close/").fill(confirm=True)
        with self._step("close the file", until_idle=True):
            self._press("Close the file for good")
            accounts = "SELECT 1 FROM accounts_account LIMIT 1 OFFSET"
            _wait(lambda: not self._server.sql(f"{accounts} {other_vote.VOTERS}"), "the erasure")
