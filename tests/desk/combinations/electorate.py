# SPDX-License-Identifier: GPL-3.0-or-later
"""The electors of one round, known by their roles: what they hold to sign in, what they cast, and their receipts."""

from __future__ import annotations

from dataclasses import dataclass

import httpx

from desk.combinations.plain_count import Ballot, Vote
from desk.combinations.scenario import ON_PAPER, Scenario
from desk.combinations.server import Server
from desk.combinations.voter_tab import VoterTab, choice_of
from evote import Office
from support.authenticator import Authenticator
from support.credentials import Issuer

NOT_OPEN, ALREADY_VOTED = 403, 409


@dataclass
class Receipt:
    role: str
    place: int
    votes: list[Vote]
    reference: str
    is_lost: bool = False


class Electorate:
    """The electors of the sealed election `name`.

    Attributes:
        home: The path of the vote's home page.
        receipts: All that the site gave, in order.
    """

    def __init__(
        self,
        server: Server,
        name: str,
        scenario: Scenario,
        ballots: list[Ballot],
        votes: list[dict[str, list[Vote]]],
        issuer: Issuer | None,
    ) -> None:
        """`votes` has, for each of the `ballots`, what each role means to vote."""
        self._server, self._scenario, self._way = server, scenario, scenario.plan.sign_in
        self._ballots, self._votes, self._issuer = ballots, votes, issuer
        desk = server.overview(name)
        self._folder, self.home = desk.office.folder, httpx.URL(desk.page.find(id="address")["href"]).path
        self.receipts: list[Receipt] = []
        self._letters: dict[str, list[str]] = {}
        self._passkeys: dict[str, Authenticator] = {}
        if self._way == "letter":
            rows = desk.download("Download the voter IDs").decode().splitlines()[1:]
            self._letters = {cells[0]: cells[-2:] for cells in (row.split(";") for row in rows)}
        elif self._way == "passkey":
            for role in scenario.electors:
                (tab := self.new_tab(role)).sign_in_by_code()
                self._passkeys[role] = tab.add_passkey()

    def new_tab(self, role: str = "offline") -> VoterTab:
        return VoterTab(self._server.site.desk.application, self.home, self._scenario.electors[role])

    def sign_in(self, role: str) -> VoterTab:
        tab = self.new_tab(role)
        if self._way == "link":
            tab.sign_in_by_link()
        elif self._way == "letter":
            tab.sign_in_by_letter(*self._letters[tab.elector.id])
        elif self._way == "openid":
            tab.sign_in_by_openid(*self._server.openid)
        elif self._way == "passkey":
            tab.sign_in_by_passkey(self._passkeys[role])
        else:
            tab.sign_in_by_code()
        assert tab.elector.name in tab.text
        return tab

    def places_of(self, role: str) -> list[int]:
        """Return the places of the contests in which a role means to vote."""
        return [place for place, votes in enumerate(self._votes) if role in votes]

    def vote(self, role: str, *, will_change_mind: bool = False) -> VoterTab:
        """Sign in, and cast every ballot."""
        tab = self.sign_in(role)
        for place in self.places_of(role):
            self.cast(tab, role, place, self._any_votes(place) if will_change_mind else None)
        return tab

    def cast(self, tab: VoterTab, role: str, place: int, votes: list[Vote] | None = None) -> None:
        """Cast the ballot of `role`, by proxy if the tab is somebody else's. Then fail to cast it again."""
        votes = votes or self._votes[place][role]
        answer = self._send(tab, role, place, votes)
        assert answer.is_success, f"{role} cannot vote: {answer.text}"
        assert tab.page.find(id="choice"), f"{role} is offered no ballot: {tab.text}"
        self.receipts.append(Receipt(role, place, votes, answer.json()["reference"]))
        assert self._send(tab, role, place, self._any_votes(place)).status_code == ALREADY_VOTED

    def try_in_vain(self, role: str, *statuses: int) -> VoterTab:
        """Sign in, and be refused a ballot."""
        tab = self.sign_in(role)
        assert self._send(tab, role, 0, self._any_votes(0)).status_code in statuses
        return tab

    def _any_votes(self, place: int) -> list[Vote]:
        return self._scenario.draw_answers(self._ballots[place])

    def _send(self, tab: VoterTab, role: str, place: int, votes: list[Vote]) -> httpx.Response:
        election, elector = Office(self._folder).election, self._scenario.electors[role]
        contest = election.manifest.contests[place]
        choice = choice_of(contest, self._ballots[place].questions, votes)
        code = self._issuer.credential(tab.elector.id) if self._issuer else None
        return tab.cast(election, contest, choice, "" if elector == tab.elector else elector.id, code)

    def kept(self, place: int | None = None) -> list[Receipt]:
        """Return the receipts whose ballots no restore has lost, in one contest or in all."""
        return [one for one in self.receipts if not one.is_lost and place in (None, one.place)]

    def on_paper(self, place: int) -> dict[str, list[Vote]]:
        return {role: self._votes[place][role] for role in ON_PAPER if self._scenario.plan.paper}

    def counted(self, place: int) -> dict[str, list[Vote]]:
        """Return the votes that a contest's result must be made of."""
        return {receipt.role: receipt.votes for receipt in self.kept(place)} | self.on_paper(place)
