# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's browser: each way of signing in, and casting as the voting page's script does."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import count
from typing import Self

import httpx
from starlette.types import ASGIApp

from desk.combinations.plain_count import Question, Vote
from desk.combinations.scenario import Elector
from evote import Choice, PublicElection, Slot, encrypt_ballot
from evote._core.encoding.base64url import encode_base64url
from evote._core.manifest.contests import AnyContest
from evote.credentials import Credential
from support.authenticator import Authenticator
from support.form_client import Tab
from support.hosted_desk import mails_to
from support.openid_provider import Crooked, onward

_addresses = count(1)


class VoterTab(Tab):
    """A new browser of one elector, on the vote at `home`."""

    def __init__(self, application: ASGIApp, home: str, elector: Elector) -> None:
        super().__init__(application)
        self.home, self.elector = home, elector
        self.http.headers["X-Forwarded-For"] = f"2001:db8::{next(_addresses):x}"

    def go(self, path: str) -> Self:
        return self.visit(self.home + path)

    def _last_mailed(self, pattern: str) -> str:
        return re.findall(pattern, "\n".join(mails_to(self.elector.address)))[-1]

    def sign_in_by_link(self) -> None:
        self.go("sign-in/link/").field("key")["value"] = self._last_mailed(r"#key=(\S+)")
        self.press("Continue to the vote")

    def sign_in_by_code(self) -> None:
        self._ask_for_code(self._last_mailed(r"(?i)voter ID\s*(?:is|:)+\s*([\w-]+(?: \w{3,5})*)"))
        self.fill({"Sign-in code": self._last_mailed(r"\b(\d{3} ?\d{3,5})\b")}).press("Sign in")

    def sign_in_by_letter(self, identifier: str, password: str) -> None:
        self._ask_for_code(identifier)
        self.fill({"Sign-in code": password}).press("Sign in")

    def _ask_for_code(self, identifier: str) -> None:
        self.go("sign-in/").fill({"Voter ID": identifier, "number": self.elector.id}).press("Send me")

    def sign_in_by_openid(self, provider: Crooked, at_provider: httpx.Client) -> None:
        provider.changes = {"email": self.elector.address, "email_verified": True}
        self.go("sign-in/").press("Use ")
        self.visit(at_provider.get(f"{onward(self)}&subject={self.elector.name}").headers["Location"])
        self.fill(number=self.elector.id).press("Sign in")

    def add_passkey(self) -> Authenticator:
        device = Authenticator(self._origin)
        credential = device.create(self.go("profile/")._passkey_options("profile/passkeys/options/"))
        assert "has been added" in self.fill(credential=credential).press("Add a passkey").text
        return device

    def sign_in_by_passkey(self, device: Authenticator) -> None:
        credential = device.get(self.go("sign-in/")._passkey_options("sign-in/passkey/options/"))
        self.fill(credential=credential).press("Use my passkey").fill(number=self.elector.id).press("Sign in")

    def _passkey_options(self, path: str) -> dict:
        token = {"csrfmiddlewaretoken": self.field("csrfmiddlewaretoken")["value"]}
        return self.http.post(self.home + path, data=token, headers={"Origin": self._origin}).json()

    def cast(
        self,
        election: PublicElection,
        contest: AnyContest,
        choice: Choice,
        giver: str,
        code: Credential | None,
    ) -> httpx.Response:
        """Open a ballot's page and cast; return the receipt, or the first refusal. `giver` is "" for one's own."""
        name, headers = election.id.hex()[:12], {"Content-Type": "application/json"}
        page = f"{self.home}scrutins/{name}/{contest.id}/"
        if giver:
            headers["Evote-For"] = giver
            link = self.go("scrutins/").page.select_one(f'a[href^="{page}proxy/"]')
            page = link["href"] if link else f"{self.home}scrutins/"
        self.visit(page)
        api = f"{self.home}vote/{name}/v1"
        answer = self.http.post(f"{api}/slot", json={"contest": contest.id}, headers=headers)
        if answer.is_success:
            slot = Slot(**answer.json())
            if code:
                headers["Evote-Mark"] = encode_base64url(code.sign_mark(election, slot))
            ballot = encrypt_ballot(election, slot, choice).to_bytes()
            answer = self.http.post(f"{api}/ballot", content=ballot, headers=headers)
        assert answer.status_code < 500, answer.text
        return answer


def choice_of(contest: AnyContest, questions: Sequence[Question], votes: Sequence[Vote]) -> Choice:
    """Translate votes in the clear, finding each option on the sealed ballot by its name."""
    answers = {}
    for sealed, question, vote in zip(contest.questions, questions, votes, strict=True):
        ids = {option.name: option.id for option in sealed.options}
        if vote is None:
            answer = "blank"
        elif question.has_lists:
            name, struck = vote
            answer = Choice.list(ids[name], struck=[question.options[name].index(one) + 1 for one in struck])
        elif question.kind == "ranking":
            answer = Choice.ranking([ids[name] for name in vote])
        elif question.kind == "judgment":
            answer = Choice.grades({ids[name]: grade for name, grade in vote.items()})
        else:
            answer = [ids[name] for name in vote] if question.kind == "people" else ids[vote]
        answers[sealed.id] = answer
    return Choice.answers(answers)
